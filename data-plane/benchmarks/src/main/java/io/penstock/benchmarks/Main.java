package io.penstock.benchmarks;

import io.penstock.benchmarks.archive.ArchiveCommand;
import io.penstock.benchmarks.catchup.CatchUpCommand;
import io.penstock.benchmarks.cluster.ClusterCommand;
import io.penstock.benchmarks.core.CoreCommand;
import io.penstock.benchmarks.distance.DistanceCommand;
import io.penstock.benchmarks.edge.EdgeCommand;
import io.penstock.benchmarks.fleet.FleetCommand;
import io.penstock.benchmarks.jobs.JobsCommand;
import io.penstock.benchmarks.js.JetStreamCommand;
import io.penstock.benchmarks.largestream.LargeStreamCommand;
import io.penstock.benchmarks.latency.LatencyCommand;
import io.penstock.benchmarks.memory.MemoryCommand;
import io.penstock.benchmarks.mqtt.MqttCommand;
import io.penstock.benchmarks.neighbours.NeighboursCommand;
import io.penstock.benchmarks.reading.ReadingCommand;
import io.penstock.benchmarks.recovery.RecoveryCommand;
import io.penstock.benchmarks.scale.ScaleCommand;
import io.penstock.benchmarks.schemas.SchemasCommand;
import io.penstock.benchmarks.shapes.ShapesCommand;
import io.penstock.benchmarks.sizes.SizesCommand;
import io.penstock.benchmarks.start.StartCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Measurements of whole processes, ours and the reference server interleaved in one run. */
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        subcommands = {
            CoreCommand.class,
            JetStreamCommand.class,
            LargeStreamCommand.class,
            ArchiveCommand.class,
            ClusterCommand.class,
            DistanceCommand.class,
            CatchUpCommand.class,
            EdgeCommand.class,
            MqttCommand.class,
            LatencyCommand.class,
            ShapesCommand.class,
            ReadingCommand.class,
            SizesCommand.class,
            NeighboursCommand.class,
            FleetCommand.class,
            SchemasCommand.class,
            JobsCommand.class,
            MemoryCommand.class,
            ScaleCommand.class,
            StartCommand.class,
            RecoveryCommand.class
        },
        description = "Measures this broker against a real nats-server.")
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        System.exit(new CommandLine(new Main())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }
}
