package io.penstock.jetstream.state.consumer;

import io.penstock.jetstream.state.index.SequenceBitmap;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StreamStore;
import java.util.Objects;
import java.util.stream.LongStream;

/**
 * Where a consumer starts that replaces another of its name. The leader writes this into the record, because the log may
 * lack the old consumer's progress.
 *
 * <pre>
 *   old consumer's id | next | count | unfinished*
 * </pre>
 *
 * @param next the first sequence behind the unfinished ones; 0 if the deliver policy decides
 * @param unfinished the earlier messages that the old consumer still needed
 */
public record Replacement(int oldId, long next, SequenceBitmap unfinished) {
    /** With more unfinished messages, the new consumer gets every message from the first that is not listed. */
    public static final int MOST_UNFINISHED = 10_000;

    /** The position of {@code old}, unless the new configuration has another start. */
    public static Replacement of(ConsumerState old, ConsumerConfig config, StreamConfig stream, StreamStore store) {
        SubjectFilter filter = ConsumerState.filterOf(config);
        boolean looksBack = stream.retention() == RetentionPolicy.WORKQUEUE
                && (old.earlierJobs() != null
                        || !filter.patterns().equals(old.filter().patterns()));
        SequenceBitmap unfinished = new SequenceBitmap();
        if (looksBack || movesStart(old.config(), config)) {
            return new Replacement(old.id(), 0, unfinished);
        }
        long[] needed = needed(old, stream);
        int most = mostListed(old);
        LongStream.of(needed)
                .limit(most)
                .filter(sequence -> store.nextSequence(filter, sequence, sequence) != 0)
                .forEach(unfinished::add);
        long next = needed.length > most ? needed[most] : old.nextSequence();
        return new Replacement(old.id(), next, unfinished);
    }

    /** Waiting messages and the retries of keys come on top, because the finished messages of other keys lie behind them. */
    private static int mostListed(ConsumerState old) {
        int retries = old.features().keyToken() > 0 ? PendingSet.MOST_RETRYING : 0;
        return MOST_UNFINISHED + retries + old.pending().waiting();
    }

    private static boolean movesStart(ConsumerConfig now, ConsumerConfig next) {
        return now.deliverPolicy() != next.deliverPolicy()
                || now.optStartSeq() != next.optStartSeq()
                || !Objects.equals(now.optStartTime(), next.optStartTime());
    }

    /** Rising sequences. A given-up message counts where the stream keeps it for this consumer. */
    private static long[] needed(ConsumerState old, StreamConfig stream) {
        int most = mostListed(old) + 1;
        LongStream.Builder pending = LongStream.builder();
        int count = 0;
        for (PendingSet.Entry e = old.pending().first(); e != null && count++ < most; e = e.next()) {
            pending.add(e.streamSequence());
        }
        LongStream givenUp = stream.retention() == RetentionPolicy.LIMITS ? LongStream.empty() : old.givenUpFrom(0);
        LongStream initial =
                LongStream.iterate(old.initialAfter(old.deliveredStream()), next -> next > 0, old::initialAfter);
        return LongStream.concat(pending.build(), LongStream.concat(givenUp.limit(most), initial.limit(most)))
                .sorted()
                .toArray();
    }

    public void write(ByteWriter out) {
        out.varint(oldId).varint(next).varint(unfinished.size());
        unfinished.stream().forEach(out::varint);
    }

    public static Replacement read(ByteReader in) {
        Replacement read = new Replacement((int) in.varint(), in.varint(), new SequenceBitmap());
        for (long left = in.varint(); left > 0; left--) {
            read.unfinished.add(in.varint());
        }
        return read;
    }
}
