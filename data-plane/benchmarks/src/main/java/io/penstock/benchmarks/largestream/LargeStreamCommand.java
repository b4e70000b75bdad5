package io.penstock.benchmarks.largestream;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.benchmarks.client.Api;
import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.comparison.Servers;
import io.penstock.benchmarks.comparison.Side;
import io.penstock.benchmarks.process.Node;
import io.penstock.benchmarks.process.Proc;
import io.penstock.benchmarks.process.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What a start reads and a checkpoint writes as one stream with consumers and {@code max_age} grows. */
@Command(
        name = "large-stream",
        mixinStandardHelpOptions = true,
        description = "Bytes that a start reads and a checkpoint writes as one stream grows. Our server only.")
public final class LargeStreamCommand implements Callable<Integer> {
    private static final int BATCH = 5000;
    private static final int CHANGED = 100;
    private static final String PAYLOAD = "x".repeat(64);
    private static final Duration PAST_A_CHECKPOINT = Duration.ofSeconds(12);
    private static final Duration START_LIMIT = Duration.ofMinutes(10);
    private static final double MIB = 1 << 20;
    private static final Map<String, String> FILTERS = Map.of("all", "", "one", "s.7", "wildcard", "s.*");

    enum Shape {
        FEW,
        MANY,
        TTLS,
        IDS
    }

    @Mixin
    private Servers servers;

    @Option(
            names = "--messages",
            split = ",",
            defaultValue = "2500000,25000000",
            description = "Message counts at which to measure. Default: 2500000,25000000.")
    private List<Integer> sizes;

    @Option(
            names = "--shape",
            defaultValue = "FEW",
            description =
                    "FEW (100 subjects, the default), or for each message a subject (MANY), a TTL (TTLS) or an id (IDS).")
    private Shape shape;

    private int stored;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory("penstock-large-stream-");
        Node node = new Node(servers.executable(Side.OURS), folder, "n", Node.Settings.NONE);
        try {
            node.configureAlone();
            start(node);
            create(node);
            System.out.printf("empty: the start read %.1f MiB%n", Proc.readChars(node.pid()) / MIB);
            for (int size : sizes) {
                measure(node, size);
            }
        } finally {
            node.stop(true);
            ServerProcess.deleteAll(folder);
        }
        return 0;
    }

    private static void create(Node node) throws IOException, InterruptedException {
        ask(node, "STREAM.CREATE.S", """
                {"name":"S","subjects":["s.>"],"allow_msg_ttl":true,"max_age":%1$d,"duplicate_window":%1$d}
                """.formatted(Duration.ofDays(1).toNanos()));
        for (var filter : FILTERS.entrySet()) {
            ask(node, "CONSUMER.CREATE.S." + filter.getKey(), """
                    {"stream_name":"S","config":{"durable_name":"%s","ack_policy":"explicit","filter_subject":"%s"}}
                    """.formatted(filter.getKey(), filter.getValue()));
        }
    }

    private void measure(Node node, int size) throws IOException, InterruptedException {
        long fillCpu = Proc.cpuNanos(node.pid());
        publishUpTo(node, size);
        fillCpu = Proc.cpuNanos(node.pid()) - fillCpu;
        node.stop(false);
        long journal = journalBytes(node);
        start(node);
        long held = ask(node, "STREAM.INFO.S", "").at("/state/messages").asLong();
        if (held != stored) {
            throw new IOException("the stream holds " + held + " of " + stored + " messages");
        }
        long startRead = Proc.readChars(node.pid());
        long startCpu = Proc.cpuNanos(node.pid());
        for (String consumer : FILTERS.keySet()) {
            ask(node, "CONSUMER.INFO.S." + consumer, "");
        }
        long countRead = Proc.readChars(node.pid()) - startRead;
        long written = Proc.writtenChars(node.pid());
        publishUpTo(node, stored + CHANGED);
        new CompletableFuture<Void>()
                .completeOnTimeout(null, PAST_A_CHECKPOINT.toSeconds(), TimeUnit.SECONDS)
                .join();
        System.out.printf(
                "%,d messages (%.1f s of CPU to fill): the start read %.1f MiB with a journal of %.1f MiB,"
                        + " in %.1f s of CPU; consumer info read %.1f MiB;"
                        + " %d messages and a checkpoint wrote %.2f MiB%n",
                held,
                fillCpu / 1e9,
                startRead / MIB,
                journal / MIB,
                startCpu / 1e9,
                countRead / MIB,
                CHANGED,
                (Proc.writtenChars(node.pid()) - written) / MIB);
    }

    /** A start reads the journal whatever the streams hold. */
    private static long journalBytes(Node node) throws IOException {
        try (Stream<Path> files = Files.walk(node.store())) {
            return files.filter(file -> file.toString().endsWith(".journal"))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    /** Only the last message asks for an acknowledgement; the server pauses a publisher that is too fast. */
    private void publishUpTo(Node node, int size) throws IOException, InterruptedException {
        try (ApiConnection connection = ApiConnection.open(node.port())) {
            while (stored < size - 1) {
                StringBuilder lines = new StringBuilder();
                for (int end = Math.min(size - 1, stored + BATCH); stored < end; stored++) {
                    lines.append(message(stored));
                }
                if (!connection.sendAndWait(lines.toString())) {
                    throw new IOException("the server closed the connection " + connection.error());
                }
            }
            CompletableFuture<byte[]> acknowledged = new CompletableFuture<>();
            connection.request("s.0", new byte[0], (_, body) -> acknowledged.complete(body));
            acknowledged.orTimeout(1, TimeUnit.MINUTES).join();
            stored++;
        }
    }

    private String message(int number) {
        String subject = "s." + (shape == Shape.MANY ? number : number % 100);
        String headers = switch (shape) {
            case FEW, MANY -> "";
            case TTLS -> "NATS/1.0\r\nNats-TTL:12h\r\n\r\n";
            case IDS -> "NATS/1.0\r\nNats-Msg-Id:" + number + "\r\n\r\n";
        };
        String head = headers.isEmpty() ? "PUB " + subject : "HPUB " + subject + " " + headers.length();
        return head + " " + (headers.length() + PAYLOAD.length()) + "\r\n" + headers + PAYLOAD + "\r\n";
    }

    private static void start(Node node) throws IOException {
        long deadline = System.nanoTime() + START_LIMIT.toNanos();
        node.start();
        while (!node.healthy()) {
            if (System.nanoTime() > deadline) {
                throw new IOException("the node is not healthy after " + START_LIMIT.toMinutes() + " minutes");
            }
            LockSupport.parkNanos(100_000_000);
        }
    }

    private static JsonNode ask(Node node, String subject, String body) throws IOException, InterruptedException {
        try (ApiConnection connection = ApiConnection.open(node.port())) {
            return new Api(connection).ask(subject, body.getBytes(StandardCharsets.UTF_8));
        }
    }
}
