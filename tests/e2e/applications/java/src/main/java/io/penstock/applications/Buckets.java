package io.penstock.applications;

import static io.penstock.applications.Steps.read;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.Connection;
import io.nats.client.KeyValue;
import io.nats.client.ObjectStore;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.KeyValueWatcher;
import io.nats.client.api.ObjectStoreConfiguration;
import java.io.ByteArrayOutputStream;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Declares and uses a bucket of each kind. */
final class Buckets {
    private Buckets() {}

    static void use(Connection connection) throws Exception {
        connection
                .keyValueManagement()
                .create(KeyValueConfiguration.builder("settings").build());
        KeyValue settings = connection.keyValue("settings");
        read("put and get", letter -> {
            settings.put(letter, letter);
            return settings.get(letter).getValue();
        });
        System.out.println("keys: " + String.join(" ", settings.keys()));

        BlockingQueue<KeyValueEntry> entries = new LinkedBlockingQueue<>();
        settings.watchAll(new KeyValueWatcher() {
            @Override
            public void watch(KeyValueEntry entry) {
                entries.add(entry);
            }

            @Override
            public void endOfData() {}
        });
        read("watch", _ -> entries.take().getValue());

        connection
                .objectStoreManagement()
                .create(ObjectStoreConfiguration.builder("files").build());
        ObjectStore files = connection.objectStore("files");
        read("objects", letter -> {
            files.put("file", letter.getBytes(UTF_8));
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            files.get("file", content);
            return content.toByteArray();
        });
    }
}
