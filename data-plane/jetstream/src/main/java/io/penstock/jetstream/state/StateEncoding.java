package io.penstock.jetstream.state;

import io.penstock.jetstream.state.consumer.ConsumerTable;
import io.penstock.jetstream.state.index.DedupeWindow;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.function.Consumer;

/**
 * What checkpoints and moves carry of a stream beside its messages and its configuration:
 *
 * <pre>
 *   consumers | last message id | duplicate window | ends of life | lost messages | unfinished removal
 * </pre>
 *
 * The last two are left out while they are empty, and releases that do not know them stop reading before them. Of a stream
 * whose messages are not kept, only the consumers are written.
 */
record StateEncoding(StreamMessages messages, ConsumerTable consumers, DedupeWindow dedupe, Retention retention) {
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
        byte[] removal = retention.encode();
        if (messages.lost().count() == 0 && removal.length == 0) {
            return frozen;
        }
        return frozen.andThen(messages.lost().freeze()).andThen(out -> out.raw(removal, 0, removal.length));
    }

    void decode(ByteReader in, boolean withMessages) {
        consumers.decode(in);
        if (withMessages) {
            messages.lastMessageId(in.text());
            dedupe.decode(in);
            messages.expiry().decode(in);
            messages.lost().decode(in);
            retention.decode(in);
        }
    }
}
