package io.penstock.benchmarks.latency;

import io.penstock.benchmarks.client.Spread;
import io.penstock.benchmarks.latency.OpenLoop.Result;
import io.penstock.benchmarks.process.Usage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.Histogram;

/** Collects and prints the rounds of each phase and side. */
final class Results {
    private final Map<Phase, Map<String, List<Result>>> phases = new LinkedHashMap<>();
    private final List<String> faults = new ArrayList<>();

    void add(Phase phase, String side, Result result, boolean perSecond) {
        phases.computeIfAbsent(phase, _ -> new LinkedHashMap<>())
                .computeIfAbsent(side, _ -> new ArrayList<>())
                .add(result);
        for (int i = 0; perSecond && i < result.bySecond().size(); i++) {
            System.err.printf(
                    "  second %-16d %s%n", i + 1, percentiles(result.bySecond().get(i)));
        }
        Usage usage = result.usage();
        System.err.printf(
                "%-15s %-11s %s; nodes %.2f cores; client %.2f cores, GC %d ms%n",
                phase,
                side,
                percentiles(result.latencies()),
                usage.cores(),
                usage.clientCores(),
                usage.clientGcMillis());
        if (!result.faults().isEmpty()) {
            fail(side + ", " + phase, result.faults());
        }
    }

    void fail(String where, String reason) {
        faults.add(where + " FAILED: " + reason);
        System.err.println(faults.getLast());
    }

    boolean faultless() {
        return faults.isEmpty();
    }

    private static String percentiles(Histogram nanos) {
        return String.format(
                "p50 %7.2f  p99 %7.2f  max %7.2f ms",
                nanos.getValueAtPercentile(50) / 1e6, nanos.getValueAtPercentile(99) / 1e6, nanos.getMaxValue() / 1e6);
    }

    void print() {
        table(
                "Publish to delivery in ms: median (range) of the rounds.",
                true,
                List.of("p50", "p90", "p99", "p99.9", "max"),
                List.of(
                        r -> r.millisAt(50),
                        r -> r.millisAt(90),
                        r -> r.millisAt(99),
                        r -> r.millisAt(99.9),
                        r -> r.millisAt(100)));
        table(
                "The three nodes together, and the client.",
                false,
                List.of("cores", "resident MiB", "write_bytes MiB/s", "client cores"),
                List.of(
                        r -> r.usage().cores(),
                        r -> (double) r.usage().residentMib(),
                        r -> r.usage().writtenMibPerSecond(),
                        r -> r.usage().clientCores()));
        System.out.printf(
                "%n%s%n",
                faultless()
                        ? "Every message was acknowledged and delivered; only restarts may repeat a delivery."
                        : String.join("\n", faults));
    }

    /** An SVG of the warm phases. */
    String chart() {
        List<Chart.Point> points = new ArrayList<>();
        phases.forEach((phase, sides) -> sides.forEach((side, rounds) -> {
            if (phase.kind() == Phase.Kind.WARM) {
                points.add(new Chart.Point(
                        side,
                        phase.rate(),
                        Spread.of(rounds, r -> r.millisAt(50)),
                        Spread.of(rounds, r -> r.millisAt(99)),
                        rounds.stream().anyMatch(r -> !r.faults().isEmpty())));
            }
        }));
        return Chart.of(points);
    }

    private void table(String title, boolean withRestarts, List<String> heads, List<ToDoubleFunction<Result>> figures) {
        System.out.printf("%n%s%n", title);
        row("phase", "side", "rounds", heads);
        var shown = new LinkedHashMap<>(phases);
        shown.keySet().removeIf(phase -> !withRestarts && phase.kind() == Phase.Kind.RESTART);
        shown.forEach((phase, sides) -> sides.forEach((side, rounds) -> row(
                phase.toString(),
                side,
                Integer.toString(rounds.size()),
                figures.stream().map(figure -> Spread.of(rounds, figure)).toList())));
    }

    private static void row(String phase, String side, String rounds, List<?> cells) {
        System.out.printf("%-15s %-11s %6s", phase, side, rounds);
        cells.forEach(cell -> System.out.printf(" %20s", cell));
        System.out.println();
    }
}
