package io.penstock.benchmarks.sizes;

import io.penstock.benchmarks.accounts.AckProbe;
import io.penstock.benchmarks.accounts.Tenant;
import io.penstock.benchmarks.comparison.Selection;
import io.penstock.benchmarks.comparison.Servers;
import io.penstock.benchmarks.comparison.Side;
import io.penstock.benchmarks.process.Cluster;
import io.penstock.benchmarks.process.Node;
import io.penstock.benchmarks.process.Period;
import io.penstock.benchmarks.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Checks that large copies and a plan's limits finish, and measures how long another account waits meanwhile. */
@Command(
        name = "sizes",
        mixinStandardHelpOptions = true,
        description = {
            "Three of our nodes, and a quiet account's longest wait for a PubAck while another account works.",
            "Copies of 6 GiB under writes of 10 MB/s, which need 40 GB of disk: backup, restore, mirror, move, replicas, move-in.",
            "Limits of the Pro plan: connect, reconnect, subscriptions, payload, ack-pending, streams, consumers, leaf-nodes."
        })
public final class SizesCommand implements Callable<Integer> {
    @Mixin
    private Servers servers;

    @Mixin
    private Selection selection;

    @Option(names = "--memory", defaultValue = "4GiB", description = "Memory of each node. Default: ${DEFAULT-VALUE}.")
    private String memory;

    @Option(
            names = "--limit",
            defaultValue = "600",
            description = "Seconds to wait for a copy or for logins. Default: ${DEFAULT-VALUE}.")
    private int limitSeconds;

    @Option(names = "--move-in", required = true, description = "The jar of the move-in command.")
    private Path moveInJar;

    private boolean failed;

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Trial<?>> all = new ArrayList<>(Copies.TRIALS);
        all.addAll(PlanLimits.TRIALS);
        List<Trial<?>> chosen = selection.of(all, Trial::name);
        copies(Copies.TRIALS.stream().filter(chosen::contains).toList());
        limits(PlanLimits.TRIALS.stream().filter(chosen::contains).toList());
        return failed ? 1 : 0;
    }

    private void copies(List<Trial<Copies>> trials) throws IOException, InterruptedException {
        if (trials.isEmpty()) {
            return;
        }
        try (Cluster cluster = start(Tenant.accounts(""));
                ServerProcess origin = startOrigin(cluster.nodes().getFirst())) {
            Node node = cluster.nodes().getFirst();
            measure(
                    cluster,
                    trials,
                    new Copies(new Copies.Setting(
                            node.port(),
                            Tenant.LOUD,
                            Tenant.LIMITED,
                            origin.port(),
                            (long) selection.scaled(6 << 10) << 20,
                            Duration.ofSeconds(limitSeconds),
                            node.store().getParent(),
                            servers.cli(),
                            moveInJar)));
        }
    }

    private ServerProcess startOrigin(Node hub) throws IOException {
        return ServerProcess.start(servers.executable(Side.REFERENCE), """
                jetstream { store_dir: "@STORE@", domain: origin }
                leafnodes { remotes: [{url: "nats-leaf://%1$s:%1$s@127.0.0.1:%2$d"}] }
                """.formatted(Tenant.LIMITED, hub.leafPort()));
    }

    private void limits(List<Trial<PlanLimits>> trials) throws IOException, InterruptedException {
        if (trials.isEmpty()) {
            return;
        }
        Operator operator = new Operator();
        try (Cluster cluster = start(operator.configuration())) {
            measure(
                    cluster,
                    trials,
                    new PlanLimits(
                            operator,
                            cluster.nodes().stream().map(Node::port).toList(),
                            cluster.nodes().getFirst().leafPort(),
                            selection::scaled,
                            Duration.ofSeconds(limitSeconds)));
        }
    }

    /** Each node has one group loop, so that the two accounts always share it. */
    private Cluster start(String accounts) throws IOException, InterruptedException {
        return Cluster.start(
                servers.executable(Side.OURS),
                3,
                new Node.Settings(
                        "loops: 1",
                        accounts + "leafnodes { listen: \"127.0.0.1:@LEAF_PORT@\" }",
                        Map.of("PENSTOCK_MEMORY", memory)));
    }

    private <T> void measure(Cluster cluster, List<Trial<T>> trials, T on) throws IOException, InterruptedException {
        try (AckProbe probe = AckProbe.start(cluster.nodes().getFirst(), 3)) {
            for (Trial<T> trial : trials) {
                trial.preparation().run(on);
                probe.take();
                Period.elapse(selection.seconds(2));
                AckProbe.Waits before = probe.take();
                long cpu = cluster.cpuNanos();
                long begin = System.nanoTime();
                String outcome;
                try {
                    outcome = trial.work().run(on);
                } catch (IOException e) {
                    outcome = "FAILED: " + e.getMessage();
                    failed = true;
                }
                double seconds = (System.nanoTime() - begin) / 1e9;
                Period.elapse(selection.seconds(1));
                AckProbe.Waits waits = probe.take();
                failed |= waits.failed() > 0;
                System.out.printf(
                        "%-13s %4.0f s, %3.0f s of the nodes' CPU; neighbour: longest %,.0f ms (before %,.0f), p99 %,.0f ms, %d failed; %s%n",
                        trial.name(),
                        seconds,
                        (cluster.cpuNanos() - cpu) / 1e9,
                        waits.longestMillis(),
                        before.longestMillis(),
                        waits.p99Millis(),
                        waits.failed(),
                        outcome);
            }
        }
    }
}
