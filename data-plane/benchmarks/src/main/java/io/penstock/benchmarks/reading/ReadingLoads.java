package io.penstock.benchmarks.reading;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.benchmarks.client.Api;
import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.client.RequestLoad;
import io.penstock.benchmarks.comparison.Report.Round;
import io.penstock.benchmarks.comparison.Selection;
import io.penstock.benchmarks.load.NatsBench;
import io.penstock.benchmarks.load.NatsBench.Figures;
import io.penstock.benchmarks.load.PubSubLoad;
import io.penstock.benchmarks.process.Cluster;
import io.penstock.benchmarks.process.Node;
import io.penstock.benchmarks.process.Period;
import io.penstock.benchmarks.process.Programs;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/** One round of each case of {@link ReadingCommand} on a cluster. The first round that needs data stores it. */
final class ReadingLoads {
    private static final String STREAM = "benchstream";
    private static final String BUCKET = "keys";
    private static final String OBJECTS = "OBJ_files";
    private static final int CHUNK_BYTES = 128 << 10;

    /** nats-server keeps a block in its own memory for 10 s after its last use. */
    private static final Duration BLOCK_CACHE = Duration.ofSeconds(11);

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    private final Cluster cluster;
    private final Path cli;
    private final Selection selection;
    private final Path folder;
    private final Set<String> created = new HashSet<>();

    ReadingLoads(Cluster cluster, Path cli, Selection selection, Path folder) {
        this.cluster = cluster;
        this.cli = cli;
        this.selection = selection;
        this.folder = folder;
    }

    Round replay() throws IOException, InterruptedException {
        return bench(messages(), "js ordered", 100_000);
    }

    Round coldReplay() throws IOException, InterruptedException {
        messages();
        Period.elapse(BLOCK_CACHE);
        for (Node node : cluster.nodes()) {
            Programs.evictFromPageCache(node.store());
        }
        return replay();
    }

    Round consume() throws IOException, InterruptedException {
        NatsBench.removeConsumer(cli, messages().url());
        return bench(messages(), "js consume", 100_000);
    }

    Round fetchOne() throws IOException, InterruptedException {
        NatsBench.removeConsumer(cli, messages().url());
        return bench(messages(), "js fetch --batch 1 --doubleack", 2_000);
    }

    Round putKeys() throws IOException, InterruptedException {
        return bench(keys(), "kv put --size 128 --bucket " + BUCKET, 3_000);
    }

    Round getKeys() throws IOException, InterruptedException {
        return bench(keys(), "kv get --size 128 --bucket " + BUCKET, 10_000);
    }

    Round listKeys() throws IOException, InterruptedException {
        Node leader = keys();
        int keys = selection.scaled(100_000);
        return timed(keys, () -> {
            long listed = nats(leader, "kv", "ls", BUCKET).lines().count();
            if (listed != keys) {
                throw new IOException(listed + " of " + keys + " keys were listed");
            }
        });
    }

    Round watch() throws IOException, InterruptedException {
        int watches = selection.scaled(500);
        String request = """
                {"stream_name":"KV_%s","config":{"name":"w","deliver_subject":"watcher","deliver_policy":"new",
                "ack_policy":"none","max_deliver":1,"flow_control":true,"idle_heartbeat":5000000000,
                "mem_storage":true,"num_replicas":1}}""".formatted(BUCKET);
        try (ApiConnection connection = ApiConnection.open(keys().port())) {
            Api api = new Api(connection);
            return timed(watches, () -> {
                for (int i = 0; i < watches; i++) {
                    api.require("CONSUMER.CREATE.KV_" + BUCKET + ".w", request);
                    api.require("CONSUMER.DELETE.KV_" + BUCKET + ".w", "");
                }
            });
        }
    }

    Round putObject() throws IOException, InterruptedException {
        Path file = folder.resolve("object");
        if (!Files.exists(file)) {
            writeObject(file);
        }
        if (created.add(OBJECTS)) {
            nats(cluster.nodes().getFirst(), "object", "add", "files", "--replicas", "3");
        }
        Node leader = leader(OBJECTS);
        return timed(
                chunks(),
                () -> nats(leader, "object", "put", "files", file.toString(), "--name", "o", "-f", "--no-progress"));
    }

