package io.penstock.jetstream.consumer.ack;

import io.penstock.protocol.jetstream.ConsumerStatus;
import java.time.Duration;
import java.util.Arrays;

/**
 * What a leader has counted of one consumer. It outlasts the consumer's active times, so it is small: latencies are kept in
 * buckets that double in width. Owned by the loop.
 */
public final class AckCounts {
    /** The heap of one, with its place in a map. */
    public static final int BYTES = 384;

    /** The first bucket ends at 2^17 ns, 131 µs; the last begins at about 9 minutes. */
    private static final int FIRST_BITS = 17;

    private static final int BUCKETS = 24;

    private static final long[] AGE_BOUNDS = ConsumerStatus.PublishToAck.BOUNDS.stream()
            .mapToLong(Duration::toNanos)
            .toArray();

    private final int[] buckets = new int[BUCKETS];
    private final long[] ages = new long[AGE_BOUNDS.length + 1];

    /** A long would overflow after a million messages that each waited three hours. */
    private double ageNanos;

    private long acks;
    private long naks;
    private long terms;
    private long redeliveries;
    private long timed;
    private long longest;

    void acked(long messages) {
        acks += messages;
    }

    /** Notes the time from a delivery to its acknowledgement. */
    void took(long nanos) {
        int bucket = Math.min(BUCKETS - 1, Long.SIZE - Long.numberOfLeadingZeros(nanos >>> FIRST_BITS));
        if (++buckets[bucket] == Integer.MAX_VALUE) {
            Arrays.setAll(buckets, i -> buckets[i] / 2);
        }
        timed++;
        longest = Math.max(longest, nanos);
    }

    /** Notes the time from a publish to its acknowledgement, unless it is negative. */
    void aged(long nanos) {
        if (nanos < 0) {
            return;
        }
        int bucket = 0;
        while (bucket < AGE_BOUNDS.length && nanos > AGE_BOUNDS[bucket]) {
            bucket++;
        }
        ages[bucket]++;
        ageNanos += (double) nanos;
    }

    void naked() {
        naks++;
    }

    void terminated() {
        terms++;
    }

    void redelivered() {
        redeliveries++;
    }

    public long acks() {
        return acks;
    }

    public long naks() {
        return naks;
    }

    public long terms() {
        return terms;
    }

    public long redeliveries() {
        return redeliveries;
    }

    public ConsumerStatus.Latency latency() {
        return new ConsumerStatus.Latency(timed, quantile(0.5), quantile(0.99), longest);
    }

    public ConsumerStatus.PublishToAck publishToAck() {
        return new ConsumerStatus.PublishToAck(Arrays.stream(ages).boxed().toList(), Math.round(ageNanos / 1_000));
    }

    /** Interpolated within its bucket, so it is off by less than a factor of two. */
    private long quantile(double share) {
        double rank = share * Arrays.stream(buckets).asLongStream().sum();
        for (int i = 0; i < BUCKETS; i++) {
            if (buckets[i] > 0 && rank <= buckets[i]) {
                long from = i == 0 ? 0 : 1L << (FIRST_BITS + i - 1);
                long to = i == BUCKETS - 1 ? longest : Math.min(longest, 1L << (FIRST_BITS + i));
                return from + (long) ((to - from) * rank / buckets[i]);
            }
            rank -= buckets[i];
        }
        return 0;
    }
}
