package io.penstock.benchmarks.reading;

import io.penstock.benchmarks.comparison.Report;
import io.penstock.benchmarks.comparison.Report.Round;
import io.penstock.benchmarks.comparison.Selection;
import io.penstock.benchmarks.comparison.Servers;
import io.penstock.benchmarks.comparison.Side;
import io.penstock.benchmarks.process.Cluster;
import io.penstock.benchmarks.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Replays, watches and objects on three nodes. */
@Command(
        name = "reading",
        mixinStandardHelpOptions = true,
        description = {
            "Three nodes and three replicas, with each broker's defaults. The client is at the leader.",
            "replay: an ordered consumer reads 100,000 messages of 1 KiB. cold-replay: they are not in the page cache.",
            "consume: the same with acks. fetch-one: one message at a time, with a confirmed ack.",
            "kv-put, kv-get: one at a time. list-keys: a bucket of 100,000 keys.",
            "watch: creates and deletes the consumer of a watch.",
            "put-object, get-object, get-object-follower: 64 MiB of random bytes; a message is a chunk of 128 KiB.",
            "pubsub: 128 B between two nodes. put-object-fsync: both sides with fsync."
        })
public final class ReadingCommand implements Callable<Integer> {
    private interface Load {
        Round run(ReadingLoads on) throws IOException, InterruptedException;
    }

    private record Shape(String name, Load load) {}

    private static final Shape SYNCED_PUT = new Shape("put-object-fsync", ReadingLoads::putObject);
    private static final List<Shape> SHAPES = List.of(
            new Shape("replay", ReadingLoads::replay),
            new Shape("cold-replay", ReadingLoads::coldReplay),
            new Shape("consume", ReadingLoads::consume),
            new Shape("fetch-one", ReadingLoads::fetchOne),
            new Shape("kv-put", ReadingLoads::putKeys),
            new Shape("kv-get", ReadingLoads::getKeys),
            new Shape("list-keys", ReadingLoads::listKeys),
            new Shape("watch", ReadingLoads::watch),
            new Shape("put-object", ReadingLoads::putObject),
            new Shape("get-object", on -> on.getObject(true)),
            new Shape("get-object-follower", on -> on.getObject(false)),
            new Shape("pubsub", ReadingLoads::pubSub),
            SYNCED_PUT);

    @Mixin
    private Servers servers;

    @Mixin
    private Selection selection;

    @Option(names = "--warm-ups", defaultValue = "2", description = "Unmeasured warm-up runs. Default: 2.")
    private int warmUps;

    private final Report report = new Report();

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Shape> shapes = selection.of(SHAPES, Shape::name);
        Path folder = Files.createTempDirectory("penstock-bench-");
        try {
            measure(shapes.stream().filter(shape -> !shape.equals(SYNCED_PUT)).toList(), "", folder);
            measure(shapes.stream().filter(SYNCED_PUT::equals).toList(), "sync_interval: always", folder);
        } finally {
            ServerProcess.deleteAll(folder);
        }
        report.print();
        return 0;
    }

    private void measure(List<Shape> shapes, String jetStream, Path folder) throws IOException, InterruptedException {
        if (shapes.isEmpty()) {
            return;
        }
        try (Cluster ourNodes = Cluster.start(servers.executable(Side.OURS), jetStream);
                Cluster referenceNodes = Cluster.start(servers.executable(Side.REFERENCE), jetStream)) {
            ReadingLoads ours = new ReadingLoads(ourNodes, servers.cli(), selection, folder);
            ReadingLoads reference = new ReadingLoads(referenceNodes, servers.cli(), selection, folder);
            for (Shape shape : shapes) {
                for (int round = -warmUps; round < servers.rounds(); round++) {
                    for (Side side : Side.values()) {
                        Round result = shape.load().run(side == Side.OURS ? ours : reference);
                        if (round >= 0) {
                            report.add(shape.name(), side, result);
                        }
                    }
                }
            }
        }
    }
}
