package io.penstock.jetstream.account;

import static io.penstock.jetstream.Answers.error;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.Management;
import io.penstock.broker.internal.Restriction;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.host.DroppedPublishes;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What each restriction does to streams and consumers, in virtual time. */
class RestrictedAccountTest {
    private static final long SECOND = 1_000_000_000L;
    private static final String NEXT = "$JS.API.CONSUMER.MSG.NEXT.S.c";

    private final TestingSimNode node = new TestingSimNode().start();

    @BeforeEach
    void fill() {
        node.createStream("S", "\"allow_atomic\":true,\"allow_batched\":true,\"max_bytes\":10000");
        node.publish("S", "one");
        node.publish("S", "two");
    }

    private void restrict(String level) {
        Restriction restriction = Restriction.of(List.of("penstock-restriction:" + level + ":payment_overdue"));
        node.limits = TestingSimNode.UNLIMITED.withPlan(false, restriction);
        node.hosts.enable("A", node.client, node.limits);
        node.loop.runAll();
    }

    private static void assertRestricted(JsonNode answer) {
        assertThat(error(answer)).as(String.valueOf(answer)).isEqualTo(10002);
        assertThat(answer.at("/error/description").asText()).endsWith("is in force: payment_overdue");
    }

    private int messages(String stream) {
        return node.api("STREAM.INFO." + stream, "").at("/state/messages").asInt();
    }

    private JsonNode resize(long maxBytes) {
        return node.api("STREAM.UPDATE.S", "{\"name\":\"S\",\"max_bytes\":" + maxBytes + "}");
    }

    @Test
    void noKindOfPublishIsStoredUntilTheRestrictionIsLifted() {
        node.request("S", "staged", "Nats-Batch-Id", "open", "Nats-Batch-Sequence", "1");
        restrict("block_growth");

        assertRestricted(node.publish("S", "plain"));
        assertRestricted(
                node.publish("S", "x", "Nats-Batch-Id", "open", "Nats-Batch-Sequence", "2", "Nats-Batch-Commit", "1"));
        Inbox fast = node.inbox("i.>");
        node.send("S", "i.b.10.fail.1.0.$FI", "x");
        node.loop.runAll();
        assertRestricted(TestingSimNode.json(fast.take()));
        node.crash();
        assertRestricted(node.publish("S", "after a restart"));
        assertThat(messages("S")).isEqualTo(2);

        restrict("none");
        assertThat(node.publish("S", "three").path("seq").asInt()).isEqualTo(3);
    }

    @Test
    void streamsShrinkButDoNotGrow() {
        restrict("block_growth");

        assertRestricted(node.createStream("T", ""));
        assertRestricted(node.api("STREAM.RESTORE.T", "{\"config\":{\"name\":\"T\"},\"state\":{}}"));
        assertRestricted(resize(10_001));
        assertRestricted(resize(-1));
        assertThat(error(resize(5_000))).isZero();
        assertThat(error(node.createStream("S", "\"max_bytes\":5000"))).isZero();
        assertThat(error(node.createConsumer("S", "c", "\"ack_policy\":\"explicit\"")))
                .isZero();
        assertThat(node.request(NEXT, "1").payload()).isEqualTo("one");
        assertThat(error(node.api("STREAM.MSG.DELETE.S", "{\"seq\":1}"))).isZero();
        assertThat(node.api("STREAM.PURGE.S", "").path("purged").asInt()).isOne();
        assertThat(error(node.api("STREAM.DELETE.S", ""))).isZero();
    }

    @Test
    void keysAndObjectsThatExistCanBeDeleted() {
        node.createStream("KV_b", "\"subjects\":[\"$KV.b.>\"],\"max_msgs_per_subject\":1,\"allow_rollup_hdrs\":true");
        node.createStream("OBJ_b", "\"subjects\":[\"$O.b.>\"],\"allow_rollup_hdrs\":true");
        node.publish("$KV.b.k", "value");
        node.publish("$O.b.M.o", "{\"name\":\"o\"}", "Nats-Rollup", "sub");
        restrict("block_growth");

        assertRestricted(node.publish("$KV.b.k", "other"));
        assertRestricted(node.publish("$KV.b.k", "with data", "KV-Operation", "DEL"));
        assertRestricted(node.publish("$KV.b.absent", "", "KV-Operation", "DEL"));
        assertThat(error(node.publish("$KV.b.k", "", "KV-Operation", "DEL"))).isZero();
        assertThat(error(node.publish("$KV.b.k", "", "KV-Operation", "PURGE", "Nats-Rollup", "sub")))
                .isZero();

        assertRestricted(node.publish("$O.b.M.o", "{\"name\":\"p\"}", "Nats-Rollup", "sub"));
        assertThat(error(node.publish("$O.b.M.o", "{\"name\":\"o\",\"deleted\":true}", "Nats-Rollup", "sub")))
                .isZero();
        assertRestricted(node.publish("$O.b.M.o", "{\"name\":\"longer\",\"deleted\":true}", "Nats-Rollup", "sub"));
    }

