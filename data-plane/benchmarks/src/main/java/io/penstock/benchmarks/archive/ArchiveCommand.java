package io.penstock.benchmarks.archive;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.benchmarks.accounts.AckProbe;
import io.penstock.benchmarks.accounts.Tenant;
import io.penstock.benchmarks.client.Api;
import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.client.Latencies;
import io.penstock.benchmarks.client.NumberedStream;
import io.penstock.benchmarks.client.Spread;
import io.penstock.benchmarks.client.SteadyWriter;
import io.penstock.benchmarks.comparison.Servers;
import io.penstock.benchmarks.comparison.Side;
import io.penstock.benchmarks.process.Cluster;
import io.penstock.benchmarks.process.Footprint;
import io.penstock.benchmarks.process.Node;
import io.penstock.benchmarks.process.Peaks;
import io.penstock.benchmarks.process.Period;
import io.penstock.benchmarks.process.Proc;
import io.penstock.benchmarks.process.ServerProcess;
import io.penstock.testkit.s3.TestingS3;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Passes a stream through three nodes that are too small for it, and compares it with a local stream. */
@Command(
        name = "archive",
        mixinStandardHelpOptions = true,
        description = {
            "An archived stream of 1 KiB messages on three nodes with 1 GiB of memory and max_file 2 GiB:"
                    + " rates beside a local stream, seeks, a neighbour's latency, restarts and a replaced node. Our"
                    + " server only.",
            "A fake S3 server adds 30 ms to each request. It shares the nodes' cores and disk, so its"
                    + " processor time is printed too.",
            "Needs the stream's size (--mib) and 7 GiB in the temporary folder. With --rounds 2, 20 GiB"
                    + " take 20 minutes on two cores."
        })
public final class ArchiveCommand implements Callable<Integer> {
    private static final String STREAM = "S";
    private static final long DISK_MIB = 2048;
    private static final long MEMORY_MIB = 1024;
    private static final long MIN_MIB = 100;
    private static final long TEN_TIB_IN_MIB = 10L << 20;
    private static final int SEEKS = 40;
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final Duration PAST_A_CHECKPOINT = Duration.ofSeconds(12);

    /** @param cpuMicros of all nodes, for each message */
    private record Pass(double rate, double cpuMicros, double neighbourMillis) {}

    /** A follower's cost at one size of the stream. */
    private record Restart(long mib, double seconds, double heapMib, double indexMib) {}

    @Mixin
    private Servers servers;

    @Option(names = "--mib", defaultValue = "20480", description = "Stream size in MiB. Default: 20480.")
    private long mib;

    @Option(
            names = "--delay",
            defaultValue = "30",
            description = "Milliseconds added to each request to the store. Default: 30.")
    private long delayMillis;

    @Option(names = "--jetstream", defaultValue = "", description = "Further settings of the jetstream block.")
    private String settings;

    private final List<Pass> localPublishing = new ArrayList<>();
    private final List<Pass> localReplay = new ArrayList<>();
    private Cluster cluster;
    private AckProbe neighbour;
    private double quietMillis;
    private double localSteadyMillis;

    @Override
    public Integer call() throws Exception {
        if (mib < MIN_MIB || delayMillis < 0 || servers.rounds() < 1) {
            System.err.println("--mib must be at least " + MIN_MIB + ", --delay at least 0 and --rounds at least 1");
            return 2;
        }
        Path folder = Files.createTempDirectory("penstock-bucket-");
        try (TestingS3 store = new TestingS3("127.0.0.1", folder);
                Cluster nodes = start(store);
                AckProbe probe = AckProbe.start(nodes.nodes().getFirst(), 3)) {
            Runtime.getRuntime().addShutdownHook(new Thread(store::close));
            cluster = nodes;
            neighbour = probe;
            store.delay(Duration.ofMillis(delayMillis));
            measureLocal();
            try (Peaks peaks = new Peaks(nodes.nodes())) {
                try {
                    measureArchived(store);
                } finally {
                    atMost(
                            "largest store of a node, with journal and uploads, MiB",
                            (double) peaks.diskMib(),
                            DISK_MIB);
                    atMost("largest resident memory of a node, MiB", (double) peaks.residentMib(), MEMORY_MIB);
                }
            }
            ask("STREAM.DELETE." + STREAM, "");
            await("the deletion of all objects", () -> store.names().isEmpty());
            System.out.println("no object is left after the stream's deletion");
        }
        return 0;
    }

