package io.penstock.benchmarks.core;

import io.penstock.benchmarks.comparison.Report;
import io.penstock.benchmarks.comparison.Servers;
import io.penstock.benchmarks.comparison.Side;
import io.penstock.benchmarks.load.PubSubLoad;
import io.penstock.benchmarks.load.PubSubLoad.Scenario;
import io.penstock.benchmarks.process.ServerProcess;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Core publish and subscribe: one to one at three sizes, one to eight. */
@Command(
        name = "core",
        mixinStandardHelpOptions = true,
        description = "nats bench pub/sub 1:1 at 16 B, 128 B, 1 KiB and 1:8 at 128 B.")
public final class CoreCommand implements Callable<Integer> {
    private static final List<Scenario> SCENARIOS = List.of(
            new Scenario("core 1:1 16 B", 16, 1, 4_000_000),
            new Scenario("core 1:1 128 B", 128, 1, 3_000_000),
            new Scenario("core 1:1 1 KiB", 1024, 1, 1_000_000),
            new Scenario("core 1:8 128 B", 128, 8, 500_000));

    /** Long enough for the compilers to settle: a broker runs for weeks. */
    private static final int WARM_UP_RUNS = 2;

    @Mixin
    private Servers servers;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Report report = new Report();
        try (ServerProcess ours = ServerProcess.start(servers.executable(Side.OURS), "");
                ServerProcess reference = ServerProcess.start(servers.executable(Side.REFERENCE), "")) {
            for (Scenario scenario : SCENARIOS) {
                for (int i = 0; i < WARM_UP_RUNS; i++) {
                    PubSubLoad.run(servers.cli(), ours, "", scenario);
                }
                PubSubLoad.run(servers.cli(), reference, "", scenario);
                for (int round = 0; round < servers.rounds(); round++) {
                    report.add(scenario.name(), Side.OURS, PubSubLoad.run(servers.cli(), ours, "", scenario));
                    report.add(scenario.name(), Side.REFERENCE, PubSubLoad.run(servers.cli(), reference, "", scenario));
                }
            }
            report.print();
            System.out.printf(
                    "%nresident memory: ours %d MiB, reference %d MiB%n", ours.residentMib(), reference.residentMib());
        }
        return 0;
    }
}
