package io.penstock.server.metering;

import static io.penstock.server.TestingUsage.client;
import static io.penstock.server.TestingUsage.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.api.StreamConfiguration;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProcessCluster;
import io.penstock.server.TestingUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node that stops, has no room, or loses its usage stream. */
@Tag("wire")
@SuppressWarnings("try") // close() of a client may be interrupted; the test then fails anyway
class MeteringOutageWireTest {
    @TempDir
    private Path directory;

    private Path configure(String metering) throws IOException {
        return Files.writeString(directory.resolve("node.conf"), """
                listen: "127.0.0.1:-1"
                http: "127.0.0.1:-1"
                authorization { timeout: 10 }
                jetstream { store_dir: "%s", max_file: 4MB }
                accounts {
                  m { jetstream: enabled, users: [{user: m, password: m}] }
                  a { jetstream: enabled, users: [{user: a, password: a}] }
                }
                %s
                """.formatted(directory.resolve("store"), metering));
    }

    private TestingNodeProcess start(String metering) throws IOException {
        return TestingNodeProcess.start(directory, "-c", configure(metering).toString());
    }

    private static void publish(TestingNodeProcess node, int bytes) throws Exception {
        try (Connection client = Nats.connect(client(node, "a").build())) {
            client.publish("a", new byte[bytes]);
            client.flush(TestingProcessCluster.PATIENCE);
        }
    }

    private void fillAndReserveAllStorage() throws Exception {
        try (TestingNodeProcess node = start("");
                Connection client = Nats.connect(client(node, "a").build())) {
            client.jetStreamManagement()
                    .addStream(StreamConfiguration.builder().name("FULL").build());
            client.jetStreamManagement()
                    .addStream(StreamConfiguration.builder()
                            .name("RESERVED")
                            .maxBytes(4 << 20)
                            .build());
            for (int size = 1 << 19; size >= 16; size /= 8) {
                byte[] payload = new byte[size];
                assertThatThrownBy(() -> {
                            for (int i = 0; i < 100; i++) {
                                client.jetStream().publish("FULL", payload);
                            }
                        })
                        .isInstanceOf(JetStreamApiException.class);
            }
        }
    }

    @Test
    void reportsOnceMoreAtShutdownThoughTenantsHaveTakenAllStorage() throws Exception {
        fillAndReserveAllStorage();
        try (TestingNodeProcess node = start("metering { account: m, interval: \"5m\" }");
                TestingUsage usage = new TestingUsage(client(node, "m").noReconnect())) {
            eventually(() -> assertThat(usage.total("a", "stored_bytes")).isGreaterThan(4_190_000));
            publish(node, 1_234);
            node.terminate();
            assertThat(node.awaitExit()).isZero();
        }
        try (TestingNodeProcess node = start("");
                TestingUsage usage = new TestingUsage(client(node, "m"))) {
            usage.await("a", "in_bytes", 1_234);
        }
    }

    @Test
    void losesNothingWhileTheStreamIsFullOrGoneAndGrowsItAtAReload() throws Exception {
        try (TestingNodeProcess node = start("metering { account: m, interval: \"200ms\" }");
                TestingUsage usage = new TestingUsage(client(node, "m"))) {
            publish(node, 100);
            usage.await("a", "in_bytes", 100);
            StreamConfiguration made = usage.info().getConfiguration();
            assertThat(made.getMaxBytes()).isEqualTo(1 << 20);

            usage.streams()
                    .updateStream(
                            StreamConfiguration.builder(made).maxMessages(1).build());
            publish(node, 20);
            publish(node, 3);
            eventually(() -> assertThat(node.get("metrics").body())
                    .contains("penstock_metering_waiting_accounts 1")
                    .containsPattern("penstock_metering_reports_failed_total [1-9]"));

            usage.streams().deleteStream("USAGE");
            try (TestingUsage again = new TestingUsage(client(node, "m"))) {
                again.await("a", "in_bytes", 123);
            }

            configure("metering { account: m, interval: \"200ms\", max_bytes: 2MB }");
            node.signal("HUP");
            eventually(() ->
                    assertThat(usage.info().getConfiguration().getMaxBytes()).isEqualTo(2 << 20));
        }
    }
}
