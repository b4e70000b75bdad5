package io.penstock.jetstream.state.consumer;

import io.penstock.jetstream.state.index.LongTable;
import io.penstock.jetstream.state.index.SequenceBitmap;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * What deliver policy last_per_subject begins with. Never changed, so copies of a consumer share it.
 *
 * @param resumeAfter behind this sequence the consumer goes on as usual
 */
record InitialSequences(SequenceBitmap sequences, long resumeAfter) {
    /** Reads what {@link #listed} gave; null when that is nothing. */
    static InitialSequences of(LongStream listed) {
        long[] all = listed.toArray();
        if (all.length == 0) {
            return null;
        }
        SequenceBitmap sequences = new SequenceBitmap();
        Arrays.stream(all, 0, all.length - 1).forEach(sequences::add);
        return new InitialSequences(sequences, all[all.length - 1]);
    }

    /** As checkpoints and backups list them: the sequences, followed by {@link #resumeAfter}. */
    LongStream listed() {
        return LongStream.concat(sequences.stream(), LongStream.of(resumeAfter));
    }

    /** The keys of a table, which may be null, from this one on. */
    static LongStream keys(LongTable table, long from) {
        return table == null
                ? LongStream.empty()
                : IntStream.iterate(table.ceiling(from), at -> at != LongTable.NONE, table::next)
                        .mapToLong(at -> table.get(at, 0));
    }

    /** Whether the consumer is to deliver a message that its filter matches. */
    boolean includes(long sequence) {
        return sequence > resumeAfter || sequences.contains(sequence);
    }

    /** The first of the sequences behind this one, 0 when there is none. */
    long after(long sequence) {
        return sequences.after(sequence);
    }

    /** @param initial may be null */
    static void encode(InitialSequences initial, ByteWriter out) {
        out.varint(initial == null ? 0 : initial.sequences.size() + 1L);
        if (initial != null) {
            long[] previous = {0};
            initial.listed().forEach(sequence -> {
                out.varint(sequence - previous[0]);
                previous[0] = sequence;
            });
        }
    }

    static InitialSequences decode(ByteReader in) {
        long count = in.varint();
        long[] sum = {0};
        return count == 0 ? null : of(LongStream.range(0, count).map(_ -> sum[0] += in.varint()));
    }
}
