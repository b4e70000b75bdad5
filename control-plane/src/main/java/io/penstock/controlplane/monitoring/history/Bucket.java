package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.activity.sample.Snapshots;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The rollup of one series over one step of a resolution. Pure.
 *
 * @param repeats how many equal buckets it stands for, itself being the last; an idle hour so takes few rows
 * @param cells in the order of {@link Metric#of}
 */
record Bucket(Resolution resolution, Instant start, int repeats, List<Cell> cells) {

    /**
     * One metric in a bucket.
     *
     * @param seconds for how long its value was known; 0 is a gap
     */
    record Cell(double mean, double peak, double seconds) {
        static final Cell GAP = new Cell(0, 0, 0);

        Cell plus(Cell other) {
            double both = seconds + other.seconds;
            return both == 0
                    ? GAP
                    : new Cell((mean * seconds + other.mean * other.seconds) / both, Math.max(peak, other.peak), both);
        }
    }

    /** Spreads values that held from one time to a later one over at most three rows. */
    static List<Bucket> of(Resolution resolution, Instant from, Instant to, List<Metric> metrics, SeriesValues values) {
        int step = resolution.seconds();
        Instant first = resolution.floor(from);
        Instant last = resolution.floor(to.minusMillis(1));
        if (!last.isAfter(first)) {
            return List.of(new Bucket(resolution, first, 1, cells(metrics, values, from, to)));
        }
        Instant second = first.plusSeconds(step);
        int between = (int) (Duration.between(second, last).toSeconds() / step);
        List<Bucket> rows = new ArrayList<>();
        rows.add(new Bucket(resolution, first, 1, cells(metrics, values, from, second)));
        if (between > 0) {
            rows.add(new Bucket(resolution, last.minusSeconds(step), between, cells(metrics, values, first, second)));
        }
        rows.add(new Bucket(resolution, last, 1, cells(metrics, values, last, to)));
        return rows;
    }

    private static List<Cell> cells(List<Metric> metrics, SeriesValues values, Instant from, Instant to) {
        double seconds = Snapshots.seconds(Duration.between(from, to));
        return metrics.stream()
                .map(values.known()::get)
                .map(value -> value == null ? Cell.GAP : new Cell(value, value, seconds))
                .toList();
    }

    /** Adds what was stored for the same step. */
    Bucket plus(Bucket stored) {
        List<Cell> sums = new ArrayList<>();
        for (int i = 0; i < cells.size(); i++) {
            sums.add(cells.get(i).plus(stored.cell(i)));
        }
        return new Bucket(resolution, start, Math.max(repeats, stored.repeats), sums);
    }

    /** A row from before a metric was added has a gap for it. */
    Cell cell(int index) {
        return index < cells.size() ? cells.get(index) : Cell.GAP;
    }
}