    /** The client checks the object's digest. */
    Round getObject(boolean atLeader) throws IOException, InterruptedException {
        if (!created.contains(OBJECTS)) {
            putObject();
        }
        Node leader = leader(OBJECTS);
        Node node = cluster.nodes().stream()
                .filter(each -> each.equals(leader) == atLeader)
                .findFirst()
                .orElseThrow();
        Path copy = folder.resolve("copy");
        Files.deleteIfExists(copy);
        return timed(chunks(), () -> nats(node, "object", "get", "files", "o", "-O", copy.toString(), "--no-progress"));
    }

    Round pubSub() throws IOException, InterruptedException {
        int messages = selection.scaled(2_000_000);
        String shape = " bench.core --size 128 --msgs " + messages;
        NatsBench subscriber = NatsBench.start(cli, cluster.nodes().getLast().url(), "sub" + shape);
        PubSubLoad.awaitSubscribers();
        long cpu = cluster.cpuNanos();
        Figures published = NatsBench.start(cli, cluster.nodes().getFirst().url(), "pub" + shape)
                .await();
        double rate = Math.min(published.rate(), subscriber.await().rate());
        return new Round(rate, (double) (cluster.cpuNanos() - cpu) / messages, 0);
    }

    /** In chunks, because a scaled object may not fit into the heap. */
    private void writeObject(Path file) throws IOException {
        Random random = new Random(1);
        byte[] chunk = new byte[CHUNK_BYTES];
        try (OutputStream out = Files.newOutputStream(file)) {
            for (int left = objectBytes(); left > 0; left -= CHUNK_BYTES) {
                random.nextBytes(chunk);
                out.write(chunk, 0, Math.min(left, CHUNK_BYTES));
            }
        }
    }

    private int objectBytes() {
        return selection.scaled(64 << 20);
    }

    private int chunks() {
        return Math.ceilDiv(objectBytes(), CHUNK_BYTES);
    }

    private Node messages() throws IOException, InterruptedException {
        return filled(Api.stream(STREAM, "bench.js"), _ -> "bench.js", 1024);
    }

    private Node keys() throws IOException, InterruptedException {
        return filled(Api.bucket(BUCKET), number -> "$KV." + BUCKET + "." + number, 128);
    }

    /** Returns the leader of a stream that has 100,000 messages. */
    private Node filled(ObjectNode config, LongFunction<String> subject, int size)
            throws IOException, InterruptedException {
        String name = config.get("name").asText();
        if (created.add(name)) {
            byte[] body = new byte[size];
            new Random(1).nextBytes(body);
            try (ApiConnection connection =
                    ApiConnection.open(cluster.nodes().getFirst().port())) {
                new Api(connection).create(config);
                RequestLoad.untilRefused(
                                500,
                                selection.scaled(100_000),
                                (number, _) -> new RequestLoad.Request(connection, subject.apply(number), body))
                        .requireSuccess();
            }
        }
        return leader(name);
    }

    private Node leader(String stream) throws IOException, InterruptedException {
        try (ApiConnection connection =
                ApiConnection.open(cluster.nodes().getFirst().port())) {
            return cluster.node(new Api(connection)
                    .require("STREAM.INFO." + stream, "")
                    .at("/cluster/leader")
                    .asText());
        }
    }

    private Round bench(Node node, String command, int fullMessages) throws IOException, InterruptedException {
        int messages = selection.scaled(fullMessages);
        long cpu = cluster.cpuNanos();
        Figures figures = NatsBench.start(cli, node.url(), command + " --msgs " + messages)
                .await();
        return new Round(figures.rate(), (double) (cluster.cpuNanos() - cpu) / messages, 0);
    }

    private Round timed(int messages, Work work) throws IOException, InterruptedException {
        long cpu = cluster.cpuNanos();
        long begin = System.nanoTime();
        work.run();
        double seconds = (System.nanoTime() - begin) / 1e9;
        return new Round(messages / seconds, (double) (cluster.cpuNanos() - cpu) / messages, 0);
    }

    private String nats(Node node, String... arguments) throws IOException, InterruptedException {
        return Programs.run(Stream.concat(Stream.of(cli.toString(), "--server", node.url()), Stream.of(arguments))
                .toArray(String[]::new));
    }
}
