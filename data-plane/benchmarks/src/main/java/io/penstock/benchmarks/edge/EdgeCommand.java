package io.penstock.benchmarks.edge;

import static io.penstock.testkit.ServerProcess.freePort;

import io.penstock.benchmarks.comparison.Report;
import io.penstock.benchmarks.comparison.Report.Round;
import io.penstock.benchmarks.comparison.Selection;
import io.penstock.benchmarks.comparison.Servers;
import io.penstock.benchmarks.comparison.Side;
import io.penstock.benchmarks.load.NatsBench;
import io.penstock.benchmarks.load.NatsBench.Figures;
import io.penstock.benchmarks.load.PubSubLoad;
import io.penstock.benchmarks.process.Period;
import io.penstock.benchmarks.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Leaf links and gateways: throughput between two servers of one make, and the memory of idle leaf links. */
@Command(
        name = "edge",
        mixinStandardHelpOptions = true,
        description = {
            "throughput, gateway: nats bench over a leaf link; the same between two regions.",
            "idle: the memory of 1,000 leaf links.",
            "standby: a failover mirror between two single nodes with a round trip of 70 ms, which share"
                    + " the cores and the disk. Measures the age and cost of its state at 2,000 jobs a second with 0.2"
                    + " and 2 GiB, the origin's peak rate, a planned promotion and 500 idle mirrors.",
            "With --previous, standby makes the mirror with that release, upgrades the regions in both"
                    + " orders under load, and promotes."
        })
public final class EdgeCommand implements Callable<Integer> {
    /** @param upwards whether the edge publishes */
    private record Scenario(String name, boolean upwards, int size, int messages) {}

    private static final List<Scenario> LEAF = List.of(
            new Scenario("leaf edge to hub 128 B", true, 128, 3_000_000),
            new Scenario("leaf hub to edge 128 B", false, 128, 3_000_000),
            new Scenario("leaf edge to hub 1 KiB", true, 1024, 1_000_000));

    private static final List<Scenario> GATEWAY = List.of(
            new Scenario("gateway 16 B", false, 16, 5_000_000),
            new Scenario("gateway 128 B", false, 128, 3_000_000),
            new Scenario("gateway 1 KiB", false, 1024, 1_000_000));

    /**
     * The configurations of two linked servers.
     *
     * @param edge that of the server which dials first
     * @param opened what the hub logs when messages can flow
     */
    private record Link(String hub, String edge, String opened) {}

    private static final int WARM_UP_RUNS = 2;
    private static final int IDLE_LINKS = 1000;

    @Mixin
    private Servers servers;

    @Mixin
    private Selection selection;

    @Option(
            names = "--previous",
            description = "The last release's nats-server. With it, standby tries an upgrade instead.")
    private Path previous;

    @Option(names = "--go-worker", description = "For standby: the program built from tests/e2e/clients/go/failover.")
    private Path goWorker = Path.of("target/go-failover");

