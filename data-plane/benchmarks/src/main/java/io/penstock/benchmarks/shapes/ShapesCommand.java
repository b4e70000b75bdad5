package io.penstock.benchmarks.shapes;

import io.penstock.benchmarks.client.Api;
import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.comparison.Report;
import io.penstock.benchmarks.comparison.Report.Round;
import io.penstock.benchmarks.comparison.Selection;
import io.penstock.benchmarks.comparison.Servers;
import io.penstock.benchmarks.comparison.Side;
import io.penstock.benchmarks.load.NatsBench;
import io.penstock.benchmarks.load.NatsBench.Figures;
import io.penstock.benchmarks.load.PipelinedLoad;
import io.penstock.benchmarks.load.PubSubLoad;
import io.penstock.benchmarks.process.Cluster;
import io.penstock.benchmarks.process.Node;
import io.penstock.benchmarks.process.Programs;
import io.penstock.benchmarks.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Large messages, request/reply, TLS, fresh processes and several loops. */
@Command(
        name = "shapes",
        mixinStandardHelpOptions = true,
        description = {
            "pubsub-128, pubsub-1k, pubsub-16k, request-reply, tls (1 KiB pub/sub): core traffic.",
            "stream-16k, kv-put: one node, neither side with fsync. stream-16k-fsync: both with it.",
            "first-seconds: one synchronous publisher on a fresh node, both sides with fsync: the first 10,000 and after 40,000.",
            "object: 100 MB into three fresh nodes, both sides with fsync; a message is a chunk of 128 KiB.",
            "loops: our server with two loops against one, on eight streams."
        })
public final class ShapesCommand implements Callable<Integer> {
    private static final String NO_FSYNC = "jetstream { store_dir: \"@STORE@\", sync_interval: \"2m\" }\n";
    private static final String FSYNC = "jetstream { store_dir: \"@STORE@\", sync_interval: always }\n";
    private static final int CHUNK_BYTES = 128 << 10;
    private static final int LOOP_STREAMS = 8;

    private interface Measurement {
        void run(String name) throws IOException, InterruptedException;
    }

    /** One round on something. */
    private interface Load<T> {
        Round run(T on) throws IOException, InterruptedException;
    }

    private record Shape(String name, Measurement measurement) {}

    @Mixin
    private Servers servers;

    @Mixin
    private Selection selection;

    @Option(names = "--warm-ups", defaultValue = "2", description = "Unmeasured warm-up runs. Default: 2.")
    private int warmUps;

