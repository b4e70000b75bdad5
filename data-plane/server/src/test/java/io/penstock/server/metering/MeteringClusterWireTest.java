package io.penstock.server.metering;

import static io.penstock.server.TestingUsage.client;
import static io.penstock.server.TestingUsage.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.nats.client.JetStreamOptions;
import io.nats.client.Nats;
import io.nats.client.Subscription;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingProcessCluster;
import io.penstock.server.TestingUsage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes report account A to a replicated stream in account B. */
@Tag("wire")
@SuppressWarnings("try") // close() of a client may be interrupted; the test then fails anyway
class MeteringClusterWireTest {
    private static final Duration PATIENCE = TestingProcessCluster.PATIENCE;

    @AutoClose
    private static TestingProcessCluster nodes;

    @BeforeAll
    static void form(@TempDir Path directory) throws IOException {
        nodes = new TestingProcessCluster(directory, 3, null, null);
        nodes.configure("metering { account: B, interval: \"500ms\" }\n");
        nodes.startAll();
    }

    private static Connection connect(int node) throws Exception {
        return Nats.connect(client(nodes.node(node), "a").noReconnect().build());
    }

    /** Sends 100 messages of 1,000 bytes from one node to a subscriber on each of the others. */
    private static void sendAcross(int from) throws Exception {
        try (Connection publisher = connect(from);
                Connection first = connect((from + 1) % 3);
                Connection second = connect((from + 2) % 3)) {
            List<Subscription> subscriptions = List.of(first.subscribe("a"), second.subscribe("a"));
            first.subscribe("ready.1");
            second.subscribe("ready.2");
            eventually(() ->
                    assertThat(nodes.node(from).get("routez?subs=1").body()).contains("ready.1", "ready.2"));
            for (int i = 0; i < 100; i++) {
                publisher.publish("a", new byte[1_000]);
            }
            for (Subscription subscription : subscriptions) {
                for (int i = 0; i < 100; i++) {
                    assertThat(subscription.nextMessage(PATIENCE)).isNotNull();
                }
            }
        }
        eventually(
                () -> assertThat(nodes.node(from).get("routez?subs=1").body()).doesNotContain("ready."));
    }

    /** Publishes on every live node while it waits, because a node reports a quiet account only once a minute. */
    private static void awaitStorageAbove(TestingUsage usage, long byteSeconds) {
        eventually(() -> {
            for (int node = 0; node < 3; node++) {
                if (nodes.node(node).isAlive()) {
                    try (Connection client = connect(node)) {
                        client.publish("a", new byte[1]);
                        client.flush(PATIENCE);
                    }
                }
            }
            assertThat(usage.total("A", "storage_byte_seconds")).isGreaterThan(byteSeconds);
        });
    }

    @Test
    void countsTrafficAndStorageOnceAcrossRoutesAndAKill() throws Exception {
        try (TestingUsage usage = new TestingUsage(client(nodes.node(0), "b"))) {
            eventually(() ->
                    assertThat(usage.info().getConfiguration().getReplicas()).isEqualTo(3));
            sendAcross(0);
            usage.await("A", "out_bytes", 200_000);
            usage.await("A", "in_bytes", 100_000);

            nodes.kill(1);
            nodes.start(1);
            nodes.awaitReady();
            sendAcross(2);
            usage.await("A", "out_bytes", 400_000);
            usage.await("A", "in_bytes", 200_000);
            assertThat(usage.reports().stream()
                            .filter(report -> report.get("node").asText().equals("n1"))
                            .map(report -> report.get("boot"))
                            .distinct())
                    .hasSize(2);
        }
        countsAChangeOfReplicasAsAWriteOfTheStream();
        countsReplicatedStorageAcrossTheLossOfItsLeader();
    }

    private static void countsAChangeOfReplicasAsAWriteOfTheStream() throws Exception {
        try (Connection client = connect(0);
                TestingUsage usage = new TestingUsage(client(nodes.node(0), "b"))) {
            JetStreamOptions patient =
                    JetStreamOptions.builder().requestTimeout(PATIENCE).build();
            StreamConfiguration.Builder stream = StreamConfiguration.builder().name("SCALED");
            client.jetStreamManagement(patient).addStream(stream.build());
            client.jetStream(patient).publish("SCALED", new byte[100_000]);
            eventually(() -> assertThat(usage.total("A", "write_bytes")).isBetween(100_000L, 101_000L));

            client.jetStreamManagement(patient).updateStream(stream.replicas(3).build());
            eventually(() -> assertThat(usage.total("A", "write_bytes")).isBetween(200_000L, 202_000L));
            client.jetStreamManagement(patient).deleteStream("SCALED");
        }
    }

    private static void countsReplicatedStorageAcrossTheLossOfItsLeader() throws Exception {
        long begun = System.currentTimeMillis();
        StreamInfo stream;
        try (Connection client = connect(0)) {
            JetStreamOptions patient = JetStreamOptions.builder()
                    .requestTimeout(TestingClient.PATIENCE)
                    .build();
            client.jetStreamManagement(patient)
                    .addStream(
                            StreamConfiguration.builder().name("S").replicas(3).build());
            client.jetStream(patient).publish("S", new byte[100_000]);
            stream = client.jetStreamManagement(patient).getStreamInfo("S");
        }
        long bytes = 3 * stream.getStreamState().getByteCount();
        int leader = Integer.parseInt(stream.getClusterInfo().getLeader().substring(1));
        try (TestingUsage usage = new TestingUsage(client(nodes.node((leader + 1) % 3), "b"))) {
            usage.await("A", "stored_bytes", bytes);
            awaitStorageAbove(usage, 2 * bytes);

            nodes.kill(leader);
            eventually(() ->
                    assertThat(usage.reports().getLast().get("node").asText()).isNotEqualTo("n" + leader));
            long before = usage.total("A", "storage_byte_seconds");
            awaitStorageAbove(usage, before + bytes);

            long counted = usage.total("A", "storage_byte_seconds");
            assertThat(counted).isLessThanOrEqualTo(bytes * (System.currentTimeMillis() - begun) / 1000);
            assertThat(usage.latest("A").stream()
                            .map(line -> line.get("stored_bytes"))
                            .map(JsonNode::asLong))
                    .containsOnly(0L, bytes);
        }
    }
}
