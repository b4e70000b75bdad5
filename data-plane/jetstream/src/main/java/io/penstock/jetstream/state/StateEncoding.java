package io.penstock.jetstream.state;

import io.penstock.jetstream.state.consumer.ConsumerTable;
import io.penstock.jetstream.state.feature.StateKind;
import io.penstock.jetstream.state.feature.StateKind.Transfer;
import io.penstock.jetstream.state.index.DedupeWindow;
import io.penstock.jetstream.state.index.ExpiryIndex;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * What checkpoints and moves carry of a stream beside its messages and its configuration:
 *
 * <pre>
 *   consumers | last message id | duplicate window | ends of life | lost messages | unfinished removal | unread TTLs
 * </pre>
 *
 * The last three are left out while they are empty, and releases that do not know them stop reading before them. Of a stream
 * whose messages are not kept, only the consumers are written.
 *
 * <p>In a checkpoint, the {@link StateKind}s of its format come before these fields.
 */
record StateEncoding(StreamMessages messages, ConsumerTable consumers, DedupeWindow dedupe, Retention retention) {
    /** The checkpoints of the first release: without generation and version. */
    static final int FIRST_FORMAT = 1;

    /** The format of a stream without optional state. */
    private static final int PLAIN_FORMAT = 2;

    /**
     * From this format on, the format's own kind is followed by the number and the fields of an earlier format. Below
     * it, a format has all kinds up to its own.
     */
    private static final int FIRST_NESTED_FORMAT = 5;

    static final int LAST_FORMAT = List.of(StateKind.values()).getFirst().format();

    /** About what a consumer takes in a checkpoint, which is encoded on the heap. */
    static final int CONSUMER_BYTES = 300;

    static int readFormat(long stream, ByteReader in) {
        int format = in.u8();
        if (format < FIRST_FORMAT || format > LAST_FORMAT) {
            throw new IllegalStateException("checkpoint of stream " + stream + " has format " + format
                    + ", this version reads format " + LAST_FORMAT + "; start the version that wrote it");
        }
        return format;
    }

    /** A first size for the buffer of an encoding, so that a large one rarely has to double. */
    int capacity() {
        long bytes = 4096 + (long) consumers.size() * CONSUMER_BYTES + dedupe.encodedBytes();
        return (int) Math.min(1L << 30, bytes + messages.features().encodedBytes(_ -> true));
    }

    /** The oldest format that holds the present state of the kinds up to a format. */
    int formatUpTo(int last, boolean withMessages) {
        Predicate<StateKind> included =
                kind -> kind.format() <= last && (withMessages || kind.survives(Transfer.MEMORY_RESTART));
        return Math.max(PLAIN_FORMAT, messages.features().format(included));
    }

    Consumer<ByteWriter> freezeCheckpoint(int outerFormat, boolean withMessages) {
        Consumer<ByteWriter> frozen = _ -> {};
        int format = outerFormat;
        for (StateKind kind : StateKind.values()) {
            if (kind.format() <= format) {
                frozen = frozen.andThen(messages.features().of(kind).freeze());
                if (format >= FIRST_NESTED_FORMAT) {
                    int inner = formatUpTo(format - 1, withMessages);
                    frozen = frozen.andThen(out -> out.u8(inner));
                    format = inner;
                }
            }
        }
        return frozen.andThen(freeze(withMessages));
    }

    void decodeCheckpoint(int outerFormat, ByteReader in, boolean withMessages) {
        int format = outerFormat;
        for (StateKind kind : StateKind.values()) {
            if (kind.format() <= format) {
                messages.features().of(kind).decode(in);
                if (format >= FIRST_NESTED_FORMAT) {
                    format = in.u8();
                }
            }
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
        messages.forgotten().all();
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