    @Test
    void underASuspensionOnlyTheControlPlaneDeletesAKey() {
        node.createStream("KV_b", "\"subjects\":[\"$KV.b.>\"],\"max_msgs_per_subject\":1");
        node.publish("$KV.b.k", "value");
        restrict("stop_all");

        assertRestricted(node.publish("$KV.b.k", "", "KV-Operation", "DEL"));

        Inbox management = node.inbox(Management.INBOX_PREFIX + "1");
        node.send("$KV.b.k", management.subject, "", "KV-Operation", "DEL");
        node.loop.runAll();
        assertThat(error(TestingSimNode.json(management.take()))).isZero();
    }

    @Test
    void aDroppedPublishIsAnsweredOnlyWhereAStreamWouldHaveAnswered() {
        restrict("stop_publish");
        DroppedPublishes restrictions = new DroppedPublishes(node.hosts);
        Inbox inbox = node.inbox();

        restrictions.restricted("A", "some.service", inbox.subject);
        restrictions.restricted("B", "S", inbox.subject);
        restrictions.restricted("A", "S", inbox.subject);
        node.loop.runAll();

        assertThat(inbox.messages).hasSize(1);
        assertRestricted(TestingSimNode.json(inbox.take()));
    }

    @Test
    void aPublishAboveThePayloadLimitIsAnsweredForAStreamThatAcknowledges() {
        node.create("QUIET", "'no_ack':true");
        DroppedPublishes dropped = new DroppedPublishes(node.hosts);
        Inbox inbox = node.inbox();

        dropped.tooLarge("A", "QUIET", inbox.subject, 1024);
        dropped.restricted("A", "S", inbox.subject);
        node.loop.runAll();
        assertThat(inbox.messages).isEmpty();

        for (int answers : List.of(256, 512)) {
            for (int i = 0; i < 257; i++) {
                dropped.tooLarge("A", "S", inbox.subject, 1024);
            }
            node.loop.runAll();
            assertThat(inbox.messages).hasSize(answers);
        }
        JsonNode answer = TestingSimNode.json(inbox.take());
        assertThat(error(answer)).isEqualTo(10054);
        assertThat(answer.at("/error/description").asText()).contains("1024 bytes");
        assertThat(answer.get("stream").asText()).isEqualTo("S");
    }

    @Test
    void theInactivityThresholdStartsAgainAfterASuspension() {
        node.createConsumer("S", "c", "\"inactive_threshold\":3000000000");
        node.loop.advance(2 * SECOND);
        restrict("stop_all");
        node.loop.advance(100 * SECOND);
        node.crash();
        node.loop.advance(100 * SECOND);

        restrict("none");
        node.loop.advance(2 * SECOND);
        assertThat(error(node.api("CONSUMER.INFO.S.c", ""))).isZero();
        node.loop.advance(2 * SECOND);
        assertThat(error(node.api("CONSUMER.INFO.S.c", ""))).isEqualTo(10014);
    }

    @Test
    void nothingIsDeliveredOrGivenUpDuringASuspension() {
        // A subscriber that stays, as one in an importing account would.
        Inbox pushed = node.inbox("out");
        node.createConsumer(
                "S",
                "c",
                "\"ack_policy\":\"explicit\",\"ack_wait\":1000000000,\"max_deliver\":2,\"deliver_subject\":\"out\"");
        node.createConsumer("S", "p", "\"ack_policy\":\"explicit\"");
        assertThat(pushed.messages).hasSize(2);
        restrict("stop_all");

        node.loop.advance(100 * SECOND);
        assertThat(node.request("$JS.API.CONSUMER.MSG.NEXT.S.p", "1")).isNull();
        assertThat(pushed.messages).hasSize(2);
        assertThat(node.api("CONSUMER.INFO.S.c", "").path("num_ack_pending").asInt())
                .isEqualTo(2);

        restrict("none");
        node.loop.advance(SECOND / 2);
        assertThat(pushed.messages).extracting(Message::payload).containsExactly("one", "two", "one", "two");
    }

    @Test
    void messagesStillExpireDuringASuspension() {
        node.createStream("AGED", "\"max_age\":10000000000");
        node.publish("AGED", "x");
        restrict("stop_all");

        node.loop.advance(11 * SECOND);

        assertThat(messages("AGED")).isZero();
        assertThat(messages("S")).isEqualTo(2);
    }
}
