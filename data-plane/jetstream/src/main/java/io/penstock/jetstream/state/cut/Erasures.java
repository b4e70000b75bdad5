package io.penstock.jetstream.state.cut;

import io.penstock.jetstream.state.feature.OptionalState;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The sequences that a stream has erased, until all of its mirrors and standbys have erased them too. Erasures are counted
 * from the stream's first one.
 *
 * <pre>
 *   how many are forgotten | block of sequences, oldest first
 * </pre>
 */
public final class Erasures implements OptionalState {
    /** The leader refuses an erasure while a mirror has not confirmed this many. */
    public static final int MAX_UNCONFIRMED = 50_000;

    /** The latest ones always stay, for a mirror that the leader has not heard of yet. */
    public static final int MIN_KEPT = 1_024;

    /** Null until the first erasure. The bytes before {@link #start} are forgotten. */
    private ByteWriter entries;

    private int start;
    private long count;
    private long forgotten;

    public boolean exists() {
        return entries != null;
    }

    public long count() {
        return count;
    }

    public long forgotten() {
        return forgotten;
    }

    public void add(long sequence) {
        entries = exists() ? entries : new ByteWriter(16);
        entries.varint(sequence);
        count++;
    }

    /** Forgets the first {@code confirmed} erasures, except those among the latest {@link #MIN_KEPT}. */
    public void forget(long confirmed) {
        long end = Math.min(confirmed, count - MIN_KEPT);
        if (end <= forgotten) {
            return;
        }
        ByteReader in = reader();
        for (; forgotten < end; forgotten++) {
            var _ = in.varint();
        }
        start = in.position();
        if (start > entries.length() / 2) {
            entries = held();
            start = 0;
        }
    }

    /** Adds the erasures that are not forgotten to a log. */
    public void replay(RemovalLog log) {
        forEach(sequence -> log.add(Removal.Cause.ERASED, sequence, sequence, SubjectFilter.ALL));
    }

    /** Visits the sequences that are not forgotten, in the order of their erasure. */
    public void forEach(LongConsumer sequences) {
        for (ByteReader in = reader(); in.hasMore(); ) {
            sequences.accept(in.varint());
        }
    }

    public void clear() {
        entries = null;
        start = 0;
        count = 0;
        forgotten = 0;
    }

    private ByteReader reader() {
        return exists() ? new ByteReader(entries.array(), start, entries.length()) : new ByteReader(new byte[0]);
    }

    private ByteWriter held() {
        ByteReader in = reader();
        int length = in.end() - in.position();
        return new ByteWriter(length + 16).raw(in.array(), in.position(), length);
    }

    @Override
    public Consumer<ByteWriter> freeze() {
        long frozenForgotten = forgotten;
        ByteWriter frozen = held();
        return out -> out.varint(frozenForgotten).varint(frozen.length()).raw(frozen);
    }

    /** The state need not be empty: a promoted standby adds its origin's erasures to its own. */
    @Override
    public void decode(ByteReader in) {
        long earlier = in.varint();
        count += earlier;
        forgotten += earlier;
        for (ByteReader sequences = new ByteReader(in.block()); sequences.hasMore(); ) {
            add(sequences.varint());
        }
    }

    @Override
    public long digest(long sum) {
        return (sum * 31 + count) * 31 + forgotten;
    }

    @Override
    public long memoryBytes() {
        return exists() ? entries.array().length : 0;
    }
}
