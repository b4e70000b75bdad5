package io.penstock.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PublishOptions;
import io.nats.client.api.PublishAck;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingProcessCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real processes under writes: three nodes grow to six and rest, then one is lost for good. No operator acts. */
@Tag("wire")
class BalancerWireTest {
    private static final int REPLICATED = 12;
    private static final int SINGLE = 24;
    private static final int IDLE_PERCENT = 30;
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path directory;

    /** The number of acknowledged messages by stream. Message K has the text K, and must get sequence K. */
    private final long[] acknowledged = new long[REPLICATED + SINGLE];

    private final AtomicBoolean writing = new AtomicBoolean();
    private TestingProcessCluster nodes;
    private Connection client;
    private Connection system;

    @AfterEach
    void stop() throws InterruptedException {
        writing.set(false);
        for (Connection connection : new Connection[] {client, system}) {
            if (connection != null) {
                connection.close();
            }
        }
        nodes.close();
    }

    @Test
    void growsRestsAndReplacesALostNode() throws Exception {
        startThree();
        Future<?> writer = write(acknowledged.length, false);
        for (int node = 3; node < 6; node++) {
            nodes.start(node);
        }
        await("six nodes").until(() -> plan().path("nodes").size() == 6);
        JsonNode spread = awaitRest(6);
        assertThat(spread.path("nodes")).allSatisfy(node -> {
            assertThat(node.path("replicas").asInt()).isBetween(1, 5);
            assertThat(node.path("single_replica_streams").asInt()).isPositive();
        });
        // The plan sets preferred leaders, and a group's leader changes at most once a minute.
        await("a new node leads").until(this::aNewNodeLeads);
        await("the replicas that left are deleted")
                .untilAsserted(() -> assertThat(nodes.home(0).resolve("store/jetstream/groups/.deleted"))
                        .isEmptyDirectory());
        verify(writer, acknowledged.length);

        writer = write(REPLICATED, true);
        nodes.kill(0);
        await("the other node of its zone has every group").untilAsserted(() -> {
            JsonNode plan = plan();
            assertThat(plan.at("/nodes/0/replicas").asInt(-1)).as("%s", plan).isZero();
            assertThat(plan.at("/nodes/3/replicas").asInt()).isEqualTo(6);
            assertThat(plan.path("moves")).isEmpty();
            assertThat(metricsOf(plan)).contains("penstock_balancer_obstacles{kind=\"single_replica\"} 1");
        });
        await("the five other nodes vote on the metadata").untilAsserted(() -> {
            for (int node = 1; node < 6; node++) {
                JsonNode metadata = nodes.node(node).json("raftz?group=_meta_").findPath("_meta_");
                assertThat(metadata.path("state").asText()).isIn("LEADER", "FOLLOWER");
                assertThat(metadata.path("quorum_needed").asInt()).isEqualTo(3);
            }
        });
        // With a second zone gone, every group and the metadata depend on the new replicas.
        nodes.kill(2);
        nodes.kill(5);
        verify(writer, REPLICATED);
        await("the metadata has a leader").until(() -> plan().has("leader"));
    }

    private void startThree() throws Exception {
        nodes = new TestingProcessCluster(directory, 6, null, null);
        nodes.founders(3);
        nodes.jetStream("loops: 2, replace_after: \"3s\"");
        for (int node = 0; node < 3; node++) {
            nodes.start(node);
        }
        nodes.awaitReady();
        client = connect("a");
        system = connect("sys");
        await("three nodes").until(() -> isBalanced(plan(), 3));
        for (int i = 0; i < acknowledged.length; i++) {
            String config = "{\"name\":\"S%d\",\"num_replicas\":%d}".formatted(i, i < REPLICATED ? 3 : 1);
            Message made = client.request(
                    "$JS.API.STREAM.CREATE.S" + i,
                    config.getBytes(StandardCharsets.UTF_8),
                    TestingProcessCluster.PATIENCE);
            assertThat(JSON.readTree(made.getData()).path("error")).isEmpty();
        }
    }

    private Connection connect(String user) throws Exception {
        return Nats.connect(Options.builder()
                .server("nats://127.0.0.1:" + nodes.node(1).port("nats"))
                .userInfo(user, user)
                .connectionTimeout(TestingProcessCluster.PATIENCE)
                .build());
    }

