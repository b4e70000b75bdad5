package io.penstock.jetstream;

import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.RemoteRead;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** What tests read from a stream's store. */
public final class Stored {
    private Stored() {}

    public static List<StoredMessage> messages(StreamLeader stream) {
        return messages(stream.machine().store());
    }

    public static List<StoredMessage> messages(StreamStore store) {
        List<StoredMessage> all = new ArrayList<>();
        for (long sequence = store.nextSequence(SubjectFilter.ALL, 1);
                sequence != 0;
                sequence = store.nextSequence(SubjectFilter.ALL, sequence + 1)) {
            all.add(load(store, sequence));
        }
        return all;
    }

    /** Fetches an archived message first. */
    public static StoredMessage load(StreamStore store, long sequence) {
        if (!(store.prefetch(sequence) instanceof RemoteRead read)) {
            return store.load(sequence);
        }
        read.run();
        try {
            if (read.failure() != null) {
                throw read.failure();
            }
            return store.load(sequence);
        } finally {
            read.release();
        }
    }

    public static List<String> payloads(StreamLeader stream) {
        return messages(stream).stream().map(Stored::payload).toList();
    }

    public static String payload(StoredMessage message) {
        return new String(message.payload(), StandardCharsets.UTF_8);
    }

    public static String header(StoredMessage message, String name) {
        return Headers.value(message.headers(), name);
    }

    /** JSON with single quotes for double ones. */
    public static String json(String text) {
        return text.replace('\'', '"');
    }
}
