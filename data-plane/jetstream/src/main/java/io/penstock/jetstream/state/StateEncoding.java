package io.penstock.jetstream.state;

import io.penstock.jetstream.state.consumer.ConsumerTable;
import io.penstock.jetstream.state.index.DedupeWindow;
import io.penstock.jetstream.state.index.ExpiryIndex;
import io.penstock.jetstream.state.schema.StoredSchemas;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.function.Consumer;

/**
 * What checkpoints and moves carry of a stream beside its messages and its configuration:
 *
 * <pre>
 *   consumers | last message id | duplicate window | ends of life | lost messages | unfinished removal | unread TTLs
 * </pre>
 *
 * The last three are left out while they are empty, and releases that do not know them stop reading before them. Of a stream
 * whose messages are not kept, only the consumers are written.
 */
record StateEncoding(
        StreamMessages messages,
        ConsumerTable consumers,
        DedupeWindow dedupe,
        Retention retention,
        StoredSchemas schemas) {
    /** The checkpoints of the first release: without generation and version. */
    static final int FIRST_FORMAT = 1;

    private static final int FORMAT = 2;

    /** As {@link #FORMAT}, with a {@link FeatureState} behind the rolling checksum. */
    private static final int FEATURE_FORMAT = 3;

    /** As {@link #FEATURE_FORMAT}, with the archive's map before the features. */
    private static final int ARCHIVE_FORMAT = 4;

    /** The stream's schemas, then the number of an earlier format and what that format has behind the checksum. */
    private static final int SCHEMAS_FORMAT = 5;

    /** The MQTT sessions, then the number and the fields of an earlier format. */
    private static final int MQTT_FORMAT = 6;

    /** The parts that an import has received, then the number and the fields of an earlier format. */
    private static final int PARTS_FORMAT = 7;

    /** About what a consumer takes in a checkpoint, which is encoded on the heap. */
    static final int CONSUMER_BYTES = 300;

    static int readFormat(long stream, ByteReader in) {
        int format = in.u8();
        if (format < FIRST_FORMAT || format > PARTS_FORMAT) {
            throw new IllegalStateException("checkpoint of stream " + stream + " has format " + format
                    + ", this version reads format " + PARTS_FORMAT + "; start the version that wrote it");
        }
        return format;
    }

    /** A first size for the buffer of an encoding, so that a large one rarely has to double. */
    int capacity() {
        long bytes = 4096 + (long) consumers.size() * CONSUMER_BYTES + dedupe.encodedBytes();
        bytes += messages.parts().length()
                + (messages.hasMqtt() ? messages.mqtt().encodedBytes() : 0);
        return (int) Math.min(1L << 30, bytes);
    }

    /** The oldest format that holds the present state. */
    int checkpointFormat(boolean withMessages) {
        return messages.parts().length() > 0 ? PARTS_FORMAT : formatWithoutParts(withMessages);
    }

    private int formatWithoutParts(boolean withMessages) {
        return messages.hasMqtt() ? MQTT_FORMAT : formatWithoutMqtt(withMessages);
    }

    private int formatWithoutMqtt(boolean withMessages) {
        return schemas.exists() ? SCHEMAS_FORMAT : formatWithoutSchemas(withMessages);
    }

    private int formatWithoutSchemas(boolean withMessages) {
        if (messages.archive().exists()) {
            return ARCHIVE_FORMAT;
        }
        return withMessages && !messages.features().isEmpty() ? FEATURE_FORMAT : FORMAT;
    }

    Consumer<ByteWriter> freezeCheckpoint(int format, boolean withMessages) {
        if (format == PARTS_FORMAT) {
            int inner = formatWithoutParts(withMessages);
            return messages.parts()
                    .freeze()
                    .andThen(out -> out.u8(inner))
                    .andThen(freezeCheckpoint(inner, withMessages));
        }
        if (format == MQTT_FORMAT) {
            int inner = formatWithoutMqtt(withMessages);
            return messages.mqtt()
                    .freeze()
                    .andThen(out -> out.u8(inner))
                    .andThen(freezeCheckpoint(inner, withMessages));
        }
        if (format == SCHEMAS_FORMAT) {
            int inner = formatWithoutSchemas(withMessages);
            return schemas.freeze().andThen(out -> out.u8(inner)).andThen(freezeCheckpoint(inner, withMessages));
        }
        Consumer<ByteWriter> frozen = freeze(withMessages);
        if (format >= FEATURE_FORMAT) {
            frozen = messages.features().freeze().andThen(frozen);
        }
        return format >= ARCHIVE_FORMAT ? messages.archive().freeze().andThen(frozen) : frozen;
    }

    void decodeCheckpoint(int format, ByteReader in, boolean withMessages) {
        if (format == PARTS_FORMAT) {
            messages.parts().decode(in);
            decodeCheckpoint(in.u8(), in, withMessages);
            return;
        }
        if (format == MQTT_FORMAT) {
            messages.mqtt().decode(in);
            decodeCheckpoint(in.u8(), in, withMessages);
            return;
        }
        if (format == SCHEMAS_FORMAT) {
            schemas.decode(in);
            decodeCheckpoint(in.u8(), in, withMessages);
            return;
        }
        if (format >= ARCHIVE_FORMAT) {
            messages.archive().decode(in);
        }
        if (format >= FEATURE_FORMAT) {
            messages.features().decode(in);
        }
        decode(in, withMessages);
    }

    /** Takes time in proportion to the pages of the tables. The answer encodes the state of now, on any thread. */
    Consumer<ByteWriter> freeze(boolean withMessages) {
        Consumer<ByteWriter> frozen = consumers.freeze(withMessages);
        if (!withMessages) {
            return frozen;
        }
        String lastMessageId = messages.lastMessageId();
        frozen = frozen.andThen(out -> out.text(lastMessageId))
                .andThen(dedupe.freeze())
                .andThen(messages.expiry().freeze());
        ByteWriter unfinished = new ByteWriter(16);
        ExpiryIndex expiry = messages.expiry();
        if (retention.unfinished() || expiry.firstUnread() > 0) {
            retention.encode(unfinished);
        }
        if (expiry.firstUnread() > 0) {
            unfinished.varint(expiry.firstUnread()).varint(expiry.lastUnread());
        }
        if (messages.lost().count() == 0 && unfinished.length() == 0) {
            return frozen;
        }
        return frozen.andThen(messages.lost().freeze()).andThen(out -> out.raw(unfinished));
    }

    void decode(ByteReader in, boolean withMessages) {
        consumers.decode(in);
        if (withMessages) {
            messages.lastMessageId(in.text());
            dedupe.decode(in);
            messages.expiry().decode(in);
            messages.lost().decode(in);
            retention.decode(in);
            if (in.hasMore()) {
                messages.expiry().unread(in.varint(), in.varint());
            }
        }
    }
}
