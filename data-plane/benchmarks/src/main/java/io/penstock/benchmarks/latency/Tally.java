package io.penstock.benchmarks.latency;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.HdrHistogram.Histogram;

/** The schedule of one phase and what became of its messages. Times are nanoseconds since its start. Thread-safe. */
final class Tally {
    private static final long SECOND_NANOS = 1_000_000_000L;

    private final int rate;
    private final int count;
    private final BitSet seen;
    private final Histogram all = new Histogram(1_000, 60 * SECOND_NANOS, 3);
    private final List<Histogram> bySecond = new ArrayList<>();
    private int delivered;
    private int duplicates;
    private int acknowledged;
    private int errors;
    private String firstError = "";

    Tally(int rate, int seconds) {
        this.rate = rate;
        this.count = Math.multiplyExact(rate, seconds);
        this.seen = new BitSet(count);
        all.setAutoResize(true);
        for (int i = 0; i < seconds; i++) {
            bySecond.add(new Histogram(1_000, 60 * SECOND_NANOS, 2));
            bySecond.getLast().setAutoResize(true);
        }
    }

    long due(int number) {
        return number * SECOND_NANOS / rate;
    }

    synchronized void acknowledged() {
        acknowledged++;
    }

    synchronized void failed(String reason) {
        if (errors++ == 0) {
            firstError = reason;
        }
    }

    synchronized void delivered(int number, long now) {
        if (seen.get(number)) {
            duplicates++;
        } else {
            delivered++;
            record(number, now);
        }
    }

    private void record(int number, long now) {
        seen.set(number);
        long latency = Math.max(0, now - due(number));
        all.recordValue(latency);
        bySecond.get(number / rate).recordValue(latency);
    }

    synchronized boolean complete() {
        return delivered == count && acknowledged >= count;
    }

    /** An undelivered message counts with the time it has waited, so that a loss cannot improve a percentile. */
    synchronized Histogram finish(long now) {
        for (int number = seen.nextClearBit(0); number < count; number = seen.nextClearBit(number)) {
            record(number, now);
        }
        return all;
    }

    /** By intended send time; read after {@link #finish}. */
    List<Histogram> bySecond() {
        return bySecond;
    }

    /** Empty if every message was acknowledged and delivered once. */
    synchronized String faults() {
        return complete() && duplicates + errors == 0
                ? ""
                : "of %d messages, %d undelivered, %d unacknowledged, %d duplicated; %d errors %s"
                        .formatted(count, count - delivered, count - acknowledged, duplicates, errors, firstError)
                        .strip();
    }
}
