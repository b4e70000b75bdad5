package io.penstock.benchmarks.memory;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.benchmarks.accounts.AckProbe;
import io.penstock.benchmarks.accounts.Tenant;
import io.penstock.benchmarks.client.Latencies;
import io.penstock.benchmarks.client.RequestLoad;
import io.penstock.benchmarks.comparison.Selection;
import io.penstock.benchmarks.comparison.Servers;
import io.penstock.benchmarks.comparison.Side;
import io.penstock.benchmarks.process.Cluster;
import io.penstock.benchmarks.process.Footprint;
import io.penstock.benchmarks.process.Node;
import io.penstock.benchmarks.process.Period;
import io.penstock.benchmarks.process.Proc;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Whether a node with little memory outlives what a tenant does to it. Only our server is measured. */
@Command(
        name = "memory",
        mixinStandardHelpOptions = true,
        description = {
            "Nodes that are given 512 MiB through PENSTOCK_MEMORY; a case fails if their peak resident size passes it.",
            "subjects: 10 M in a file stream, read by key, and again after SIGKILL.",
            "memory-stream, memory-subjects, message-ids, pending, consumers, streams, subscriptions, output: each grows until it is refused, while another account publishes.",
            "idle-consumers: 1 M durable consumers on a larger node; heap for each, and the time to create one."
        })
public final class MemoryCommand implements Callable<Integer> {
    private static final int KEY_READS = 10_000;
    private static final int CONSUMER_STREAMS = 100;
    private static final long RECOVERY_SECONDS = 600;

    /** Runs on fresh nodes; returns whether the case held. */
    private interface Check {
        boolean run(Cluster cluster) throws IOException, InterruptedException;
    }

    @Mixin
    private Servers servers;

    @Mixin
    private Selection selection;

    @Option(names = "--memory", defaultValue = "512", description = "MiB for each node. Default: 512.")
    private int memoryMib;

    @Option(
            names = "--consumer-memory",
            defaultValue = "6144",
            description = "MiB for the node of idle-consumers. Default: 6144.")
    private int consumerMemoryMib;

    @Option(
            names = "--nodes",
            split = ",",
            defaultValue = "1,3",
            description = "Node counts for the cases that grow until refused. Default: 1,3.")
    private List<Integer> sizes;

    @Option(
            names = "--jetstream",
            defaultValue = "",
            description = "Extra settings for the jetstream block, such as 'loops: 2'.")
    private String jetStream;

    @Override
    public Integer call() throws InterruptedException {
        List<String> all = new ArrayList<>(List.of("subjects", "idle-consumers"));
        Growth.CASES.forEach(each -> all.add(each.name()));
        List<String> chosen = selection.of(all, name -> name);
        boolean held = !chosen.contains("subjects") || run("subjects", 1, memoryMib, this::subjects);
        for (int nodes : sizes) {
            for (Growth.Case each : Growth.CASES) {
                held &= !chosen.contains(each.name())
                        || run(each.name(), nodes, memoryMib, cluster -> grow(cluster, each));
            }
        }
        held &= !chosen.contains("idle-consumers") || run("idle-consumers", 1, consumerMemoryMib, this::idleConsumers);
        return held ? 0 : 1;
    }

    private boolean run(String name, int nodes, int limitMib, Check check) throws InterruptedException {
        System.out.printf("%s, %d x %d MiB%n", name, nodes, limitMib);
        Node.Settings settings =
                new Node.Settings(jetStream, Tenant.accounts(""), Map.of("PENSTOCK_MEMORY", limitMib + "MiB"));
        long begin = System.nanoTime();
        boolean held;
        try (Cluster cluster = Cluster.start(servers.executable(Side.OURS), nodes, settings)) {
            try {
                held = check.run(cluster);
            } catch (IOException e) {
                System.out.println("  " + e.getMessage());
                held = false;
            }
            held &= staysWithin(cluster, limitMib);
        } catch (IOException e) {
            System.out.println("  " + e.getMessage());
            held = false;
        }
        System.out.printf("  %s after %.0f s%n", held ? "ok" : "FAILED", (System.nanoTime() - begin) / 1e9);
        return held;
    }

    /** Throws when a node has ended. */
    private static boolean staysWithin(Cluster cluster, int limitMib) throws IOException {
        cluster.awaitHealthy(cluster.nodes(), 60);
        long peak = 0;
        for (Node node : cluster.nodes()) {
            peak = Math.max(peak, Proc.peakResidentMib(node.pid()));
        }
        System.out.printf("  peak resident size %,d MiB%n", peak);
        return peak <= limitMib;
    }