    private Cluster start(TestingS3 store) throws IOException, InterruptedException {
        String block = "max_file: " + (DISK_MIB << 20) + "\n" + store.configuration() + "\n" + settings;
        return Cluster.start(
                servers.executable(Side.OURS),
                3,
                new Node.Settings(block, Tenant.accounts(""), Map.of("PENSTOCK_MEMORY", MEMORY_MIB + "MiB")));
    }

    /** The first round only warms the nodes up. */
    private void measureLocal() throws Exception {
        long size = Math.min(mib, DISK_MIB / 2);
        for (int round = 0; round <= servers.rounds(); round++) {
            NumberedStream stream = create(Api.stream(STREAM, STREAM));
            localPublishing.add(pass("local publishing", size, () -> stream.fill(leader().port(), size)));
            localReplay.add(pass("local replay", size, () -> stream.replay(leader().port())));
            if (round == servers.rounds()) {
                localSteadyMillis = neighbourBesideSteadyWriter();
            }
            ask("STREAM.DELETE." + STREAM, "");
        }
        localPublishing.removeFirst();
        localReplay.removeFirst();
        Period.elapse(PAST_A_CHECKPOINT);
        neighbour.take();
        Period.elapse(Duration.ofSeconds(5));
        quietMillis = neighbourMillis();
        System.out.printf("the neighbour's quiet p99 is %.1f ms%n", quietMillis);
    }

    private void measureArchived(TestingS3 store) throws Exception {
        ObjectNode config = Api.stream(STREAM, STREAM);
        config.putObject("metadata").put("penstock.local_bytes", Math.min(256, mib / 8) + "MiB");
        NumberedStream stream = create(config);
        long tenth = mib / 10;
        pass("archived publishing", tenth, () -> stream.fill(leader().port(), tenth));
        Restart small = restart(tenth);
        Pass publishing = pass("archived publishing", mib - tenth, () -> stream.fill(leader().port(), mib));
        Period.elapse(PAST_A_CHECKPOINT);
        System.out.printf(
                "%.1f %% of the stream is archived, in %,d objects%n",
                100 * archivedShare(), store.names().size());
        neighbour.take();
        Latencies seeks = seek(stream);
        double besideSeeks = neighbourMillis();
        System.out.printf("seeks by time take %.0f ms in the median and at most %.0f%n", seeks.at(0.5), seeks.at(1));
        Pass replay = pass("archived replay", mib, () -> stream.replay(leader().port()));
        System.out.println("published and replayed messages have the digest " + stream.digest());
        double steadyMillis = neighbourBesideSteadyWriter();
        Restart large = restart(mib);
        double copiedMib = replace(stream);
        System.out.printf(
                "at 10 TiB, by a line through both sizes that magnifies their noise %,d times:"
                        + " start %,.0f s, heap %,.0f MiB, indexes %,.0f GiB%n%n",
                TEN_TIB_IN_MIB / (mib - tenth),
                atTenTib(small, large, Restart::seconds),
                atTenTib(small, large, Restart::heapMib),
                atTenTib(small, large, Restart::indexMib) / 1024);
        compare("publishing", publishing, localPublishing, 0.9);
        compare("replay", replay, localReplay, 0.7);
        atMost("slowest of %d seeks by time (median %.0f), ms".formatted(SEEKS, seeks.at(0.5)), seeks.at(1), 300);
        compareNeighbour("10 MB/s", steadyMillis, localSteadyMillis);
        atMost("neighbour's p99 beside seeks / quiet", besideSeeks / quietMillis, 2);
        atMost("written by the replaced node / stream", copiedMib / mib, 0.1);
    }