    private static ConditionFactory await(String what) {
        return Awaitility.await(what).atMost(TestingProcessCluster.PATIENCE).pollInterval(Duration.ofMillis(250));
    }

    private boolean aNewNodeLeads() throws Exception {
        List<JsonNode> leaders = plan().findValues("leaders");
        return leaders.stream().skip(3).anyMatch(count -> count.asInt() > 0);
    }

    private JsonNode plan() throws Exception {
        Message answer = system.request("$JS.API.META.BALANCER.INFO", null, Duration.ofSeconds(2));
        return answer == null ? JSON.createObjectNode() : JSON.readTree(answer.getData());
    }

    private String metricsOf(JsonNode plan) throws Exception {
        return nodes.node(Integer.parseInt(plan.path("leader").asText().substring(1)))
                .get("metrics")
                .body();
    }

    private static boolean isBalanced(JsonNode plan, int nodes) {
        return plan.path("nodes").size() == nodes && plan.path("state").asText().equals("balanced");
    }

    /** Waits until the plan stays empty for longer than the time between two rounds. */
    private JsonNode awaitRest(int count) {
        return await("rest")
                .during(Duration.ofSeconds(4))
                .until(this::plan, plan -> isBalanced(plan, count) && nobodyIsSpared(plan));
    }

    /** The balancer moves nothing to a node that is settling or busy, as a new process on a starved machine is. */
    private static boolean nobodyIsSpared(JsonNode plan) {
        return plan.path("nodes")
                .valueStream()
                .filter(node -> node.path("replicas").asInt() == 0
                        || node.path("single_replica_streams").asInt() == 0)
                .allMatch(node -> node.path("state").asText().equals("online")
                        && node.path("busy_percent").asInt() < IDLE_PERCENT);
    }

    /** Publishes to the first streams in turn until told to stop, and then once more to each. */
    private Future<?> write(int streams, boolean duringFault) {
        writing.set(true);
        FutureTask<Void> task = new FutureTask<>(() -> {
            JetStream js = client.jetStream();
            for (boolean more = true; more; ) {
                more = writing.get();
                for (int i = 0; i < streams; i++) {
                    publish(js, i, duringFault);
                }
            }
            return null;
        });
        Thread.ofPlatform().daemon().start(task);
        return task;
    }

    /** A publish that meets a killed node is sent again with the same id, as the guide tells clients to. */
    private void publish(JetStream js, int stream, boolean duringFault) throws Exception {
        String text = Long.toString(acknowledged[stream] + 1);
        // These options have a timeout of their own, 2 s by default.
        PublishOptions id = PublishOptions.builder()
                .messageId(text)
                .streamTimeout(duringFault ? Duration.ofSeconds(2) : TestingClient.PATIENCE)
                .build();
        Callable<PublishAck> send = () -> js.publish("S" + stream, text.getBytes(StandardCharsets.UTF_8), id);
        ConditionFactory paced =
                await("an acknowledgement of S" + stream).pollInSameThread().pollDelay(Duration.ofMillis(20));
        PublishAck ack =
                (duringFault ? paced.ignoreExceptionsInstanceOf(IOException.class) : paced).until(send, any -> true);
        assertThat(ack.getSeqno()).isEqualTo(++acknowledged[stream]);
    }

    private static List<String> read(JetStreamManagement management, String stream, int count) throws Exception {
        List<String> texts = new ArrayList<>();
        for (int sequence = 1; sequence <= count; sequence++) {
            texts.add(new String(management.getMessage(stream, sequence).getData(), StandardCharsets.UTF_8));
        }
        return texts;
    }

    private void verify(Future<?> writer, int streams) throws Exception {
        writing.set(false);
        writer.get();
        JetStreamManagement management = client.jetStreamManagement(JetStreamOptions.builder()
                .requestTimeout(TestingClient.PATIENCE)
                .build());
        for (int i = 0; i < streams; i++) {
            String stream = "S" + i;
            List<String> sent = LongStream.rangeClosed(1, acknowledged[i])
                    .mapToObj(Long::toString)
                    .toList();
            assertThat(read(management, stream, sent.size())).isEqualTo(sent);
        }
    }
}
