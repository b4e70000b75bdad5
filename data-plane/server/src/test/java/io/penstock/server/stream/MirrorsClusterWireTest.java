package io.penstock.server.stream;

import static io.penstock.server.TestingClient.PATIENCE;
import static io.penstock.server.TestingClient.eventually;
import static io.penstock.server.TestingClient.numbers;
import static io.penstock.server.stream.TestingRelay.TO_OURS;
import static io.penstock.server.stream.TestingRelay.TO_REFERENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProcessCluster;
import io.penstock.server.TestingProgram;
import io.penstock.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mirrors and sources on three nodes, and with a real nats-server as the other end. */
@Tag("wire")
class MirrorsClusterWireTest {
    @TempDir
    private static Path directory;

    private static TestingProcessCluster nodes;

    /** Connected to n0, which no test stops. */
    private static TestingClient ours;

    @BeforeAll
    static void form() throws IOException, InterruptedException {
        nodes = new TestingProcessCluster(directory, 3, null, null);
        nodes.startAll();
        ours = TestingClient.connect(nodes.node(0), "a");
    }

    @AfterAll
    static void stop() {
        ours.close();
        nodes.close();
    }

    @Test
    void aReplicatedMirrorStartsAtItsOriginsFirstSequence() throws Exception {
        ours.stream("LATE", "'first_seq':5000001,'num_replicas':3");
        ours.publish("LATE", 1, 1_000);

        ours.stream("LATE_COPY", "'mirror':{'name':'LATE'},'num_replicas':3");

        assertThat(ours.texts("LATE_COPY", 1_000)).isEqualTo(numbers(1, 1_000));
        JsonNode state = ours.awaitMessages("LATE_COPY", 1_000).path("state");
        assertThat(state.path("first_seq").asLong()).isEqualTo(5_000_001);
        assertThat(state.path("num_deleted").asLong()).isZero();
    }

    /** Node n2 has the origin of one pair and the target of the other. */
    @Test
    void nothingIsLostOrDoubledWhenEitherEndIsKilled() throws Exception {
        ours.stream("ORIGIN", on("c"));
        ours.stream("MIRROR", "'mirror':{'name':'ORIGIN'}," + on("a"));
        ours.stream("QUEUE", "'retention':'workqueue'," + on("a"));
        ours.stream("HUB", "'sources':[{'name':'QUEUE'}]," + on("c"));
        ours.publish("ORIGIN", 1, 2_000);
        ours.publish("QUEUE", 1, 2_000);

        nodes.kill(2);
        ours.publish("QUEUE", 2_001, 4_000);
        ours.await("STREAM.STATUS.MIRROR", "/mirror/stall_reason", "origin_unreachable");
        assertThat(ours.ask("STREAM.INFO.QUEUE", "").at("/state/messages").asLong())
                .isGreaterThanOrEqualTo(2_000);
        nodes.start(2);
        nodes.awaitReady();
        ours.awaitMessages("ORIGIN", 2_000);
        ours.publish("ORIGIN", 2_001, 2_100);

        assertThat(ours.texts("MIRROR", 2_100)).isEqualTo(numbers(1, 2_100));
        assertThat(ours.texts("HUB", 4_000)).isEqualTo(numbers(1, 4_000));
        ours.awaitMessages("QUEUE", 0);
        ours.await("STREAM.STATUS.MIRROR", "/mirror/state", "current");
    }