    private final Report report = new Report();
    private Path folder;

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Shape> shapes = selection.of(
                List.of(
                        new Shape("pubsub-128", name -> warm(name, "", server -> pubSub(server, "", 128, 3_000_000))),
                        new Shape("pubsub-1k", name -> warm(name, "", server -> pubSub(server, "", 1024, 1_000_000))),
                        new Shape(
                                "pubsub-16k", name -> warm(name, "", server -> pubSub(server, "", 16 << 10, 100_000))),
                        new Shape("request-reply", name -> warm(name, "", this::requestReply)),
                        new Shape("tls", this::tls),
                        new Shape("stream-16k", name -> warm(name, NO_FSYNC, server -> largePublishes(server, 30_000))),
                        new Shape(
                                "stream-16k-fsync", name -> warm(name, FSYNC, server -> largePublishes(server, 5_000))),
                        new Shape(
                                "kv-put",
                                name -> warm(name, NO_FSYNC, server -> cli(server, "kv put --size 128", 20_000))),
                        new Shape("first-seconds", this::firstSeconds),
                        new Shape("object", name -> fresh(name, this::object)),
                        new Shape("loops", name -> loops())),
                Shape::name);
        folder = Files.createTempDirectory("penstock-bench-");
        boolean whole = true;
        try {
            for (Shape shape : shapes) {
                try {
                    shape.measurement().run(shape.name());
                } catch (IOException e) {
                    System.out.printf("%s FAILED: %s%n", shape.name(), e.getMessage());
                    whole = false;
                }
            }
        } finally {
            ServerProcess.deleteAll(folder);
        }
        report.print();
        return whole ? 0 : 1;
    }

    /** Interleaved rounds on two servers that have run the load before. */
    private void warm(String name, String configuration, Load<ServerProcess> load)
            throws IOException, InterruptedException {
        try (ServerProcess ours = ServerProcess.start(servers.executable(Side.OURS), configuration);
                ServerProcess reference = ServerProcess.start(servers.executable(Side.REFERENCE), configuration)) {
            for (int i = 0; i < warmUps; i++) {
                load.run(ours);
                load.run(reference);
            }
            fresh(name, side -> load.run(side == Side.OURS ? ours : reference));
        }
    }

    private void fresh(String name, Load<Side> load) throws IOException, InterruptedException {
        for (int round = 0; round < servers.rounds(); round++) {
            for (Side side : Side.values()) {
                report.add(name, side, load.run(side));
            }
        }
    }

    private Round pubSub(ServerProcess server, String flags, int size, int messages)
            throws IOException, InterruptedException {
        return PubSubLoad.run(
                servers.cli(), server, flags, new PubSubLoad.Scenario("", size, 1, selection.scaled(messages)));
    }

    private Round cli(ServerProcess server, String command, int fullMessages) throws IOException, InterruptedException {
        int messages = selection.scaled(fullMessages);
        long cpu = server.cpuNanos();
        Figures figures = NatsBench.start(servers.cli(), server.url(), command + " --msgs " + messages)
                .await();
        return new Round(figures.rate(), (double) (server.cpuNanos() - cpu) / messages, figures.p50Micros());
    }

    private Round largePublishes(ServerProcess server, int messages) throws IOException, InterruptedException {
        NatsBench.createStream(servers.cli(), server.url());
        return cli(server, "js pub async bench.js --purge --batch 500 --size 16384", messages);
    }

    private Round requestReply(ServerProcess server) throws IOException, InterruptedException {
        NatsBench service = NatsBench.start(servers.cli(), server.url(), "service serve bench.service --size 128");
        try {
            PubSubLoad.awaitSubscribers();
            return cli(server, "service request bench.service --size 128", 30_000);
        } finally {
            service.stop();
        }
    }

    private void tls(String name) throws IOException, InterruptedException {
        String certificate = folder.resolve("server.pem").toString();
        String key = folder.resolve("server.key").toString();
        Programs.run(
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-days",
                "1",
                "-subj",
                "/CN=localhost",
                "-addext",
                "subjectAltName=IP:127.0.0.1",
                "-keyout",
                key,
                "-out",
                certificate);
        warm(
                name,
                "tls { cert_file: \"" + certificate + "\", key_file: \"" + key + "\" }\n",
                server -> pubSub(server, " --tlsca " + certificate, 1024, 500_000));
    }

    private void firstSeconds(String name) throws IOException, InterruptedException {
        String publish = "js pub sync bench.js --size 256";
        fresh(String.format("%s, after %,d", name, selection.scaled(40_000)), side -> {
            try (ServerProcess server = ServerProcess.start(servers.executable(side), FSYNC)) {
                NatsBench.createStream(servers.cli(), server.url());
                report.add(
                        String.format("%s, first %,d", name, selection.scaled(10_000)),
                        side,
                        cli(server, publish, 10_000));
                cli(server, publish, 30_000);
                return cli(server, publish, 10_000);
            }
        });
    }

    private Round object(Side side) throws IOException, InterruptedException {
        Path file = folder.resolve("object");
        if (!Files.exists(file)) {
            byte[] content = new byte[selection.scaled(100_000_000)];
            new Random(1).nextBytes(content);
            Files.write(file, content);
        }
        double chunks = Math.ceil((double) Files.size(file) / CHUNK_BYTES);
        try (Cluster cluster = Cluster.start(servers.executable(side), "sync_interval: always")) {
            String cli = servers.cli().toString();
            String url = cluster.nodes().getFirst().url();
            Programs.run(cli, "--server", url, "object", "add", "O", "--replicas", "3");
            long cpu = cluster.cpuNanos();
            long begin = System.nanoTime();
            Programs.run(cli, "--server", url, "object", "put", "O", file.toString(), "--force", "--no-progress");
            double seconds = (System.nanoTime() - begin) / 1e9;
            System.err.printf("object: %s took %.2f s%n", Servers.plain(side), seconds);
            return new Round(chunks / seconds, (cluster.cpuNanos() - cpu) / chunks, 0);
        }
    }

    private void loops() throws IOException, InterruptedException {
        List<Double> one = new ArrayList<>();
        List<Double> two = new ArrayList<>();
        try (Cluster single = withLoops(1);
                Cluster dual = withLoops(2)) {
            for (int round = -warmUps; round < servers.rounds(); round++) {
                double first = independentStreams(single, 1);
                double second = independentStreams(dual, 2);
                if (round >= 0) {
                    one.add(first);
                    two.add(second);
                }
            }
        }
        System.out.printf(
                "loops, %d streams, 256 B: %,.0f msg/s with one, %,.0f with two, ratio %.2f%n",
                LOOP_STREAMS, Report.median(one), Report.median(two), Report.median(two) / Report.median(one));
    }

    private Cluster withLoops(int loops) throws IOException, InterruptedException {
        return Cluster.start(
                servers.executable(Side.OURS),
                1,
                new Node.Settings("sync_interval: \"2m\", loops: " + loops, "", Map.of()));
    }

    private double independentStreams(Cluster cluster, int loops) throws IOException, InterruptedException {
        Node node = cluster.nodes().getFirst();
        List<String> subjects =
                IntStream.range(0, LOOP_STREAMS).mapToObj(i -> "s" + i).toList();
        try (ApiConnection connection = ApiConnection.open(node.port())) {
            for (String subject : subjects) {
                new Api(connection).create(Api.stream(subject, subject).put("num_replicas", 1));
            }
        }
        long cpu = cluster.cpuNanos();
        long begin = System.nanoTime();
        double rate = PipelinedLoad.run(List.of(node, node), subjects, 4_000, selection.scaled(1_000_000), 256)
                .rate();
        System.err.printf(
                "loops: %d %,12.0f msg/s on %.2f cores%n",
                loops, rate, (double) (cluster.cpuNanos() - cpu) / (System.nanoTime() - begin));
        return rate;
    }
}
