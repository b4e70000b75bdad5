package io.penstock.benchmarks;

import io.penstock.benchmarks.process.Cluster;
import io.penstock.benchmarks.process.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How long one account waits for its PubAcks while another keeps the node busy. */
@Command(
        name = "neighbours",
        mixinStandardHelpOptions = true,
        description = {
            "One node. A quiet account's waits for a PubAck, before and while another account works.",
            "Cases: list-subjects, last-per-subject, purge (1 M subjects each), cold-read (1 GiB), api-flood, api-flood-limited, consumers (10,000), publisher, publisher-limited. The limited cases run on our server only."
        })
final class NeighboursCommand implements Callable<Integer> {
    /** Work that a server puts off until after its answer counts too. */
    private static final Duration AFTERMATH = Duration.ofMillis(500);

    private record Round(AckProbe.Waits quiet, AckProbe.Waits busy) {}

    @Mixin
    private Servers servers;

    @Mixin
    private Selection selection;

    @Option(
            names = "--side",
            split = ",",
            defaultValue = "ours,reference",
            description = "ours or reference. Default: both.")
    private List<Side> sides;

    @Option(names = "--fsync", description = "Both servers sync every write to disk. Default: neither does.")
    private boolean fsync;

    @Option(
            names = "--rate-limits",
            defaultValue = "messages: 5000, api_calls: 200",
            description = "The account's rate limits in the limited cases. Default: ${DEFAULT-VALUE}.")
    private String rateLimits;

    @Option(
            names = "--jetstream",
            defaultValue = "",
            description = "Extra settings for our jetstream block, such as 'loops: 2'.")
    private String jetStream;

    private final Map<String, Map<Side, List<Round>>> rounds = new LinkedHashMap<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Disturbances.Case> cases = selection.of(Disturbances.CASES, Disturbances.Case::name);
        boolean whole = true;
        for (Side side : sides) {
            List<Disturbances.Case> own = cases.stream()
                    .filter(each -> side == Side.OURS || !each.limited())
                    .toList();
            whole &= own.isEmpty() || measure(side, own);
        }
        print();
        return whole ? 0 : 1;
    }

    /** Returns whether every case ran and every publish of the quiet account was stored. */
    private boolean measure(Side side, List<Disturbances.Case> cases) throws IOException, InterruptedException {
        String limits = cases.stream().anyMatch(Disturbances.Case::limited) ? "rate_limits { " + rateLimits + " }" : "";
        String block = "sync_interval: " + (fsync ? "always" : "\"2m\"") + "\n" + (side == Side.OURS ? jetStream : "");
        boolean whole = true;
        try (Cluster cluster = Cluster.start(
                servers.executable(side), 1, new Node.Settings(block, Tenant.accounts(limits), Map.of()))) {
            Node node = cluster.nodes().getFirst();
            try (AckProbe probe = AckProbe.start(node, 1);
                    Tenant loud = new Tenant(node, Tenant.LOUD, 1);
                    Tenant limited = new Tenant(node, Tenant.LIMITED, 1)) {
                Disturbances free = new Disturbances(loud, node.store(), servers.cli(), selection);
                Disturbances held = new Disturbances(limited, node.store(), servers.cli(), selection);
                Period.elapse(selection.seconds(5));
                for (Disturbances.Case each : cases) {
                    whole &= measure(side, each, each.limited() ? held : free, probe);
                }
            }
        }
        return whole;
    }

    private boolean measure(Side side, Disturbances.Case each, Disturbances on, AckProbe probe)
            throws InterruptedException {
        long failed = 0;
        try {
            for (int round = 0; round < servers.rounds(); round++) {
                each.prepare().run(on);
                Period.elapse(selection.seconds(1));
                probe.take();
                Period.elapse(selection.seconds(2));
                AckProbe.Waits quiet = probe.take();
                long begin = System.nanoTime();
                String done = each.work().run(on);
                double seconds = (System.nanoTime() - begin) / 1e9;
                Period.elapse(AFTERMATH);
                AckProbe.Waits busy = probe.take();
                failed += quiet.failed() + busy.failed();
                rounds.computeIfAbsent(each.name(), _ -> new EnumMap<>(Side.class))
                        .computeIfAbsent(side, _ -> new ArrayList<>())
                        .add(new Round(quiet, busy));
                System.err.printf(
                        "%-18s %-9s longest %,8.1f ms, p99 %,7.2f ms, %d failed; in %.2f s: %s%n",
                        each.name(),
                        Servers.plain(side),
                        busy.longestMillis(),
                        busy.p99Millis(),
                        busy.failed(),
                        seconds,
                        done);
            }
        } catch (IOException e) {
            System.out.printf("%s on %s FAILED: %s%n", each.name(), Servers.plain(side), e.getMessage());
            return false;
        }
        return failed == 0;
    }

    private void print() {
        System.out.printf("%nThe quiet account's waits in ms: medians of the rounds, and the worst of all.%n");
        System.out.printf(
                "%-18s %-9s %13s %9s %9s %10s %9s %9s%n",
                "case", "server", "longest quiet", "busy", "worst", "p99 quiet", "busy", "ratio");
        rounds.forEach((name, bySide) -> bySide.forEach((side, list) -> {
            double quietP99 = median(list, round -> round.quiet().p99Millis());
            double busyP99 = median(list, round -> round.busy().p99Millis());
            System.out.printf(
                    "%-18s %-9s %,13.1f %,9.1f %,9.1f %,10.2f %,9.2f %9.2f%n",
                    name,
                    Servers.plain(side),
                    median(list, round -> round.quiet().longestMillis()),
                    median(list, round -> round.busy().longestMillis()),
                    list.stream()
                            .mapToDouble(round -> round.busy().longestMillis())
                            .max()
                            .orElseThrow(),
                    quietP99,
                    busyP99,
                    busyP99 / quietP99);
        }));
    }

    private static double median(List<Round> list, Function<Round, Double> figure) {
        return Report.median(list.stream().map(figure).toList());
    }
}
