package io.penstock.chaos;

import io.penstock.chaos.check.Violations;
import io.penstock.chaos.host.Folders;
import io.penstock.chaos.regions.RegionLoss;
import io.penstock.chaos.regions.TwoRegions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Whether a region goes on without the other, and loses nothing when that returns. */
@Command(
        name = "regions",
        mixinStandardHelpOptions = true,
        description = "Kills one of two regions under load. The other must go on publishing, consuming and creating, a"
                + " mirror is promoted, and nothing acknowledged may be lost. Needs root.")
final class RegionsCommand implements Callable<Integer> {
    @Mixin
    private Place place;

    @Option(names = "--nodes", defaultValue = "3", description = "Nodes of each region, 1 or 3. Default: 3.")
    private int nodes;

    @Option(
            names = "--seconds",
            defaultValue = "20",
            description = "Seconds that the region stays down after the promotion. Default: 20.")
    private int seconds;

    @Option(
            names = "--rate",
            defaultValue = "100",
            description = "Messages a second of each of the four publishers, at most. Default: 100.")
    private int rate;

    @Override
    public Integer call() throws Exception {
        if ((nodes != 1 && nodes != 3) || seconds < 1 || rate < 1) {
            System.err.println("--nodes must be 1 or 3, and --seconds and --rate at least 1");
            return 2;
        }
        Path folder = place.folder("regions");
        Violations violations = new Violations();
        try (TwoRegions regions = new TwoRegions(place.server(), place.jetStream(), folder, nodes)) {
            RegionLoss.run(regions, Duration.ofSeconds(seconds), rate, violations, System.out::println);
        } catch (IOException e) {
            violations.stuck(e.getMessage());
        }
        violations.list().forEach(System.out::println);
        violations.misses().forEach(System.out::println);
        if (!violations.passed()) {
            System.out.println("FAILED; the logs are in " + folder);
            return 1;
        }
        Folders.remove(folder);
        System.out.println("nothing acknowledged was lost");
        return 0;
    }
}