    private boolean grow(Cluster cluster, Growth.Case each) throws IOException, InterruptedException {
        Node node = cluster.nodes().getFirst();
        int replicas = Math.min(3, cluster.nodes().size());
        try (AckProbe probe = AckProbe.start(node, replicas);
                Tenant loud = new Tenant(node, Tenant.LOUD, replicas)) {
            Growth.Outcome outcome = each.push().run(loud, selection.scaled(each.most()));
            Period.elapse(selection.seconds(1));
            AckProbe.Waits waits = probe.take();
            boolean refused = !outcome.reason().isEmpty();
            System.out.printf(
                    "  %s after %,d %s%n", refused ? "refused" : "not refused", outcome.reached(), outcome.reason());
            System.out.printf(
                    "  the other account: %,d publishes, %,d failed, p99 %.1f ms, longest %,.1f ms%n",
                    waits.count(), waits.failed(), waits.p99Millis(), waits.longestMillis());
            return waits.failed() == 0 && (refused || !selection.fullSize());
        }
    }

    /** Keys arrive in no order of theirs, which is the hard case for an index on disk. */
    private static String key(long number) {
        return "keys." + Long.toUnsignedString(number * 0x9E3779B97F4A7C15L, 36);
    }

    private boolean subjects(Cluster cluster) throws IOException, InterruptedException {
        Node node = cluster.nodes().getFirst();
        int count = selection.scaled(10_000_000);
        try (Tenant tenant = new Tenant(node, Tenant.LOUD, 1)) {
            tenant.create(tenant.stream("keys"));
            RequestLoad.Result written = RequestLoad.untilRefused(
                            4_000,
                            count,
                            (number, slot) -> new RequestLoad.Request(
                                    tenant.connection(),
                                    key(number),
                                    Long.toString(number).getBytes(StandardCharsets.UTF_8)))
                    .requireSuccess();
            System.out.printf("  %,d written at %,.0f/s%n", count, written.rate());
            readKeys(tenant, count);
        }
        boolean within = staysWithin(cluster, memoryMib);
        node.stop(true);
        node.start();
        System.out.printf(
                "  ready %.1f s after SIGKILL%n", cluster.awaitHealthy(cluster.nodes(), RECOVERY_SECONDS) / 1e9);
        try (Tenant tenant = new Tenant(node, Tenant.LOUD, 1)) {
            readKeys(tenant, count);
        }
        return within;
    }

    private void readKeys(Tenant tenant, int count) throws IOException, InterruptedException {
        JsonNode state = tenant.ask("STREAM.INFO.keys", "").path("state");
        if (state.path("messages").asLong() != count
                || state.path("num_subjects").asLong() != count) {
            throw new IOException(String.format("%,d subjects were acknowledged, but the stream has %s", count, state));
        }
        Random random = new Random(count);
        Latencies latencies = new Latencies();
        for (int i = selection.scaled(KEY_READS); i > 0; i--) {
            int number = random.nextInt(count);
            long begin = System.nanoTime();
            JsonNode answer = tenant.ask("STREAM.MSG.GET.keys", "{\"last_by_subj\":\"" + key(number) + "\"}");
            latencies.add(System.nanoTime() - begin);
            if (!new String(
                            Base64.getDecoder()
                                    .decode(answer.at("/message/data").asText()),
                            StandardCharsets.UTF_8)
                    .equals(Integer.toString(number))) {
                throw new IOException(key(number) + " should hold " + number + ": " + answer);
            }
        }
        System.out.printf(
                "  %,d read by key: p50 %.2f ms, p99 %.2f ms%n",
                latencies.count(), latencies.at(0.5), latencies.at(0.99));
    }

    private boolean idleConsumers(Cluster cluster) throws IOException, InterruptedException {
        Node node = cluster.nodes().getFirst();
        int count = selection.scaled(1_000_000);
        try (Tenant tenant = new Tenant(node, Tenant.LOUD, 1)) {
            for (int i = 0; i < CONSUMER_STREAMS; i++) {
                tenant.create(tenant.stream("s" + i));
            }
            long before = Footprint.heapKib(node);
            RequestLoad.Result made = RequestLoad.untilRefused(
                            16,
                            count,
                            (number, slot) -> tenant.consumer("s" + number % CONSUMER_STREAMS, "c" + number, ""))
                    .requireSuccess();
            long bytesEach = (Footprint.heapKib(node) - before) * 1024 / count;
            double p99 = made.latencies().at(0.99);
            System.out.printf(
                    "  %,d created at %,.0f/s: p99 %.1f ms, longest %,.1f ms; %,d bytes of heap each%n",
                    count, made.rate(), p99, made.latencies().at(1), bytesEach);
            return !selection.fullSize() || (bytesEach < 1024 && p99 < 50);
        }
    }
}
