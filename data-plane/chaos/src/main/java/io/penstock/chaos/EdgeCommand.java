package io.penstock.chaos;

import io.penstock.chaos.edge.EdgeRun;
import io.penstock.chaos.edge.Scenario;
import io.penstock.chaos.edge.Topology;
import io.penstock.chaos.host.Folders;
import io.penstock.testkit.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Whether copies over a leaf link survive its loss, and how soon they go on. */
@Command(
        name = "edge",
        mixinStandardHelpOptions = true,
        description =
                "Breaks a leaf link to a real nats-server under load. Every message must arrive once and in order, and where"
                        + " we hold the copy the backlog must start within 2 s of the link's return. Needs root.")
final class EdgeCommand implements Callable<Integer> {
    private static final Duration AIM = Duration.ofSeconds(2);
    private static final int MISSED = 3;

    @Mixin
    private Place place;

    @Option(names = "--reference", description = "The real nats-server. Default: that of ./penstock tools.")
    private Path reference;

    @Option(names = "--scenario", split = ",", description = "edge, hub, kill or restart. Default: all.")
    private List<Scenario> scenarios = List.of(Scenario.values());

    @Option(names = "--seconds", defaultValue = "60", description = "Seconds that the fault lasts. Default: 60.")
    private int seconds;

    @Option(names = "--rate", defaultValue = "200", description = "Messages a second each way, at most. Default: 200.")
    private int rate;

    @Override
    public Integer call() throws Exception {
        if (seconds < 1 || rate < 1) {
            System.err.println("--seconds and --rate must be at least 1");
            return 2;
        }
        Topology.Programs programs = new Topology.Programs(
                place.server(),
                place.jetStream(),
                reference == null ? Programs.reference() : reference.toAbsolutePath());
        boolean passed = true;
        boolean inTime = true;
        for (Scenario scenario : scenarios) {
            String name = scenario.name().toLowerCase(Locale.ROOT);
            Path folder = place.folder("edge-" + name);
            System.out.printf("%s: %s, for %d s%n", name, scenario.text(), seconds);
            EdgeRun.Result result;
            try {
                result = EdgeRun.run(scenario, programs, folder, Duration.ofSeconds(seconds), rate);
            } catch (IOException e) {
                System.out.println("  FAILED: " + e.getMessage() + "; the logs are in " + folder);
                passed = false;
                continue;
            }
            boolean met = report(result);
            if (met && result.violations().passed()) {
                Folders.remove(folder);
            } else {
                System.out.println("  the logs are in " + folder);
            }
            passed &= result.violations().passed();
            inTime &= met;
        }
        return !passed ? 1 : inTime ? 0 : MISSED;
    }

    /** Answers whether the aim was met. */
    private static boolean report(EdgeRun.Result result) {
        result.facts().forEach(fact -> System.out.println("  " + fact));
        boolean met = true;
        for (EdgeRun.Return copy : result.returns()) {
            boolean missed = copy.ours() && (copy.time() == null || copy.time().compareTo(AIM) > 0);
            System.out.printf(
                    "  %-12s held by %-11s backlog %6d, first message after %s%s%n",
                    copy.copy(),
                    copy.ours() ? "us" : "nats-server",
                    copy.backlog(),
                    copy.time() == null ? "none" : copy.time().toMillis() + " ms",
                    missed ? "  MISSED the aim of 2 s" : "");
            met &= !missed;
        }
        result.violations().list().forEach(line -> System.out.println("  " + line));
        result.violations().misses().forEach(line -> System.out.println("  " + line));
        System.out.println(result.violations().passed() ? "  every message once and in order" : "  FAILED");
        return met;
    }
}
