package io.penstock.billing.metering;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nats.client.Connection;
import io.nats.client.NKey;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import io.penstock.claims.TestingNatsServer;
import io.penstock.support.tls.OutgoingTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The consumer against the node that this repository builds. */
@Tag("wire")
@SuppressWarnings("try") // Closing a client may be interrupted; the test then fails anyway.
class UsageConsumerTest {
    private static final Path NODE = Path.of("..", "data-plane", "server", "target", "dist", "nats-server");
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @TempDir
    Path folder;

    private final AtomicBoolean accountServiceUp = new AtomicBoolean();
    private final AtomicInteger credentialsIssued = new AtomicInteger();

    private static final class TestingSink implements UsageConsumer.Sink {
        final List<String> committed = new CopyOnWriteArrayList<>();
        final AtomicInteger failures = new AtomicInteger();
        volatile boolean down = true;
        volatile Instant drained = Instant.EPOCH;

        @Override
        public void accept(List<byte[]> reports) {
            if (down) {
                failures.incrementAndGet();
                throw new IllegalStateException("the database is down");
            }
            reports.forEach(report -> committed.add(new String(report, UTF_8)));
        }

        @Override
        public void drainedUpTo(Instant realTime) {
            drained = realTime;
        }
    }

    @Test
    void readsEveryReportDespiteOutagesAndRenewsItsCredential() throws Exception {
        assumeTrue(Files.isExecutable(NODE), "the node is not built");
        int port = TestingNatsServer.freePort();
        String seed = new String(NKey.createUser(null).getSeed());
        TestingSink sink = new TestingSink();
        try (UsageConsumer consumer = new UsageConsumer(
                List.of("nats://127.0.0.1:" + port),
                OutgoingTls.of(Optional.empty()),
                () -> credential(seed),
                sink,
                Clock.systemUTC())) {
            consumer.start();
            await().atMost(LIMIT)
                    .until(() ->
                            "account-service is down".equals(consumer.status().problem()));
            accountServiceUp.set(true);

            try (TestingNatsServer node = startNode(port);
                    Connection client = connect(node)) {
                createStream(client);
                List<String> sent = publish(client, 0, 50);
                await().atMost(LIMIT).until(() -> sink.failures.get() > 0);
                assertThat(stored(client)).isEqualTo(50);

                Instant published = Instant.now();
                assertThat(sink.drained).isBefore(published);
                sink.down = false;
                await().atMost(LIMIT).until(() -> sink.drained.isAfter(published));
                assertThat(sink.committed).containsAll(sent);
                assertThat(stored(client)).isZero();
            }

            try (TestingNatsServer node = startNode(port);
                    Connection client = connect(node)) {
                int issued = credentialsIssued.get();
                await().atMost(LIMIT).until(() -> credentialsIssued.get() > issued);
                List<String> sent = publish(client, 50, 55);
                await().atMost(LIMIT).until(() -> sink.committed.containsAll(sent));
                await().atMost(LIMIT).until(() -> consumer.status().equals(new UsageConsumer.Status(0, null)));
            }
        }
    }

    private Credential credential(String seed) throws IOException {
        if (!accountServiceUp.get()) {
            throw new IOException("account-service is down");
        }
        credentialsIssued.incrementAndGet();
        return new Credential("jwt", seed, Instant.now().plusSeconds(6));
    }

    private TestingNatsServer startNode(int port) throws IOException {
        return TestingNatsServer.start(
                NODE.toAbsolutePath(), port, folder, "jetstream { store_dir: \"" + folder.resolve("store") + "\" }");
    }

    private static void createStream(Connection client) {
        StreamConfiguration stream = StreamConfiguration.builder()
                .name(UsageConsumer.STREAM)
                .subjects("usage.>")
                .retentionPolicy(RetentionPolicy.WorkQueue)
                .build();
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> client.jetStreamManagement().addStream(stream) != null);
    }

    private static Connection connect(TestingNatsServer node) throws Exception {
        return Nats.connect(Options.builder()
                .server(node.url())
                .connectionTimeout(Duration.ofSeconds(10))
                .build());
    }

    private static List<String> publish(Connection client, int from, int to) {
        List<String> reports =
                IntStream.range(from, to).mapToObj(i -> "report " + i).toList();
        for (String report : reports) {
            await().atMost(LIMIT)
                    .pollDelay(Duration.ZERO)
                    .ignoreExceptions()
                    .until(() -> client.jetStream().publish("usage.boot", report.getBytes(UTF_8)) != null);
        }
        return reports;
    }

    private static long stored(Connection client) throws Exception {
        return client.jetStreamManagement()
                .getStreamInfo(UsageConsumer.STREAM)
                .getStreamState()
                .getMsgCount();
    }
}
