package io.penstock.jetstream.schedule;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.storage.StoredMessage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ScheduleTest {
    private final TestingSimNode node = new TestingSimNode().start();

    private static final String CONFIG = "'subjects':['s.*','t.*'],'allow_msg_schedules':true,'allow_msg_ttl':true";

    @BeforeEach
    void scheduleStream() {
        node.create("S", CONFIG);
    }

    private JsonNode schedule(String subject, String pattern, String... more) {
        List<String> headers = new ArrayList<>(List.of(more));
        headers.addAll(List.of("Nats-Schedule", pattern, "Nats-Schedule-Target", "t.x"));
        return node.publish(subject, subject, headers.toArray(String[]::new));
    }

    private String in(long seconds) {
        return "@at " + GoTime.format(node.loop.now() + seconds * SECOND);
    }

    private List<StoredMessage> fired() {
        return Stored.messages(node.stream("S")).stream()
                .filter(m -> m.subject().equals("t.x"))
                .toList();
    }

    private JsonNode status() {
        return node.api("STREAM.STATUS.S", "").get("schedules");
    }

    @Test
    void firesOnceAtItsTimeAndRemovesItself() {
        schedule("s.a", in(60), "Own", "kept", "Nats-Msg-Id", "id", "Nats-Schedule-TTL", "1h");
        assertThat(Stored.header(Stored.messages(node.stream("S")).getFirst(), "Nats-Rollup"))
                .isEqualTo("sub");
        node.loop.advance(59 * SECOND);
        node.checkpoint();
        node.crash();
        assertThat(fired()).isEmpty();
        node.loop.advance(2 * SECOND);
        node.crash();
        node.loop.advance(60 * SECOND);
        assertThat(Stored.messages(node.stream("S")))
                .singleElement()
                .satisfies(
                        m -> assertThat(new String(m.headers(), StandardCharsets.UTF_8))
                                .isEqualTo(
                                        "NATS/1.0\r\nOwn: kept\r\nNats-Scheduler: s.a\r\nNats-Schedule-Next: purge\r\nNats-TTL: 1h\r\n\r\n"));
        assertThat(status().get("count").asInt()).isZero();
    }

    @Test
    void firingsKeepToTheEgressRateUntilItIsLifted() {
        node.client.egressRate = 1000;
        node.publish("s.a", "x".repeat(60_000), "Nats-Schedule", "@every 1s", "Nats-Schedule-Target", "t.x");
        node.loop.advance(100 * SECOND);
        assertThat(fired()).hasSize(2);

        node.client.egressRate = -1;
        node.loop.advance(5 * SECOND);
        assertThat(fired()).hasSizeGreaterThan(5);
    }

    @Test
    void repeatsAndCollapsesMissedFiringsIntoOne() {
        schedule("s.a", "@every 10s");
        node.loop.advance(35 * SECOND);
        assertThat(fired()).hasSize(3);
        node.update("S", CONFIG + ",'metadata':{'penstock.suspended':'true'}");
        node.loop.advance(100 * SECOND);
        assertThat(fired()).hasSize(3);
        node.update("S", CONFIG);
        node.loop.advance(9 * SECOND);
        assertThat(fired()).hasSize(4);
    }

    @Test
    void firesByTheClockOfItsZone() {
        assertThat(GoTime.format(node.loop.now())).startsWith("2027-01-15T08:00:00");
        schedule("s.a", "0 0 14 * * *", "Nats-Schedule-Time-Zone", "Asia/Kolkata");
        assertThat(status().get("next").asText()).isEqualTo("2027-01-15T08:30:00Z");
        node.loop.advance(1801 * SECOND);
        assertThat(fired())
                .singleElement()
                .satisfies(
                        m -> assertThat(Stored.header(m, "Nats-Schedule-Next")).isEqualTo("2027-01-16T08:30:00Z"));
    }

    @Test
    void samplesTheLastMessageOfItsSourceAndRollsUp() {
        schedule("s.a", "@every 10s", "Nats-Schedule-Source", "t.in", "Nats-Schedule-Rollup", "sub");
        node.loop.advance(11 * SECOND);
        assertThat(fired()).extracting(Stored::payload).containsExactly("s.a");
        node.publish("t.in", "old");
        node.publish("t.in", "new");
        node.loop.advance(10 * SECOND);
        assertThat(fired()).extracting(Stored::payload).containsExactly("new");
    }

    @Test
    void endsWhenItsMessageIsReplacedCancelledOrRemoved() {
        for (String name : List.of("replaced", "plain", "cancelled", "deleted", "purged", "old", "stays")) {
            schedule("s." + name, "@every 10s");
        }
        schedule("s.replaced", in(3600));
        node.publish("s.plain", "no schedule");
        node.publish("t.note", "", "Nats-Scheduler", "s.cancelled", "Nats-Schedule-Next", "purge");
        node.api("STREAM.MSG.DELETE.S", json("{'seq':4}"));
        node.api("STREAM.PURGE.S", json("{'filter':'s.purged'}"));
        node.api("STREAM.PURGE.S", json("{'seq':7}"));
        assertThat(status().get("count").asInt()).isEqualTo(2);
        node.loop.advance(11 * SECOND);
        assertThat(fired()).extracting(Stored::payload).containsExactly("s.stays");
    }

    @Test
    void refusesInvalidSchedules() {
        assertThat(error(schedule("s.a", "@every 999ms"))).isEqualTo(10189);
        assertThat(error(schedule("s.a", "0 0 0 30 2 *"))).isEqualTo(10189);
        assertThat(error(schedule("s.a", "@every 1h", "Nats-Schedule-Time-Zone", "UTC")))
                .isEqualTo(10189);
        assertThat(error(schedule("s.a", "@daily", "Nats-Schedule-Time-Zone", "Mars/Olympus")))
                .isEqualTo(10223);
        assertThat(error(schedule("t.x", "@daily"))).isEqualTo(10190);
        assertThat(error(schedule("s.a", "@daily", "Nats-Schedule-Target", "elsewhere")))
                .isEqualTo(10190);
        assertThat(error(schedule("s.a", "@daily", "Nats-Schedule-TTL", "soon")))
                .isEqualTo(10191);
        assertThat(error(schedule("s.a", "@daily", "Nats-Rollup", "all"))).isEqualTo(10192);
        assertThat(error(schedule("s.a", "@daily", "Nats-Schedule-Source", "t.*")))
                .isEqualTo(10203);
        node.publish("t.plain", "stays");
        assertThat(error(node.publish("t.x", "", "Nats-Scheduler", "t.plain", "Nats-Schedule-Next", "purge")))
                .isEqualTo(10212);
        assertThat(node.payloads("S")).containsExactly("stays");
        assertThat(error(node.update("S", "'subjects':['s.*'],'allow_msg_ttl':true")))
                .isEqualTo(10052);
    }

    @Test
    void anAtomicBatchSetsSchedules() {
        node.update("S", CONFIG + ",'allow_atomic':true");
        assertThat(error(schedule(
                        "s.a", in(5), "Nats-Batch-Id", "b", "Nats-Batch-Sequence", "1", "Nats-Batch-Commit", "1")))
                .isZero();
        node.loop.advance(6 * SECOND);
        assertThat(node.payloads("S")).containsExactly("s.a");
        assertThat(fired()).hasSize(1);
    }

    @Test
    void waitsWhileTheAccountIsFull() {
        schedule("s.a", in(5));
        node.hosts.enable("A", node.client, new JetStreamLimits(-1, 100, -1, -1, -1, -1, -1, false, Map.of()));
        node.loop.advance(10 * SECOND);
        assertThat(fired()).isEmpty();
        assertThat(error(status())).isEqualTo(10002);
        node.hosts.enable("A", node.client, TestingSimNode.UNLIMITED);
        node.loop.advance(2 * SECOND);
        assertThat(fired()).hasSize(1);
    }

    @Test
    void reportsAFiringThatTheStreamRefuses() {
        schedule("s.a", in(5));
        node.update("S", CONFIG + ",'max_msg_size':10");
        node.loop.advance(60 * SECOND);
        assertThat(status().get("failed").asInt()).isEqualTo(1);
        assertThat(error(status())).isEqualTo(10054);
        assertThat(node.payloads("S")).containsExactly("s.a");
    }

    @Test
    void manySchedulesAreChargedListedAndCostNoRecordUntilDue() {
        long before = node.stream("S").machine().memoryBytes()
                - node.stream("S").machine().store().memoryBytes();
        for (int i = 0; i < 1000; i++) {
            node.send("s." + i, null, "", "Nats-Schedule", in(3600), "Nats-Schedule-Target", "t.x");
        }
        node.loop.runAll();
        assertThat(node.stream("S").machine().memoryBytes()
                        - node.stream("S").machine().store().memoryBytes())
                .isGreaterThan(before + 32_000);
        JsonNode page = node.api("STREAM.SCHEDULES.S", json("{'after':990,'limit':6}"));
        assertThat(page.at("/schedules/0/subject").asText()).isEqualTo("s.990");
        assertThat(node.api("STREAM.SCHEDULES.S", json("{'after':" + page.get("next") + "}"))
                        .get("schedules"))
                .hasSize(4);
        assertThat(node.api("STREAM.SCHEDULES.S", json("{'filter':'s.7'}")).get("schedules"))
                .hasSize(1);
        long entries = node.logOf("S").lastIndex();
        node.loop.advance(3599 * SECOND);
        assertThat(node.logOf("S").lastIndex()).isEqualTo(entries);
        node.loop.advance(2 * SECOND);
        assertThat(fired()).hasSize(1000);
        assertThat(node.logOf("S").lastIndex()).isLessThan(entries + 10);
    }

    @Test
    void firesInAStreamInMemory() {
        node.create("M", "'subjects':['m.*'],'allow_msg_schedules':true,'storage':'memory'");
        node.publish("m.a", "x", "Nats-Schedule", "@every 1s", "Nats-Schedule-Target", "m.b");
        node.loop.advance(3 * SECOND + SECOND / 2);
        assertThat(node.payloads("M")).hasSize(4);
    }

    @Test
    void aPromotedMirrorGoesOnWithItsOriginsSchedules() {
        node.create("M", "'mirror':{'name':'S'}");
        schedule("s.a", "@every 10s");
        schedule("s.b", in(5));
        node.loop.advance(15 * SECOND);
        node.api("STREAM.DELETE.S", "");
        node.update("M", CONFIG);
        node.loop.advance(4 * SECOND);
        assertThat(node.payloads("M")).containsExactly("s.a", "s.b", "s.b", "s.a");
        node.loop.advance(2 * SECOND);
        assertThat(node.payloads("M")).hasSize(5);
    }
}
