package io.penstock.jetstream.state.consumer;

import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The jobs of a work queue that a consumer went past before its filter matched them. Its leader makes them waiting messages,
 * oldest first, before it takes new ones.
 *
 * @param reached matches the jobs that the consumer has come to under its former filters; null if none does
 * @param next the jobs below this sequence are seen to
 */
public record EarlierJobs(SubjectFilter reached, long next) {
    /** As {@link #next}: all are seen to. */
    public static final long END = Long.MAX_VALUE;

    /** What is left after a change of filters, or null. {@code unfinished} is from an earlier change, or null. */
    public static EarlierJobs after(SubjectFilter before, SubjectFilter now, EarlierJobs unfinished) {
        if (unfinished == null) {
            boolean adds = !before.isAll() && !Set.copyOf(before.patterns()).containsAll(now.patterns());
            return adds ? new EarlierJobs(before, 1) : null;
        }
        List<String> still =
                unfinished.patterns().stream().filter(before::matches).toList();
        return new EarlierJobs(filterOf(still), 1);
    }

    /** Whether a job that the present filter matches may be one of them. */
    public boolean includes(long sequence, String subject) {
        return sequence >= next && subject != null && (reached == null || !reached.matches(subject));
    }

    /** Tells the progress under one filter from that under another. */
    public static long tag(SubjectFilter filter) {
        return Integer.toUnsignedLong(filter.patterns().hashCode());
    }

    long memoryBytes() {
        return 64 + 128L * patterns().size();
    }

    public List<String> patterns() {
        return reached == null ? List.of() : reached.patterns();
    }

    public static SubjectFilter filterOf(List<String> patterns) {
        return patterns.isEmpty() ? null : SubjectFilter.of(patterns);
    }

    void write(ByteWriter out) {
        out.varint(patterns().size());
        patterns().forEach(out::latin);
        out.varint(next);
    }

    static EarlierJobs read(ByteReader in) {
        List<String> patterns = new ArrayList<>();
        for (long left = in.varint(); left > 0; left--) {
            patterns.add(in.latin());
        }
        return new EarlierJobs(filterOf(patterns), in.varint());
    }
}
