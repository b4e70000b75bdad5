package io.penstock.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.archive.MappedObject;
import io.penstock.storage.FrozenMessages;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.archive.MessageSource;
import io.penstock.storage.archive.TestingObjects;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** What tests read from a stream's archive. */
public final class ArchiveContents {
    private ArchiveContents() {}

    public static String payload(long sequence) {
        return "<" + sequence + ">" + "x".repeat(200);
    }

    public static List<String> objectNames(StreamMachine stream) {
        return stream.archive().objects().values().stream()
                .map(mapped -> mapped.object().name())
                .toList();
    }

    /** Reads and verifies the stream's messages as a backup does. */
    public static List<Long> readable(StreamMachine stream) throws IOException {
        try (FrozenMessages frozen = stream.store().freeze()) {
            return verified(frozen::next);
        }
    }

    /** The sequences in the stream's objects, including deleted ones. */
    public static List<Long> inObjects(StreamMachine stream, TestingObjects objects) throws IOException {
        List<Long> all = new ArrayList<>();
        for (MappedObject mapped : stream.archive().objects().values()) {
            all.addAll(verified(objects.archive(1 << 20).read(mapped.object(), mapped.first())));
        }
        return all;
    }

    public static List<Long> verified(MessageSource messages) throws IOException {
        List<Long> sequences = new ArrayList<>();
        for (StoredMessage message = messages.next(); message != null; message = messages.next()) {
            assertThat(Stored.payload(message)).isEqualTo(payload(message.sequence()));
            sequences.add(message.sequence());
        }
        return sequences;
    }
}
