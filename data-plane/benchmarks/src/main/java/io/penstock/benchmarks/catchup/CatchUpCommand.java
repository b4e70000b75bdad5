package io.penstock.benchmarks.catchup;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.benchmarks.client.Api;
import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.client.SteadyWriter;
import io.penstock.benchmarks.comparison.Servers;
import io.penstock.benchmarks.comparison.Side;
import io.penstock.benchmarks.load.PipelinedLoad;
import io.penstock.benchmarks.process.Cluster;
import io.penstock.benchmarks.process.Node;
import io.penstock.benchmarks.process.Period;
import io.penstock.benchmarks.process.Proc;
import io.penstock.benchmarks.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How long a follower needs to become current under writes, and how much it writes for that. */
@Command(
        name = "catch-up",
        mixinStandardHelpOptions = true,
        description = "Stops a follower of a large stream that is written at 10 MB/s, and measures how long it"
                + " takes to catch up.")
public final class CatchUpCommand implements Callable<Integer> {
    private static final long MAX_WAIT_SECONDS = 300;
    private static final int GROUP_STREAMS = 1_000;

    private enum Case {
        /** A restart with a tenth of the stream. */
        TENTH,
        RESTART,
        /** The follower returns with an empty disk. */
        EMPTY,
        /** The follower returns without one of its segments. Ours only. */
        REPAIR,
        /** A restart with 1,000 streams in the group, which get a tenth of the writes. */
        STREAMS
    }

    @Mixin
    private Servers servers;

    @Option(names = "--mib", defaultValue = "6144", description = "Stream size in MiB. Default: 6144.")
    private long mib;

    @Option(names = "--size", defaultValue = "4096", description = "Message size in bytes. Default: 4096.")
    private int size;

    @Option(names = "--away", defaultValue = "45", description = "Seconds that the follower is stopped. Default: 45.")
    private int awaySeconds;

    @Option(
            names = "--only",
            split = ",",
            defaultValue = "tenth,restart,empty,repair,streams",
            description = "The cases to run. Default: ${DEFAULT-VALUE}.")
    private List<Case> cases;

    @Option(
            names = "--sides",
            split = ",",
            defaultValue = "ours,reference",
            description = "The servers to measure. Default: ${DEFAULT-VALUE}.")
    private List<Side> sides;

    @Option(
            names = "--jetstream",
            defaultValue = "",
            description = "Settings of our nodes, such as 'log_retention: 0'.")
    private String settings;

    @Override
    public Integer call() throws IOException, InterruptedException {
        for (Side side : sides) {
            try (Cluster cluster = Cluster.start(servers.executable(side), side == Side.OURS ? settings : "")) {
                try (ApiConnection connection =
                        ApiConnection.open(cluster.nodes().getFirst().port())) {
                    new Api(connection).create(Api.stream("BIG", "big").put("max_bytes", mib << 20));
                }
                for (Case each : EnumSet.copyOf(cases)) {
                    if (side == Side.OURS || each != Case.REPAIR) {
                        System.out.printf("%-9s %-7s %s%n", Servers.plain(side), each, measure(side, cluster, each));
                    }
                }
            }
        }
        return 0;
    }

    private String measure(Side side, Cluster cluster, Case kind) throws IOException, InterruptedException {
        Node first = cluster.nodes().getFirst();
        long missing = (mib << 20) / (kind == Case.TENTH ? 10 : 1)
                - info(first).at("/state/bytes").asLong();
        if (missing > size) {
            PipelinedLoad.run(List.of(leader(cluster)), List.of("big"), 1_000, (int) (missing / size), size);
        }
        List<String> others = kind == Case.STREAMS ? fillGroup(side, first) : List.of("big");
        Node leader = leader(cluster);
        Node follower = leader == first ? cluster.nodes().getLast() : first;
        awaitCurrent(side, leader, follower);
        long held = info(leader).at("/state/bytes").asLong();
        try (SteadyWriter writer = new SteadyWriter(
                ApiConnection.open(leader.port()),
                n -> n % 10 == 0 ? others.get((int) (n / 10 % others.size())) : "big",
                size)) {
            Period.elapse(Duration.ofSeconds(3));
            follower.stop(false);
            long before = writer.stored();
            switch (kind) {
                case EMPTY -> ServerProcess.deleteAll(follower.store());
                case REPAIR -> deleteASegment(follower);
                default -> Period.elapse(Duration.ofSeconds(awaySeconds));
            }
            long begin = System.nanoTime();
            follower.start();
            awaitCurrent(side, leader, follower);
            while (kind == Case.REPAIR && !Files.readString(follower.log()).contains("is repaired;")) {
                pause(begin, follower);
            }
            double seconds = (System.nanoTime() - begin) / 1e9;
            long owed = (writer.stored() - before) * size + (kind == Case.EMPTY ? held : 0);
            // Not write_bytes, which counts a whole large folio for each small write into it.
            long written = Proc.writtenChars(follower.pid());
            writer.finish();
            return "%,d MiB held: current after %.1f s; wrote %,d MiB for %,d MiB (%.1f times); %s"
                    .formatted(held >> 20, seconds, written >> 20, owed >> 20, (double) written / owed, writer);
        }
    }

    /** Returns the subjects of the new streams in the large stream's group. nats-server has a group for each stream. */
    private static List<String> fillGroup(Side side, Node node) throws IOException, InterruptedException {
        JsonNode group = info(node).at("/cluster/raft_group");
        List<String> subjects = new ArrayList<>();
        try (ApiConnection connection = ApiConnection.open(node.port())) {
            for (int i = 0; subjects.size() < GROUP_STREAMS - 1; i++) {
                JsonNode made = new Api(connection).ask("STREAM.CREATE.S" + i, Api.bytes(Api.stream("S" + i, "s" + i)));
                if (made.has("error")) {
                    throw new IOException("stream " + i + " could not be made: " + made.get("error"));
                }
                if (side == Side.REFERENCE || made.at("/cluster/raft_group").equals(group)) {
                    subjects.add("s" + i);
                }
            }
        }
        return subjects;
    }

    private static void deleteASegment(Node node) throws IOException {
        try (Stream<Path> files = Files.walk(node.store())) {
            List<Path> segments = files.filter(file -> file.toString().matches(".*/BIG[^/]*/\\w+[.]seg"))
                    .sorted()
                    .toList();
            Files.delete(segments.get(segments.size() / 2));
        }
    }

    /** Waits until the follower reports that it is ready and the leader shows it as current. */
    private static void awaitCurrent(Side side, Node leader, Node follower) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        while (!follower.healthy(side == Side.OURS ? "?joined=1" : "")
                || !Api.isCurrent(info(leader).path("cluster"), follower.name())) {
            pause(begin, follower);
        }
    }

    private static void pause(long begin, Node follower) throws IOException, InterruptedException {
        if (System.nanoTime() - begin > TimeUnit.SECONDS.toNanos(MAX_WAIT_SECONDS)) {
            throw new IOException(
                    follower.name() + " is still behind after " + MAX_WAIT_SECONDS + " s:\n" + follower.tail());
        }
        Period.elapse(Duration.ofMillis(100));
    }

    private static Node leader(Cluster cluster) throws IOException, InterruptedException {
        return cluster.node(
                info(cluster.nodes().getFirst()).at("/cluster/leader").asText());
    }

    private static JsonNode info(Node node) throws IOException, InterruptedException {
        try (ApiConnection connection = ApiConnection.open(node.port())) {
            return new Api(connection).ask("STREAM.INFO.BIG", new byte[0]);
        }
    }
}