    @Test
    void totalsAndSchedulesOutliveAChangeOfLeader() throws Exception {
        ours.stream("COUNTS", "'allow_msg_counter':true,'num_replicas':3");
        ours.stream("TOTAL", "'allow_msg_counter':true,'sources':[{'name':'COUNTS'}],'num_replicas':3");
        ours.stream("PLANS", "'subjects':['plans.*'],'allow_msg_schedules':true,'num_replicas':3");
        Headers increment = new Headers().add("Nats-Incr", "21");
        Headers schedule = new Headers().add("Nats-Schedule", "@every 1s").add("Nats-Schedule-Target", "plans.due");
        ours.request("COUNTS", increment, "", PATIENCE);
        ours.request("plans.tick", schedule, "", PATIENCE);
        ours.awaitMessages("TOTAL", 1);

        for (String stream : List.of("COUNTS", "TOTAL", "PLANS")) {
            String leader = ours.await("STREAM.INFO." + stream, "/config/name", stream)
                    .at("/cluster/leader")
                    .asText();
            nodes.awaitWhole(0, stream, 3);
            ours.require("STREAM.LEADER.STEPDOWN." + stream, "");
            eventually()
                    .until(() -> !ours.attempt("STREAM.INFO." + stream)
                            .at("/cluster/leader")
                            .asText(leader)
                            .equals(leader));
        }

        assertThat(ours.request("COUNTS", increment, "", PATIENCE).path("val").asText())
                .isEqualTo("42");
        assertThat(ours.texts("TOTAL", 2)).containsExactly("{\"val\":\"21\"}", "{\"val\":\"42\"}");
        long fired = ours.require("STREAM.INFO.PLANS", "").at("/state/last_seq").asLong();
        eventually()
                .until(() ->
                        ours.attempt("STREAM.INFO.PLANS").at("/state/last_seq").asLong() > fired);
    }

    private static String on(String zone) {
        return "'placement':{'tags':['az:" + zone + "']}";
    }

    @Test
    void natsServerIsOriginAndTargetOfOurStreams() throws Exception {
        Path home = directory.resolve("reference");
        int leafPort = FreePorts.take(1).getFirst();
        String configuration = """
                jetstream { store_dir: "%s", domain: real }
                leafnodes { listen: "127.0.0.1:%d", compression: off }
                """.formatted(home.resolve("store"), leafPort);
        // The relay reaches one node, so our streams are placed there.
        try (TestingNodeProcess server = TestingProgram.REFERENCE.start(home, configuration);
                TestingClient real = TestingClient.connect(server, "a");
                TestingRelay _ = new TestingRelay(
                        leafPort, nodes.routePort(0), nodes.node(0).port("nats"))) {
            copy("R", real, "'storage':'file'", ours, on("a"), TO_REFERENCE);
            copy("O", ours, on("a"), real, "'storage':'file'", TO_OURS);
        }
    }

    /** Mirrors a stream with a gap, and sources it together with a work queue that is longer than the ack window. */
    private static void copy(
            String name, TestingClient origin, String there, TestingClient target, String here, String external)
            throws Exception {
        String queue = name + "_QUEUE";
        origin.stream(name, there);
        origin.stream(queue, "'retention':'workqueue'," + there);
        origin.publish(name, 0, 3);
        origin.require("STREAM.MSG.DELETE." + name, "{'seq':1}");
        origin.publish(queue, 1, 2_500);

        target.stream(name + "_MIRROR", "'mirror':{'name':'%s',%s},%s".formatted(name, external, here));
        target.stream(
                name + "_MERGED",
                "'sources':[{'name':'%s',%s},{'name':'%s',%s}],%s".formatted(name, external, queue, external, here));
        target.awaitMessages(name + "_MIRROR", 3);
        origin.publish(name, 4, 5);

        assertThat(positions(target.read(name + "_MIRROR", 5))).isEqualTo(positions(origin.read(name, 5)));
        List<Message> merged = target.read(name + "_MERGED", 2_505);
        assertThat(textsOf(merged, name)).isEqualTo(numbers(1, 5));
        assertThat(textsOf(merged, queue)).isEqualTo(numbers(1, 2_500));
        origin.awaitMessages(queue, 0);
        target.require("STREAM.DELETE." + name + "_MERGED", "");
        origin.await("CONSUMER.NAMES." + queue, "/total", 0);
    }

    private static List<String> positions(List<Message> messages) {
        return messages.stream()
                .map(each -> each.getSubject() + " " + each.metaData().streamSequence() + " "
                        + each.metaData().timestamp() + " " + TestingClient.text(each))
                .toList();
    }

    private static List<String> textsOf(List<Message> messages, String subject) {
        return messages.stream()
                .filter(each -> each.getSubject().equals(subject))
                .map(TestingClient::text)
                .toList();
    }
}
