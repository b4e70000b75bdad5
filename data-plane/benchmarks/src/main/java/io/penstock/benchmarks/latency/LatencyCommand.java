package io.penstock.benchmarks.latency;

import io.penstock.benchmarks.comparison.Servers;
import io.penstock.benchmarks.comparison.Side;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Latency of a replicated stream, on fresh nodes and then at several rates. */
@Command(
        name = "latency",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = {
            "Three fresh nodes, one stream with three replicas, 1 KiB, open loop: from the intended send time to delivery.",
            "Each side has its defaults, so only ours syncs to disk before it acknowledges.",
            "Kafka is installed into the cache, unless --side leaves it out.",
            "The warm phases follow the cold one directly. Raise --cold if a JVM is still compiling by then."
        })
public final class LatencyCommand implements Callable<Integer> {
    private static final int MAX_RATE = 500_000;
    private static final int MAX_SECONDS = 3_600;

    private enum Broker {
        OURS("Penstock"),
        REFERENCE("nats-server"),
        KAFKA("Kafka");

        private final String label;

        Broker(String label) {
            this.label = label;
        }
    }

    @Spec
    private CommandSpec command;

    @Mixin
    private Servers servers;

    @Option(
            names = {"--side", "--sides"},
            split = ",",
            defaultValue = "ours,reference,kafka",
            description = "The brokers to measure.")
    private List<Broker> sides;

    @Option(names = "--cold", defaultValue = "30", description = "Seconds of the cold phase; 0 skips it.")
    private int coldSeconds;

    @Option(names = "--cold-rate", defaultValue = "5000", description = "Messages a second in the cold phase.")
    private int coldRate;

    @Option(names = "--warm", defaultValue = "8", description = "Seconds at each warm rate; 0 skips them.")
    private int warmSeconds;

    @Option(
            names = "--rates",
            split = ",",
            defaultValue = "1000,5000,10000",
            description = "Warm rates, in this order.")
    private List<Integer> rates;

    @Option(
            names = "--restart",
            defaultValue = "0",
            description = {
                "Seconds at the cold rate in which three more nodes are restarted in turn; try 30. Not for Kafka.",
                "If the restarts take longer, the load goes on. The percentiles are then those of the slowest"
                        + " messages, as many as these seconds hold."
            })
    private int restartSeconds;

    @Option(names = "--per-second", description = "Prints a line for each second after a phase.")
    private boolean perSecond;

    @Option(names = "--via-follower", description = "NATS clients connect to a follower instead of the leader.")
    private boolean viaFollower;

    @Option(
            names = "--no-acks",
            description = "Like an ordered consumer, the NATS consumer is not replicated and acknowledges nothing.")
    private boolean noAcks;

    @Option(names = "--fsync", description = "The reference syncs every write to disk too.")
    private boolean fsync;

    @Option(names = "--linger", defaultValue = "0", description = "Our jetstream.linger, in milliseconds.")
    private int ourLingerMillis;

    @Option(names = "--kafka", paramLabel = "DIR", description = "Kafka's jars, which must be on the class path too.")
    private Path kafka;

    @Option(
            names = "--kafka-linger",
            defaultValue = "5",
            description = "The producer's linger.ms; 5 is Kafka's default.")
    private int lingerMillis;

    @Option(
            names = "--chart",
            paramLabel = "FILE",
            description = "Writes an SVG of p50 and p99 against the warm rates.")
    private Path chart;

    private final Results results = new Results();

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Phase> phases = phases();
        if (chart != null
                && (warmSeconds == 0
                        || !Files.isDirectory(chart.toAbsolutePath().resolveSibling(".")))) {
            throw new ParameterException(command.commandLine(), "--chart needs warm phases and an existing folder");
        }
        if (sides.contains(Broker.KAFKA)) {
            if (kafka == null) {
                throw new ParameterException(command.commandLine(), "give --kafka DIR, or --side ours,reference");
            }
            warmClient(Broker.KAFKA, 5);
        }
        warmClient(Broker.REFERENCE, 2);
        List<Broker> order = new ArrayList<>(sides);
        for (int round = 0; round < servers.rounds(); round++) {
            for (Broker side : order) {
                measure(side, phases);
            }
            Collections.rotate(order, -1);
        }
        results.print();
        if (chart != null) {
            Files.writeString(chart, results.chart());
        }
        return results.faultless() ? 0 : 1;
    }

    private List<Phase> phases() {
        List<Phase> phases = new ArrayList<>(List.of(new Phase(Phase.Kind.COLD, coldRate, coldSeconds)));
        rates.forEach(rate -> phases.add(new Phase(Phase.Kind.WARM, rate, warmSeconds)));
        phases.add(new Phase(Phase.Kind.RESTART, coldRate, restartSeconds));
        phases.removeIf(phase -> phase.seconds() == 0);
        if (phases.isEmpty()
                || phases.stream()
                        .anyMatch(p ->
                                p.rate() < 1 || p.rate() > MAX_RATE || p.seconds() < 0 || p.seconds() > MAX_SECONDS)) {
            throw new ParameterException(
                    command.commandLine(),
                    "rates must be from 1 to " + MAX_RATE + "; --cold, --warm and --restart from 0 to " + MAX_SECONDS
                            + ", and not all 0");
        }
        return phases;
    }

    /** Lets the JIT compile the client against a single node that is then discarded. */
    private void warmClient(Broker side, int seconds) throws IOException, InterruptedException {
        OpenLoop loop = new OpenLoop();
        try (Target target = start(side, 1, loop)) {
            for (int i = 0; i < seconds; i++) {
                loop.run(target, new Phase(Phase.Kind.WARM, 20_000, 1));
            }
        }
    }

    private void measure(Broker side, List<Phase> phases) throws InterruptedException {
        List<Phase> steady = phases.stream()
                .filter(phase -> phase.kind() != Phase.Kind.RESTART)
                .toList();
        System.gc();
        try {
            if (!steady.isEmpty()) {
                OpenLoop loop = new OpenLoop();
                try (Target target = start(side, 3, loop)) {
                    for (Phase phase : steady) {
                        results.add(phase, side.label, loop.run(target, phase), perSecond);
                    }
                }
            }
            if (restartSeconds > 0 && side != Broker.KAFKA) {
                Phase phase = phases.getLast();
                results.add(
                        phase, side.label, RestartTarget.measure(executable(side), jetStream(side), phase), perSecond);
            }
        } catch (IOException e) {
            results.fail(side.label, e.toString());
        }
    }

    private Path executable(Broker side) {
        return servers.executable(side == Broker.OURS ? Side.OURS : Side.REFERENCE);
    }

    private String jetStream(Broker side) {
        if (side == Broker.OURS) {
            return ourLingerMillis == 0 ? "" : "linger: \"" + ourLingerMillis + "ms\"";
        }
        return fsync ? "sync_interval: always" : "";
    }

    private Target start(Broker side, int size, OpenLoop loop) throws IOException, InterruptedException {
        if (side == Broker.KAFKA) {
            return KafkaTarget.start(kafka, size, lingerMillis, loop);
        }
        return NatsTarget.start(
                executable(side),
                size,
                size > 1 ? jetStream(side) : "",
                new NatsTarget.Clients(viaFollower, !noAcks),
                loop);
    }
}
