package io.penstock.benchmarks.latency;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramIterationValue;

/** The schedule of one phase and what became of its messages. Times are nanoseconds since its start. Thread-safe. */
final class Tally {
    private static final long SECOND_NANOS = 1_000_000_000L;

    private final int rate;
    private final int planned;
    private final BitSet seen;
    private final Histogram all = new Histogram(1_000, 60 * SECOND_NANOS, 3);
    private final List<Histogram> bySecond = new ArrayList<>();
    private int count;
    private int delivered;
    private int duplicates;
    private int acknowledged;
    private int errors;
    private String firstError = "";

    Tally(int rate, int seconds) {
        this.rate = rate;
        this.planned = Math.multiplyExact(rate, seconds);
        this.seen = new BitSet(planned);
        all.setAutoResize(true);
        for (int i = 0; i < seconds; i++) {
            addSecond();
        }
    }

    synchronized void addSecond() {
        count = Math.addExact(count, rate);
        bySecond.add(new Histogram(1_000, 60 * SECOND_NANOS, 2));
        bySecond.getLast().setAutoResize(true);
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

    /**
     * An undelivered message counts with the time it has waited, so that a loss cannot improve a percentile. Nor can added
     * seconds: only the planned number of messages count, and these are the slowest.
     */
    synchronized Histogram finish(long now) {
        for (int number = seen.nextClearBit(0); number < count; number = seen.nextClearBit(number)) {
            record(number, now);
        }
        Histogram slowest = new Histogram(all);
        int surplus = count - planned;
        for (HistogramIterationValue step : all.recordedValues()) {
            long kept = Math.min(step.getCountAtValueIteratedTo(), step.getTotalCountToThisValue() - surplus);
            if (kept > 0) {
                slowest.recordValueWithCount(step.getValueIteratedTo(), kept);
            }
        }
        return slowest;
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
