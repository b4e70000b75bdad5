package io.penstock.benchmarks.fleet;

import io.penstock.benchmarks.client.Latencies;
import java.util.Arrays;
import java.util.BitSet;

/** The schedule of the messages and what became of each. Times are nanoseconds since the load began. Thread-safe. */
final class Outcomes {
    /** How long nats.go waits for a PubAck. */
    static final long TIMEOUT_NANOS = 5_000_000_000L;

    private final int rate;
    private final BitSet acknowledged = new BitSet();
    private final BitSet inTime = new BitSet();
    private final BitSet refused = new BitSet();
    private final BitSet delivered = new BitSet();
    private long[] waits = new long[1024];
    private String firstRefusal = "";

    /** The messages from one number up to, but without, another. */
    record Range(int from, int to) {
        int size() {
            return to - from;
        }
    }

    Outcomes(int rate) {
        this.rate = rate;
    }

    long due(int number) {
        return number * 1_000_000_000L / rate;
    }

    synchronized void acknowledged(int number, long now) {
        acknowledged.set(number);
        if (now - due(number) <= TIMEOUT_NANOS) {
            inTime.set(number);
        }
    }

    synchronized void refused(int number, String reason) {
        refused.set(number);
        if (firstRefusal.isEmpty()) {
            firstRefusal = reason;
        }
    }

    /** Only the first delivery counts. */
    synchronized void delivered(int number, long now) {
        if (!delivered.get(number)) {
            delivered.set(number);
            if (number >= waits.length) {
                waits = Arrays.copyOf(waits, number + number / 2);
            }
            waits[number] = now - due(number);
        }
    }

    /** Publishes that were refused, or not acknowledged in time. */
    synchronized int failed(Range range) {
        return range.size() - inTime.get(range.from(), range.to()).cardinality();
    }

    /** Messages that were acknowledged, however late, and not delivered. */
    synchronized int missing(Range range) {
        BitSet missing = acknowledged.get(range.from(), range.to());
        missing.andNot(delivered.get(range.from(), range.to()));
        return missing.cardinality();
    }

    /** Whether every message was refused, or both acknowledged and delivered. */
    synchronized boolean complete(Range range) {
        BitSet done = acknowledged.get(range.from(), range.to());
        done.and(delivered.get(range.from(), range.to()));
        done.or(refused.get(range.from(), range.to()));
        return done.cardinality() == range.size();
    }

    /** Unless it was refused, an undelivered message counts until now, so that a loss cannot improve a percentile. */
    synchronized Latencies waits(Range range, long now) {
        Latencies all = new Latencies();
        for (int number = range.from(); number < range.to(); number++) {
            if (delivered.get(number)) {
                all.add(waits[number]);
            } else if (!refused.get(number)) {
                all.add(now - due(number));
            }
        }
        return all;
    }

    /** Empty if there was none. */
    synchronized String firstRefusal() {
        return firstRefusal;
    }
}
