package io.penstock.benchmarks.distance;

import io.penstock.benchmarks.client.Api;
import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.comparison.Report;
import io.penstock.benchmarks.comparison.Report.Round;
import io.penstock.benchmarks.comparison.Selection;
import io.penstock.benchmarks.comparison.Servers;
import io.penstock.benchmarks.comparison.Side;
import io.penstock.benchmarks.load.NatsBench;
import io.penstock.benchmarks.process.Cluster;
import io.penstock.benchmarks.process.Node;
import io.penstock.benchmarks.process.Zones;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Replicated streams and mirrors with the distances that tenants have. */
@Command(
        name = "distance",
        mixinStandardHelpOptions = true,
        description = {
            "Three replicas in zones 2 ms apart, both sides with fsync, one round on new nodes and then on warm ones:",
            "one, follower, eight: 1 KiB one at a time; through a follower; from eight publishers.",
            "pipelined: 1 KiB in batches of 500. large: 64 KiB of random bytes in batches of 100.",
            "large-zeros: the same with the payload of nats bench. nats-server compresses that in its Raft log.",
            "Over a leaf link of 70 ms, without fsync:",
            "mirror, mirrors: one mirror catches up on messages of 1 KiB; eight at once.",
            "A relay adds the distance, so TCP's own window is not measured."
        })
public final class DistanceCommand implements Callable<Integer> {
    private static final String STREAM = "benchstream";
    private static final int KIB = 1 << 10;

    private record Shape(String name, String mode, int bytes, int messages) {}

    private static final Shape FOLLOWER = new Shape("follower", "sync", KIB, 300);
    private static final Shape ZEROS = new Shape("large-zeros", "async --batch 100", 64 * KIB, 1_000);
    private static final List<Shape> SHAPES = List.of(
            new Shape("one", "sync", KIB, 400),
            FOLLOWER,
            new Shape("eight", "sync --clients 8", KIB, 2_000),
            new Shape("pipelined", "async --batch 500", KIB, 30_000),
            new Shape("large", "async --batch 100", 64 * KIB, 1_000),
            ZEROS);

    @Mixin
    private Servers servers;

    @Mixin
    private Selection selection;

    @Option(
            names = "--warm-ups",
            defaultValue = "3",
            description = "Unmeasured rounds of the replicas before the warm ones. Default: 3.")
    private int warmUps;

    @Option(names = "--release", description = "The reference is a release of Penstock.")
    private boolean release;

    private final Report report = new Report();

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<String> cases = selection.of(
                Stream.concat(SHAPES.stream().map(Shape::name), Stream.of("mirror", "mirrors"))
                        .toList(),
                name -> name);
        List<Shape> shapes =
                SHAPES.stream().filter(shape -> cases.contains(shape.name())).toList();
        if (!shapes.isEmpty()) {
            replicas(shapes);
        }
        if (cases.contains("mirror")) {
            mirrors("mirror", 1, 200_000);
        }
        if (cases.contains("mirrors")) {
            mirrors("mirrors", 8, 40_000);
        }
        report.print();
        return 0;
    }

    private void replicas(List<Shape> shapes) throws IOException, InterruptedException {
        try (Zones ours = new Zones(servers.executable(Side.OURS), true);
                Zones theirs = new Zones(servers.executable(Side.REFERENCE), release)) {
            for (int round = 0; round <= warmUps + servers.rounds(); round++) {
                for (Shape shape : shapes) {
                    for (Side side : order(round)) {
                        Round result = publish(side == Side.OURS ? ours : theirs, shape);
                        if (round == 0 || round > warmUps) {
                            report.add((round == 0 ? "new: " : "warm: ") + shape.name(), side, result);
                        }
                    }
                }
            }
        }
    }

    /** What a run leaves to write back slows the next one, so the sides take turns at going first. */
    private static List<Side> order(int round) {
        return round % 2 == 0 ? List.of(Side.values()) : List.of(Side.values()).reversed();
    }

    private Round publish(Zones zones, Shape shape) throws IOException, InterruptedException {
        Cluster cluster = zones.cluster();
        Node node = cluster.nodes().get((leaderOfEmptyStream(cluster) + (shape.equals(FOLLOWER) ? 1 : 0)) % 3);
        byte[] payload = new byte[shape.bytes()];
        if (!shape.equals(ZEROS)) {
            new Random(1).nextBytes(payload);
        }
        Path file = Files.write(node.log().resolveSibling("payload"), payload);
        int messages = selection.scaled(shape.messages());
        long cpu = cluster.cpuNanos();
        long carried = zones.carried();
        String command = "js pub %s bench.js --payload %s --msgs %d".formatted(shape.mode(), file, messages);
        NatsBench.Figures figures =
                NatsBench.start(servers.cli(), node.url(), command).await();
        if (!shape.equals(ZEROS) && zones.carried() - carried < (long) messages * shape.bytes()) {
            throw new IOException("the nodes have found a way round the relays");
        }
        return new Round(figures.rate(), (double) (cluster.cpuNanos() - cpu) / messages, figures.p50Micros());
    }

    private static int leaderOfEmptyStream(Cluster cluster) throws IOException, InterruptedException {
        try (ApiConnection connection =
                ApiConnection.open(cluster.nodes().getFirst().port())) {
            Api api = new Api(connection);
            String leader = api.create(Api.stream(STREAM, "bench.js"));
            api.require("STREAM.PURGE." + STREAM, "");
            return cluster.nodes().indexOf(cluster.node(leader));
        }
    }

    private void mirrors(String name, int mirrors, int fullMessages) throws IOException, InterruptedException {
        int messages = selection.scaled(fullMessages);
        try (DistantMirrors ours = new DistantMirrors(servers.executable(Side.OURS), messages);
                DistantMirrors theirs = new DistantMirrors(servers.executable(Side.REFERENCE), messages)) {
            for (int round = 0; round <= servers.rounds(); round++) {
                String label = (round == 0 ? "new: " : "warm: ") + name;
                for (Side side : order(round)) {
                    report.add(label, side, (side == Side.OURS ? ours : theirs).catchUp(mirrors));
                }
            }
        }
    }
}
