package io.penstock.jetstream;

import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** What tests read from a stream's store. */
final class Stored {
    private Stored() {}

    static List<StoredMessage> messages(StreamLeader stream) {
        StreamStore store = stream.machine().store();
        List<StoredMessage> all = new ArrayList<>();
        for (StoredMessage m = store.next(SubjectFilter.ALL, 1);
                m != null;
                m = store.next(SubjectFilter.ALL, m.sequence() + 1)) {
            all.add(m);
        }
        return all;
    }

    static List<String> payloads(StreamLeader stream) {
        return messages(stream).stream().map(Stored::payload).toList();
    }

    static String payload(StoredMessage message) {
        return new String(message.payload(), StandardCharsets.UTF_8);
    }

    static String header(StoredMessage message, String name) {
        return Headers.value(message.headers(), name);
    }

    /** JSON with single quotes for double ones. */
    static String json(String text) {
        return text.replace('\'', '"');
    }
}
