package io.penstock.controlplane.monitoring.history;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The values of one series at even steps. Pure.
 *
 * @param from the start of the first step
 */
public record Chart(Resolution resolution, Instant from, int steps, Map<Metric, Line> lines) {

    /** One metric: its mean and its highest sample in each step, or null where nothing is known. */
    public record Line(List<Double> mean, List<Double> peak) {}

    static Chart of(Resolution resolution, Instant from, Instant to, List<Metric> metrics, List<Bucket> buckets) {
        Instant first = resolution.floor(from);
        int steps = index(resolution, first, resolution.floor(to.minusMillis(1))) + 1;
        Bucket[] byStep = new Bucket[steps];
        for (Bucket bucket : buckets) {
            int last = index(resolution, first, resolution.floor(bucket.start()));
            int begin = Math.max(0, last - bucket.repeats() + 1);
            int end = Math.min(steps, last + 1);
            if (begin < end) {
                Arrays.fill(byStep, begin, end, bucket);
            }
        }

        Map<Metric, Line> lines = new LinkedHashMap<>();
        for (int i = 0; i < metrics.size(); i++) {
            Line line = new Line(new ArrayList<>(steps), new ArrayList<>(steps));
            for (Bucket bucket : byStep) {
                Bucket.Cell cell = bucket == null ? Bucket.Cell.GAP : bucket.cell(i);
                line.mean().add(cell.seconds() > 0 ? cell.mean() : null);
                line.peak().add(cell.seconds() > 0 ? cell.peak() : null);
            }
            lines.put(metrics.get(i), line);
        }
        return new Chart(resolution, first, steps, lines);
    }

    private static int index(Resolution resolution, Instant first, Instant start) {
        return (int) (Duration.between(first, start).toSeconds() / resolution.seconds());
    }

    /** The end of the last step. */
    public Instant to() {
        return from.plusSeconds((long) steps * resolution.seconds());
    }
}
