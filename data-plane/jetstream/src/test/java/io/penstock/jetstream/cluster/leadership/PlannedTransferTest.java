package io.penstock.jetstream.cluster.leadership;

import static io.penstock.jetstream.TestingMembers.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.TestingTraffic;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that never retries sees a planned leader transfer only as a delay. */
class PlannedTransferTest {
    private static final String STEP_DOWN = "$JS.API.STREAM.LEADER.STEPDOWN.S";
    private static final String PULL = "$JS.API.CONSUMER.MSG.NEXT.S.c";

    private final TestingMembers cluster = new TestingMembers(1, 3, 3, "");
    private String first;
    private TestingTraffic client;
    private int inboxes;

    @BeforeEach
    void createStream() {
        cluster.awaitGroups(3);
        cluster.create("S", 3, "");
        cluster.api("CONSUMER.CREATE.S.c", """
                {"stream_name":"S","config":{"durable_name":"c","ack_policy":"explicit"}}""");
        cluster.nodes.run(2 * SECOND);
        first = cluster.leader("S");
        client = cluster.members.get(
                        cluster.info("S").at("/cluster/replicas/0/name").asText())
                .traffic;
    }

    private List<Message> send(String subject, String body) {
        String inbox = "reply." + inboxes++;
        List<Message> answers = new ArrayList<>();
        cluster.client.subscribe(inbox, message -> answers.add(Message.of(message)));
        client.publish(subject, () -> cluster.client.publish(subject, inbox, new byte[0], body.getBytes(UTF_8)));
        return answers;
    }

    private void runMillis(int millis) {
        for (int i = 0; i < millis; i++) {
            client.read();
            cluster.nodes.run(SECOND / 1000);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void answersEachPublishPullAndAckOnceAndInOrder(boolean lameDuck) {
        List<List<Message>> published = new ArrayList<>();
        List<List<Message>> pulled = new ArrayList<>();
        List<List<Message>> acked = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
            if (i == 30 && lameDuck) {
                var _ = cluster.members.get(first).cluster.handOver();
            } else if (i == 30) {
                send(STEP_DOWN, "");
            }
            if (i < 200) {
                pulled.add(send(PULL, "1"));
                published.add(send("S.1", "m" + i));
            }
            if (acked.size() < pulled.size() && !pulled.get(acked.size()).isEmpty()) {
                Message message = pulled.get(acked.size()).getFirst();
                assertThat(message.status()).isEmpty();
                acked.add(send(message.reply(), ""));
            }
            runMillis(1);
        }

        assertThat(cluster.leader("S")).isNotEqualTo(first);
        for (int i = 0; i < 200; i++) {
            assertThat(published.get(i))
                    .extracting(Message::payload)
                    .singleElement()
                    .asString()
                    .contains(":" + (i + 1) + "}");
            assertThat(pulled.get(i)).extracting(Message::payload).containsExactly("m" + i);
            assertThat(acked.get(i)).extracting(Message::status).containsExactly("");
        }
    }

    @Test
    void aWaitingPullKeepsItsCountAndItsDeadline() {
        List<Message> pulled = send(PULL, "{\"batch\":3,\"expires\":2000000000,\"idle_heartbeat\":1000000000}");
        send("S.1", "before");
        runMillis(500);
        send(STEP_DOWN, "");
        runMillis(500);
        send("S.1", "after");
        runMillis(1100);

        assertThat(cluster.leader("S")).isNotEqualTo(first);
        assertThat(pulled).extracting(Message::payload).startsWith("before", "after");
        assertThat(pulled.getLast().status()).isEqualTo("408 Request Timeout");
        assertThat(pulled.getLast().header("Nats-Pending-Messages")).isEqualTo("1");
    }

    @Test
    void aBareCountStaysOneOnAPrioritizedConsumer() {
        cluster.api("CONSUMER.CREATE.S.p", """
                {"stream_name":"S","config":{"durable_name":"p","ack_policy":"explicit",
                 "priority_groups":["g"],"priority_policy":"prioritized"}}""");
        List<Message> pulled = send("$JS.API.CONSUMER.MSG.NEXT.S.p", "1");
        runMillis(100);
        send(STEP_DOWN, "");
        runMillis(500);
        send("S.1", "after");
        runMillis(100);

        assertThat(cluster.leader("S")).isNotEqualTo(first);
        assertThat(pulled).extracting(Message::payload).containsExactly("after");
    }

    @Test
    void pausesOnlyTheGroupsSubjectsAndOutlastsAStuckRoute() {
        client.flushed = new CompletableFuture<>();
        send(STEP_DOWN, "");
        runMillis(100);

        assertThat(List.of("S.1", PULL, "$JS.ACK.S.c.1.1.1.1.0", "$JS.FC.S.c.x", "$JS.API.STREAM.PURGE.S"))
                .allMatch(subject -> client.pauses.find("A", subject) != null)
                .allMatch(subject -> client.pauses.find("B", subject) == null);
        assertThat(List.of("other", ">", "$JS.ACK.", "$JS.API.", "$JS.API.DIRECT.GET.S", "$JS.API.STREAM.INFO.T"))
                .allMatch(subject -> client.pauses.find("A", subject) == null);
        runMillis(2200);
        assertThat(client.pauses.any()).isFalse();
        assertThat(cluster.leader("S")).isNotEqualTo(first);
    }

    @Test
    void aHoldEndsWhenItsLeaderHasCrashed() {
        send(STEP_DOWN, "");
        client.read();
        cluster.nodes.runUntil(client.pauses::any, SECOND);
        cluster.crash(first, false);
        List<Message> published = send("S.1", "");
        runMillis(3000);

        assertThat(published).singleElement().matches(answer -> answer.payload().contains("\"seq\":1"));
    }
}
