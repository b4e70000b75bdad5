package io.penstock.server.metrics;

import io.penstock.protocol.metrics.LatencyRecorder;
import java.util.Arrays;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts durations in fixed buckets. The library's own histogram would load its classes at start-up and cannot record a
 * batch in one call.
 */
public final class LatencyHistogram implements LatencyRecorder {
    /** Upper bounds, inclusive. */
    private static final long[] BOUNDS_MICROS = {
        50,
        100,
        250,
        500,
        1_000,
        2_500,
        5_000,
        10_000,
        20_000,
        50_000,
        100_000,
        250_000,
        500_000,
        1_000_000,
        2_500_000,
        10_000_000
    };

    private final LongAdder[] counts = new LongAdder[BOUNDS_MICROS.length + 1];
    private final DoubleAdder sumNanos = new DoubleAdder();

    public LatencyHistogram() {
        for (int i = 0; i < counts.length; i++) {
            counts[i] = new LongAdder();
        }
    }

    @Override
    public void record(long nanos, int count) {
        int bucket = 0;
        while (bucket < BOUNDS_MICROS.length && nanos > BOUNDS_MICROS[bucket] * 1_000) {
            bucket++;
        }
        counts[bucket].add(count);
        sumNanos.add((double) Math.max(nanos, 0) * count);
    }

    static double[] boundsSeconds() {
        double[] bounds = new double[BOUNDS_MICROS.length + 1];
        Arrays.setAll(bounds, i -> i < BOUNDS_MICROS.length ? BOUNDS_MICROS[i] / 1e6 : Double.POSITIVE_INFINITY);
        return bounds;
    }

    /** By bucket, not cumulative. */
    long[] counts() {
        return Arrays.stream(counts).mapToLong(LongAdder::sum).toArray();
    }

    double sumSeconds() {
        return sumNanos.sum() / 1e9;
    }
}