    private Pass pass(String title, long sizeMib, Callable<Double> load) throws Exception {
        neighbour.take();
        long cpu = cluster.cpuNanos();
        long ownCpu = Proc.cpuNanos(ProcessHandle.current().pid());
        double rate = load.call();
        ownCpu = Proc.cpuNanos(ProcessHandle.current().pid()) - ownCpu;
        double messages = (double) (sizeMib << 20) / NumberedStream.MESSAGE_BYTES;
        Pass pass = new Pass(rate, (cluster.cpuNanos() - cpu) / 1e3 / messages, neighbourMillis());
        System.out.printf(
                "%-20s %,7d MiB %,9.0f msg/s %5.1f us CPU/msg (client and store: %.1f), neighbour's p99 %.1f ms%n",
                title, sizeMib, rate, pass.cpuMicros(), ownCpu / 1e3 / messages, pass.neighbourMillis());
        return pass;
    }

    /** The other loads saturate a small machine, which delays the neighbour with or without an archive. */
    private double neighbourBesideSteadyWriter() throws Exception {
        ApiConnection connection = ApiConnection.open(leader().port(), Tenant.LOUD);
        try (SteadyWriter writer = new SteadyWriter(connection, _ -> STREAM, NumberedStream.MESSAGE_BYTES)) {
            neighbour.take();
            Period.elapse(Duration.ofSeconds(Math.clamp(mib / 200, 1, 30)));
            double millis = neighbourMillis();
            writer.finish();
            System.out.printf("at 10 MB/s the neighbour's p99 is %.1f ms; %s%n", millis, writer);
            return millis;
        }
    }

    private double neighbourMillis() throws IOException {
        AckProbe.Waits waits = neighbour.take();
        if (waits.failed() > 0) {
            System.out.printf("%,d of the neighbour's %,d publishes FAILED%n", waits.failed(), waits.count());
        }
        return waits.p99Millis();
    }

    private Latencies seek(NumberedStream stream) throws Exception {
        double share = archivedShare();
        if (share == 0) {
            throw new IOException("nothing was archived:\n" + leader().tail());
        }
        int port = leader().port();
        Latencies seeks = new Latencies();
        while (seeks.count() < SEEKS) {
            seeks.add(stream.seek(port, share));
        }
        return seeks;
    }

    private Restart restart(long sizeMib) throws Exception {
        neighbour.suspend();
        Period.elapse(PAST_A_CHECKPOINT);
        JsonNode state = info().path("state");
        long tail = state.path("bytes").asLong() - state.path("archived_bytes").asLong();
        double indexMib = (state.path("local_bytes").asDouble() - tail) / (1 << 20);
        double leaderHeapMib = Footprint.heapKib(leader()) / 1024.0;
        Node node = follower();
        node.stop(false);
        double seconds = startUntilCurrent(node);
        long readMib = Proc.readChars(node.pid()) >> 20;
        double heapMib = Footprint.heapKib(node) / 1024.0;
        System.out.printf(
                "at %,d MiB: %,.1f MiB of indexes, the leader's heap %.1f MiB; a restarted follower is current after %.1f s,"
                        + " has read %,d MiB and has a heap of %.1f MiB%n",
                sizeMib, indexMib, leaderHeapMib, seconds, readMib, heapMib);
        return new Restart(sizeMib, seconds, heapMib, indexMib);
    }