    @Option(names = "--java-worker", description = "For standby: the source file of its Java twin.")
    private Path javaWorker = Path.of("local-stack/src/test/java/io/penstock/localstack/clients/Failover.java");

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<String> cases = selection.of(List.of("throughput", "gateway", "idle", "standby"), name -> name);
        if (cases.contains("throughput")) {
            throughput(leafLink(), leafLink(), LEAF);
        }
        if (cases.contains("gateway")) {
            throughput(gatewayLink(), gatewayLink(), GATEWAY);
        }
        if (cases.contains("idle")) {
            int links = selection.scaled(IDLE_LINKS);
            for (Side side : Side.values()) {
                idle(side, links, links);
                idle(side, links, 1);
            }
        }
        if (cases.contains("standby")) {
            standby();
        }
        return 0;
    }

    private void standby() throws IOException, InterruptedException {
        Path ours = servers.executable(Side.OURS);
        for (int round = 0; round < (previous == null ? 1 : 2); round++) {
            try (StandbyRun run =
                    new StandbyRun(selection.seconds(30), selection.scaled(2_000), new Workers(goWorker, javaWorker))) {
                if (previous == null) {
                    run.measure(ours, selection.scaled(2_048), selection.scaled(500));
                } else {
                    run.upgrade(previous, ours, round == 0);
                }
            }
        }
    }

    private static String listener(int port) {
        return "leafnodes { listen: \"127.0.0.1:" + port + "\", authorization { timeout: 30 } }\n";
    }

    private static String remote(int port) {
        return "leafnodes { remotes: [{url: \"nats://127.0.0.1:" + port + "\", first_info_timeout: 30s}] }\n";
    }

    private static String gateway(String name, int port, String others) {
        return "gateway { name: %s, listen: \"127.0.0.1:%d\", gateways: [%s] }\n".formatted(name, port, others);
    }

    private static Link leafLink() throws IOException {
        int port = freePort();
        return new Link(listener(port), remote(port), "Leafnode connection created");
    }

    private static Link gatewayLink() throws IOException {
        int port = freePort();
        String east = "{name: east, url: \"nats://127.0.0.1:" + port + "\"}";
        return new Link(
                gateway("east", port, ""),
                // No server slows a gateway for one subscriber, so this one may fall behind by a whole run.
                gateway("west", freePort(), east) + "max_pending: 2000MB\n",
                "Outbound gateway connection to");
    }

    private void throughput(Link ours, Link theirs, List<Scenario> scenarios) throws IOException, InterruptedException {
        Report report = new Report();
        try (ServerProcess ourHub = ServerProcess.start(servers.executable(Side.OURS), ours.hub());
                ServerProcess theirHub = ServerProcess.start(servers.executable(Side.REFERENCE), theirs.hub());
                ServerProcess ourEdge = ServerProcess.start(servers.executable(Side.OURS), ours.edge());
                ServerProcess theirEdge = ServerProcess.start(servers.executable(Side.REFERENCE), theirs.edge())) {
            ourHub.awaitLog(ours.opened());
            theirHub.awaitLog(theirs.opened());
            for (Scenario scenario : scenarios) {
                for (int i = 0; i < WARM_UP_RUNS; i++) {
                    run(ourHub, ourEdge, scenario);
                }
                run(theirHub, theirEdge, scenario);
                for (int round = 0; round < servers.rounds(); round++) {
                    report.add(scenario.name(), Side.OURS, run(ourHub, ourEdge, scenario));
                    report.add(scenario.name(), Side.REFERENCE, run(theirHub, theirEdge, scenario));
                }
            }
        }
        report.print();
    }

    /** The CPU time is that of both servers. */
    private Round run(ServerProcess hub, ServerProcess edge, Scenario scenario)
            throws IOException, InterruptedException {
        ServerProcess from = scenario.upwards() ? edge : hub;
        ServerProcess to = scenario.upwards() ? hub : edge;
        int messages = selection.scaled(scenario.messages());
        String shape = " bench.leaf --size " + scenario.size() + " --msgs " + messages + " --clients 1";
        NatsBench subscriber = NatsBench.start(servers.cli(), to.url(), "sub" + shape);
        PubSubLoad.awaitSubscribers();
        long cpu = hub.cpuNanos() + edge.cpuNanos();
        Figures published =
                NatsBench.start(servers.cli(), from.url(), "pub" + shape).await();
        Figures received = subscriber.await();
        long used = hub.cpuNanos() + edge.cpuNanos() - cpu;
        return new Round(Math.min(published.rate(), received.rate()), (double) used / messages, 0);
    }

    /** Links of one account are told each other's interest, so their cost grows with the square of their number. */
    private void idle(Side side, int links, int accounts) throws IOException, InterruptedException {
        int port = freePort();
        String users = IntStream.range(0, accounts)
                .mapToObj(i -> "A%1$d { users: [{user: u%1$d, password: p}] }".formatted(i))
                .collect(Collectors.joining("\n", "accounts {\n", "\n}\n"));
        try (ServerProcess hub = ServerProcess.start(servers.executable(side), listener(port) + users);
                IdleLeaves leaves = new IdleLeaves(port)) {
            hub.awaitLog("Server is ready");
            long before = hub.residentMib();
            for (int i = 0; i < links; i++) {
                leaves.add("u" + i % accounts);
            }
            Duration rest = selection.seconds(30);
            long cpu = hub.cpuNanos();
            Period.elapse(rest);
            long after = hub.residentMib();
            System.out.printf(
                    "%-9s %,d of %,d idle links open in %,d accounts: resident %d to %d MiB, %,d KiB a link, %.1f %% of a core%n",
                    Servers.plain(side),
                    leaves.open(),
                    links,
                    accounts,
                    before,
                    after,
                    (after - before) * 1024 / links,
                    100.0 * (hub.cpuNanos() - cpu) / rest.toNanos());
        }
    }
}
