package io.penstock.benchmarks.neighbours;

import io.penstock.benchmarks.accounts.AckProbe;
import io.penstock.benchmarks.accounts.Tenant;
import io.penstock.benchmarks.comparison.Report;
import io.penstock.benchmarks.comparison.Selection;
import io.penstock.benchmarks.comparison.Servers;
import io.penstock.benchmarks.comparison.Side;
import io.penstock.benchmarks.process.Cluster;
import io.penstock.benchmarks.process.Node;
import io.penstock.benchmarks.process.Period;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How long one account waits for its PubAcks while another keeps the node busy. */
@Command(
        name = "neighbours",
        mixinStandardHelpOptions = true,
        description = {
            "A quiet account's waits for a PubAck, before and while another account works.",
            "The aim for its longest wait is 20 ms.",
            "Cases: list-subjects, last-per-subject, purge (1 M subjects each), cold-read (1 GiB), api-flood, api-flood-limited, consumers (10,000), publisher, publisher-limited. The limited cases run on our server only.",
            "With --largest the cases are the largest allowed request of each kind, and the aim is 100 ms."
        })
public final class NeighboursCommand implements Callable<Integer> {
    /** Work that a server puts off until after its answer counts too. */
    private static final Duration AFTERMATH = Duration.ofMillis(500);

    private record Round(AckProbe.Waits quiet, AckProbe.Waits busy, double workMillis) {}

    private record Server(Side side, AckProbe probe, Disturbances free, Disturbances limited) {}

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

    @Option(names = "--largest", description = "Sends the largest allowed request of each kind instead.")
    private boolean largest;

    @Option(names = "--nodes", defaultValue = "1", description = "Nodes, and replicas of each stream. Default: 1.")
    private int nodes;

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
        List<Disturbances.Case> all = largest
                ? Stream.concat(LargestLists.CASES.stream(), LargestClientLists.CASES.stream())
                        .toList()
                : Disturbances.CASES;
        List<Disturbances.Case> cases = selection.of(all, Disturbances.Case::name);
        boolean whole = startAndMeasure(cases, new ArrayList<>());
        print();
        return whole ? 0 : 1;
    }

    /** Starts the next side and recurses. Returns whether every case ran and every quiet publish was stored. */
    private boolean startAndMeasure(List<Disturbances.Case> cases, List<Server> started)
            throws IOException, InterruptedException {
        if (started.size() == sides.size()) {
            return interleave(cases, started);
        }
        Side side = sides.get(started.size());
        boolean withLimits = side == Side.OURS && cases.stream().anyMatch(Disturbances.Case::limited);
        String tenants = Tenant.accounts(withLimits ? "rate_limits { " + rateLimits + " }" : "");
        String accounts = largest ? LargestClientLists.configure(tenants) : tenants;
        String block = "sync_interval: " + (fsync ? "always" : "\"2m\"") + "\n" + (side == Side.OURS ? jetStream : "");
        try (Cluster cluster =
                Cluster.start(servers.executable(side), nodes, new Node.Settings(block, accounts, Map.of()))) {
            Node node = cluster.nodes().getFirst();
            try (AckProbe probe = AckProbe.start(node, nodes);
                    Tenant loud = new Tenant(node, Tenant.LOUD, nodes);
                    Tenant limited = new Tenant(node, Tenant.LIMITED, nodes)) {
                Period.elapse(selection.seconds(5));
                probe.suspend();
                started.add(new Server(
                        side,
                        probe,
                        new Disturbances(loud, node.store(), servers.cli(), selection),
                        new Disturbances(limited, node.store(), servers.cli(), selection)));
                return startAndMeasure(cases, started);
            }
        }
    }

    private boolean interleave(List<Disturbances.Case> cases, List<Server> started) throws InterruptedException {
        boolean whole = true;
        for (Disturbances.Case each : cases) {
            for (int round = 0; round < servers.rounds(); round++) {
                for (Server server : started) {
                    try {
                        whole &= (each.limited() && server.side() != Side.OURS) || measure(server, each);
                    } catch (IOException e) {
                        System.out.printf(
                                "%s on %s FAILED: %s%n", each.name(), Servers.plain(server.side()), e.getMessage());
                        whole = false;
                    }
                }
            }
        }
        return whole;
    }

    /** One round. The probe runs only during it, so that the other side has the machine to itself. */
    private boolean measure(Server server, Disturbances.Case each) throws IOException, InterruptedException {
        AckProbe probe = server.probe();
        Disturbances on = each.limited() ? server.limited() : server.free();
        probe.take();
        try {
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
            rounds.computeIfAbsent(each.name(), _ -> new EnumMap<>(Side.class))
                    .computeIfAbsent(server.side(), _ -> new ArrayList<>())
                    .add(new Round(quiet, busy, seconds * 1000));
            System.err.printf(
                    "%-18s %-9s longest %,8.1f ms, p99 %,7.2f ms, %d failed; in %.2f s: %s%n",
                    each.name(),
                    Servers.plain(server.side()),
                    busy.longestMillis(),
                    busy.p99Millis(),
                    busy.failed(),
                    seconds,
                    done);
            return quiet.failed() + busy.failed() == 0;
        } finally {
            probe.suspend();
        }
    }

    private void print() {
        System.out.printf(
                "%nThe quiet account's waits in ms: medians of the rounds, and the worst of all. The last column is the time of the loud account's work.%n");
        System.out.printf(
                "%-18s %-9s %13s %9s %9s %10s %9s %9s %9s%n",
                "case", "server", "longest quiet", "busy", "worst", "p99 quiet", "busy", "ratio", "work");
        rounds.forEach((name, bySide) -> bySide.forEach((side, list) -> {
            double quietP99 = median(list, round -> round.quiet().p99Millis());
            double busyP99 = median(list, round -> round.busy().p99Millis());
            System.out.printf(
                    "%-18s %-9s %,13.1f %,9.1f %,9.1f %,10.2f %,9.2f %9.2f %,9.1f%n",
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
                    busyP99 / quietP99,
                    median(list, Round::workMillis));
        }));
    }

    private static double median(List<Round> list, Function<Round, Double> figure) {
        return Report.median(list.stream().map(figure).toList());
    }
}
