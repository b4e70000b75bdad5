package io.penstock.benchmarks.client;

import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** The median and range of one figure over several rounds; NaN without rounds. */
public record Spread(double median, double min, double max) {
    public static <T> Spread of(List<T> rounds, ToDoubleFunction<T> figure) {
        double[] sorted = rounds.stream().mapToDouble(figure).sorted().toArray();
        int count = sorted.length;
        return count == 0
                ? new Spread(Double.NaN, Double.NaN, Double.NaN)
                : new Spread((sorted[(count - 1) / 2] + sorted[count / 2]) / 2, sorted[0], sorted[count - 1]);
    }

    @Override
    public String toString() {
        return min < max ? rounded(median) + " (" + rounded(min) + "-" + rounded(max) + ")" : rounded(median);
    }

    private static String rounded(double value) {
        return String.format(Locale.ROOT, value < 10 ? "%.2f" : value < 100 ? "%.1f" : "%,.0f", value);
    }
}
