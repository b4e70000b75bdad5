package io.penstock.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProcessCluster;
import io.penstock.storage.segment.Manifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** A follower of three node processes returns after missing writes. The tests count bytes and snapshots, not time. */
@Tag("wire")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CatchUpWireTest {
    private static final long MIB = 1 << 20;
    private static final int MESSAGE = 256 << 10;
    private static final Duration POLL = Duration.ofMillis(250);

    private static final int HELD_MIB = 130;

    @TempDir
    private static Path directory;

    private static TestingProcessCluster nodes;
    private static TestingClient client;
    private static int leader;
    private static int follower;
    private static long acknowledged;

    @BeforeAll
    static void form() throws Exception {
        assumeThat(TestingProcessCluster.cli())
                .as("the nats command is installed")
                .isNotNull();
        nodes = new TestingProcessCluster(directory, 3, null, null);
        nodes.jetStream("loops: 1, log_retention: 1G, copy_rate: 0");
        nodes.startAll();
        nodes.succeed(
                0, "stream", "add", "S", "--subjects=s", "--replicas=3", "--max-bytes=" + HELD_MIB * MIB, "--defaults");
        nodes.awaitWhole(0, "S", 3);
        leader = Integer.parseInt(nodes.awaitLeader(0, "S").substring(1));
        follower = (leader + 1) % 3;
        client = TestingClient.connect(nodes.node(leader), "a");
        for (int i = 0; i < 9; i++) {
            client.stream("Q" + i, "\"subjects\":[\"q" + i + "\"],\"num_replicas\":3");
            client.publish("q" + i, 1, 2);
        }
    }

    @AfterAll
    static void stop() {
        if (client != null) {
            client.close();
        }
        if (nodes != null) {
            nodes.close();
        }
    }

    @Test
    @Order(1)
    void catchesUpFromTheLogAlthoughCheckpointsHavePassedIt() throws Exception {
        stopFollower();
        publishAcrossCheckpoints(45);

        nodes.start(follower);

        assertCurrentOnceReady();
        assertThat(metric(follower, "penstock_catchup_fetched_bytes_total")).isZero();
    }

    @Test
    @Order(2)
    void fetchesOnlyWhatItMissedWhenTheLogIsGone() throws Exception {
        for (int node = 0; node < 3; node++) {
            reload(node, "log_retention: 1G", "log_retention: 1M");
        }
        stopFollower();
        publishAcrossCheckpoints(2);

        nodes.start(follower);

        assertCurrentOnceReady();
        assertThat(metric(follower, "penstock_catchup_fetched_bytes_total")).isBetween(MIB, 7 * MIB);
        assertThat(metric(follower, "penstock_catchup_snapshots_total"))
                .as("at most one for each group")
                .isBetween(1L, 3L);
    }

    @Test
    @Order(3)
    void aCopyToAnEmptyNodeShowsItsProgressAndResumesAfterAKill() throws Exception {
        stopFollower();
        nodes.wipe(follower);
        nodes.jetStream("loops: 1, copy_rate: 8M");
        nodes.start(follower);
        eventually()
                .until(() -> client.attempt("STREAM.INFO.S")
                                .findPath("snapshot_percent")
                                .asInt()
                        > 0);
        assertThat(nodes.node(follower).get("healthz?joined=1").statusCode()).isEqualTo(503);
        assertThat(metric(follower, "penstock_catchup_remaining_bytes")).isPositive();

        eventually().until(() -> metric(follower, "penstock_catchup_fetched_bytes_total") > 100 * MIB);
        nodes.kill(follower);
        nodes.jetStream("loops: 1, copy_rate: 0");
        publish(4);
        nodes.start(follower);

        assertCurrentOnceReady();
        assertThat(metric(follower, "penstock_catchup_fetched_bytes_total")).isLessThan((HELD_MIB - 40) * MIB);
    }

    @Test
    @Order(4)
    void aRepairFetchesOnlyTheLostSegment() throws Exception {
        // With a short log, a checkpoint during the follower's start would add a snapshot to the bytes counted here.
        reload(leader, "log_retention: 1M", "log_retention: 1G");
        reload(3 - leader - follower, "log_retention: 1M", "log_retention: 1G");
        nodes.node(follower).allowError("the file is missing");
        stopFollower();
        try (Stream<Path> files = Files.walk(nodes.home(follower))) {
            Files.delete(files.filter(file -> file.toString().matches(".*/streams/S[.]\\w+/\\w+[.]seg"))
                    .sorted()
                    .toList()
                    .get(4));
        }

        nodes.start(follower);
        publish(4);

        eventually().until(() -> metric(follower, "penstock_repair_repaired_total") == 1);
        assertThat(metric(follower, "penstock_catchup_fetched_bytes_total"))
                .as("that segment and the open one")
                .isLessThan(40 * MIB);
    }

    private static ConditionFactory eventually() {
        return TestingClient.eventually().atMost(TestingProcessCluster.PATIENCE).pollInterval(POLL);
    }

    private static void stopFollower() throws InterruptedException {
        nodes.node(follower).terminate();
        nodes.node(follower).awaitExit();
    }

    private static void reload(int node, String old, String setting) throws Exception {
        Path file = nodes.home(node).resolve("node.conf");
        Files.writeString(file, Files.readString(file).replace(old, setting));
        int logged = nodes.node(node).log().length();
        nodes.node(node).signal("HUP");
        eventually().until(() -> nodes.node(node).log().indexOf("Reloaded server configuration", logged) >= 0);
    }

    /** Publishes three times, each followed by a checkpoint. Without retention, the log then lacks the first part. */
    private static void publishAcrossCheckpoints(int mibEach) throws Exception {
        for (int round = 0; round < 3; round++) {
            publish(mibEach);
            eventually()
                    .ignoreExceptions()
                    .until(() -> checkpointed(leader) == acknowledged
                            && checkpointed(3 - leader - follower) == acknowledged);
        }
    }

    /** The last sequence in a node's checkpoint. */
    private static long checkpointed(int node) throws Exception {
        try (Stream<Path> files = Files.walk(nodes.home(node))) {
            Path manifest = files.filter(file -> file.toString().matches(".*/streams/S[.]\\w+/manifest"))
                    .findFirst()
                    .orElseThrow();
            return Manifest.decode(Files.readAllBytes(manifest)).lastSequence();
        }
    }

    private static void publish(int mib) throws IOException, JetStreamApiException {
        JetStream js = client.nats()
                .jetStream(JetStreamOptions.builder()
                        .requestTimeout(TestingClient.PATIENCE)
                        .build());
        for (long sent = 0; sent < mib * MIB; sent += MESSAGE) {
            assertThat(js.publish("s", new byte[MESSAGE]).getSeqno()).isEqualTo(++acknowledged);
        }
    }

    /** The follower's own state has every message at the moment when it first reports ready. */
    private static void assertCurrentOnceReady() throws Exception {
        TestingNodeProcess node = nodes.node(follower);
        eventually().until(() -> node.get("healthz?joined=1").statusCode() == 200);
        assertThat(node.json("jsz?accounts=1&streams=1").findValues("last_seq"))
                .map(JsonNode::asLong)
                .contains(acknowledged);
    }

    private static long metric(int node, String name) throws Exception {
        return nodes.node(node)
                .get("metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElse(-1);
    }
}