    /** Returns the MiB that a node with an empty disk writes to become current. It must then serve old messages. */
    private double replace(NumberedStream stream) throws Exception {
        Node node = follower();
        node.stop(true);
        ServerProcess.deleteAll(node.store());
        double seconds = startUntilCurrent(node);
        double writtenMib = Proc.writtenChars(node.pid()) / (double) (1 << 20);
        System.out.printf("a replaced node is current after %.1f s and has written %,.0f MiB%n", seconds, writtenMib);
        await("the replaced node's election", () -> {
            if (leader() != node) {
                ask("STREAM.LEADER.STEPDOWN." + STREAM, "{\"placement\":{\"preferred\":\"" + node.name() + "\"}}");
            }
            return leader() == node;
        });
        seek(stream);
        return writtenMib;
    }

    private double startUntilCurrent(Node node) throws Exception {
        long begin = System.nanoTime();
        node.start();
        await(
                "the return of " + node.name(),
                () -> node.healthy("?joined=1") && Api.isCurrent(info().path("cluster"), node.name()));
        return (System.nanoTime() - begin) / 1e9;
    }

    /** A falling figure is noise and counts as constant. */
    private static double atTenTib(Restart small, Restart large, ToDoubleFunction<Restart> figure) {
        double growth = Math.max(0, figure.applyAsDouble(large) - figure.applyAsDouble(small));
        return figure.applyAsDouble(large) + growth / (large.mib() - small.mib()) * (TEN_TIB_IN_MIB - large.mib());
    }

    private void compare(String title, Pass archived, List<Pass> local, double aim) {
        // The nodes still compile during early rounds, so a median would flatter the archive.
        double ratio =
                archived.rate() / local.stream().mapToDouble(Pass::rate).max().orElseThrow();
        verdict(title + ", archived / fastest local", ratio, "at least " + aim, ratio >= aim);
        compareNeighbour(
                title,
                archived.neighbourMillis(),
                Spread.of(local, Pass::neighbourMillis).median());
    }

    private void compareNeighbour(String title, double archivedMillis, double localMillis) {
        atMost(
                "neighbour's p99 beside %s / quiet (local: %.2f)".formatted(title, localMillis / quietMillis),
                archivedMillis / quietMillis,
                2);
    }

    private static void atMost(String title, double figure, double aim) {
        verdict(title, figure, "at most " + aim, figure <= aim);
    }

    private static void verdict(String title, double figure, String aim, boolean met) {
        System.out.printf("%-60s %,9.2f  %-15s %s%n", title, figure, aim, met ? "met" : "MISSED");
    }

    private NumberedStream create(ObjectNode config) throws IOException, InterruptedException {
        ask("STREAM.CREATE." + STREAM, config.toString());
        return new NumberedStream(STREAM, Tenant.LOUD);
    }

    private double archivedShare() throws IOException, InterruptedException {
        JsonNode state = info().path("state");
        return state.path("archived_bytes").asDouble() / state.path("bytes").asDouble();
    }

    private Node leader() throws IOException, InterruptedException {
        return cluster.node(info().at("/cluster/leader").asText());
    }

    /** Never the first node, to which the neighbour is connected. */
    private Node follower() throws IOException, InterruptedException {
        return cluster.nodes().get(leader() == cluster.nodes().get(1) ? 2 : 1);
    }

    private JsonNode info() throws IOException, InterruptedException {
        return ask("STREAM.INFO." + STREAM, "");
    }

    private JsonNode ask(String subject, String body) throws IOException, InterruptedException {
        try (Tenant tenant = new Tenant(cluster.nodes().getFirst(), Tenant.LOUD, 3)) {
            return tenant.ask(subject, body);
        }
    }

    /** Polls a condition, whose requests may fail during an election. */
    private static void await(String what, Callable<Boolean> condition) throws Exception {
        IOException last = null;
        for (long begin = System.nanoTime(); System.nanoTime() - begin < PATIENCE.toNanos(); ) {
            try {
                if (condition.call()) {
                    return;
                }
            } catch (IOException e) {
                last = e;
            }
            Period.elapse(Duration.ofMillis(100));
        }
        throw new IOException(what + " takes more than " + PATIENCE.toMinutes() + " minutes", last);
    }
}
