package io.penstock.jetstream.consumer;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimCluster.Inbox;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What consumers promise on one node holds on three, whichever leads. */
class ReplicatedConsumersTest {
    private static final String EXPLICIT = "\"ack_policy\":\"explicit\"";

    private final TestingSimCluster nodes = new TestingSimCluster(41);

    private static String consumer(String name, String more) {
        return "{\"stream_name\":\"S\",\"config\":{\"durable_name\":\"" + name + "\"," + more + "}}";
    }

    private static String filtered(String filter) {
        return EXPLICIT + ",\"filter_subject\":\"" + filter + "\"";
    }

    private int createAt(String node, String name, String more) {
        return error(TestingSimNode.json(
                nodes.requestAt(node, 5 * SECOND, "$JS.API.CONSUMER.CREATE.S." + name, consumer(name, more))));
    }

    private List<String> names() {
        return nodes.api("CONSUMER.NAMES.S", "")
                .path("consumers")
                .valueStream()
                .map(JsonNode::asText)
                .toList();
    }

    private void stepDown() {
        nodes.moveLeader(nodes.follower());
    }

    @Test
    void consumersOfAWorkqueueMustNotOverlapWhoeverIsAskedAndWhoeverLeads() {
        nodes.create("S", "\"subjects\":[\"w.>\"],\"retention\":\"workqueue\"");
        assertThat(createAt("n1", "a", filtered("w.*.x"))).isZero();
        for (String leader : nodes.nodes.keySet()) {
            if (!nodes.awaitLeader().name.equals(leader)) {
                nodes.moveLeader(leader);
            }
            for (String asked : nodes.nodes.keySet()) {
                assertThat(createAt(asked, "wide", filtered("w.>"))).isEqualTo(10100);
                assertThat(createAt(asked, "all", EXPLICIT)).isEqualTo(10099);
                assertThat(createAt(asked, "b", filtered("w.y.z"))).isZero();
                assertThat(createAt(asked, "a", filtered("w.>"))).isEqualTo(10100);
                assertThat(createAt(asked, "none", "\"ack_policy\":\"none\"")).isEqualTo(10084);
                assertThat(createAt(asked, "late", EXPLICIT + ",\"deliver_policy\":\"new\""))
                        .isEqualTo(10101);
            }
            assertThat(names()).containsExactly("a", "b");
        }
    }

    @Test
    void ofTwoOverlappingConsumersThatAreAskedForAtOnceOneIsMade() {
        nodes.create("S", "\"subjects\":[\"w.>\"],\"retention\":\"workqueue\"");
        Inbox box = nodes.inbox();
        nodes.send("$JS.API.CONSUMER.CREATE.S.narrow", box.subject, consumer("narrow", filtered("w.*.x")));
        nodes.send("$JS.API.CONSUMER.CREATE.S.wide", box.subject, consumer("wide", filtered("w.>")));
        nodes.cluster.run(SECOND);
        assertThat(box.messages).extracting(m -> error(TestingSimNode.json(m))).containsExactlyInAnyOrder(0, 10100);
        stepDown();
        assertThat(names()).hasSize(1);
    }

    @Test
    void keyedMessagesThatWaitForTheLogKeepTheirPayloadsWhileReadBuffersAreReused() {
        nodes.create("S", "\"subjects\":[\"s.>\",\"filler\"]");
        List<String> payloads = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            payloads.add("payload " + i);
            nodes.publish("s." + i, payloads.getLast(), "s" + i);
            nodes.publish("filler", "x".repeat(140_000), "filler" + i);
        }
        nodes.runWithCheckpoints(2);
        nodes.createConsumer("S", "c", filtered("s.>") + ",\"metadata\":{\"penstock.key_token\":\"2\"}");

        Inbox box = nodes.pull("S", "c", "100");
        nodes.cluster.run(SECOND);

        assertThat(box.messages).extracting(Message::payload).isEqualTo(payloads);
    }

    @Test
    void aNewFilterIsCountedAtOnceAndByTheNextLeader() {
        nodes.create("S", "\"subjects\":[\"foo.*\"]");
        nodes.publish("foo.a", "a", "a");
        nodes.publish("foo.b", "b", "b");
        assertThat(nodes.createConsumer("S", "c", EXPLICIT).path("num_pending").asInt())
                .isEqualTo(2);
        assertThat(nodes.createConsumer("S", "c", filtered("foo.b"))
                        .path("num_pending")
                        .asInt())
                .isOne();
        stepDown();
        assertThat(nodes.api("CONSUMER.INFO.S.c", "").path("num_pending").asInt())
                .isOne();
    }

    @Test
    void theAnswerToAnAckComesWhenTheWorkqueueHasRoomAgain() {
        nodes.create(
                "S",
                "\"subjects\":[\"w.>\"],\"retention\":\"workqueue\",\"discard\":\"new\",\"max_msgs_per_subject\":1,"
                        + "\"discard_new_per_subject\":true");
        nodes.createConsumer("S", "c", EXPLICIT);
        for (int i = 0; i < 200; i++) {
            assertThat(nodes.publish("w.a", "v" + i, "id" + i).get("error")).isNull();
            Inbox box = nodes.pull("S", "c", "1");
            Message message = box.await(5 * SECOND);
            assertThat(message.payload()).isEqualTo("v" + i);
            String ack = message.reply();
            nodes.send(ack, box.subject, "");
            box.await(5 * SECOND);
            box.close();
            assertThat(nodes.stream("S").machine().store().state().messages()).isZero();
            if (i % 50 == 49) {
                stepDown();
            }
        }
    }

    /** Each leader is stalled on a request for flow control when it goes; the answer reaches only the next one. */
    @Test
    void aPushConsumerWithFlowControlGoesOnThoughEachLeaderLeavesARequestOpen() {
        int count = 150;
        nodes.create("S", "\"subjects\":[\"s.>\"]");
        for (int i = 1; i <= count; i++) {
            nodes.publish("s.1", "x".repeat(100_000), "id" + i);
        }
        Inbox box = nodes.inbox();
        nodes.createConsumer(
                "S",
                "p",
                "\"deliver_subject\":\"" + box.subject
                        + "\",\"ack_policy\":\"none\",\"flow_control\":true,\"idle_heartbeat\":" + SECOND);
        List<Integer> sequences = new ArrayList<>();
        for (int change = 0; change < 4; change++) {
            int before = sequences.size();
            nodes.cluster.run(2 * SECOND);
            List<String> open = receive(box, sequences);
            assertThat(open).isNotEmpty();
            assertThat(sequences.size()).isGreaterThan(before).isLessThan(count);
            stepDown();
            open.forEach(request -> nodes.send(request, null, ""));
        }
        nodes.cluster.pollUntil(
                () -> {
                    receive(box, sequences).forEach(request -> nodes.send(request, null, ""));
                    return sequences.size() >= count;
                },
                SECOND);
        assertThat(sequences).hasSize(count).isSorted().doesNotHaveDuplicates();
    }

    /** Notes the stream sequences of what came; answers the subjects on which flow control waits for an answer. */
    private static List<String> receive(Inbox box, List<Integer> sequences) {
        List<String> requests = new ArrayList<>();
        for (Message message : box.messages) {
            if (message.status().startsWith("100 FlowControl")) {
                requests.add(message.reply());
            } else if (message.status().isEmpty()) {
                String[] tokens = message.reply().split("\\.", -1);
                sequences.add(Integer.parseInt(tokens[tokens.length - 4]));
            }
        }
        box.messages.clear();
        return requests;
    }
}
