package io.penstock.jetstream.node;

import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.Answers;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.loop.clock.ClockWatch;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node alone whose wall clock jumps, in virtual time. */
public class WrongClockTest {
    public static final long MINUTE = 60 * SECOND;
    public static final long HOUR = 60 * MINUTE;
    public static final long DAY = 24 * HOUR;

    private final TestingSimNode node = new TestingSimNode().start();

    public static long lastTime(JsonNode info) {
        return ChronoUnit.NANOS.between(
                Instant.EPOCH, Instant.parse(info.at("/state/last_ts").asText()));
    }

    private void watchClock() {
        ClockWatch.startAlone(node.loops.clock, node.loops.watchClock());
    }

    private JsonNode info(String stream) {
        return node.api("STREAM.INFO." + stream, "");
    }

    private long messages(String stream) {
        return info(stream).at("/state/messages").asLong();
    }

    private void create(String stream, String more) {
        assertThat(Answers.error(node.createStream(stream, more))).isZero();
    }

    /** Publishes, and returns by how many whole seconds the message's time is wrong. */
    private long publishedWrongBy(String stream) {
        node.publish(stream, "m");
        return Math.round((lastTime(info(stream)) - node.loop.steady()) / 1e9);
    }

    @ParameterizedTest
    @ValueSource(longs = {DAY, -DAY})
    void aShortJumpExpiresAndFiresNothing(long jump) {
        watchClock();
        create("AGE", "\"max_age\":" + 10 * MINUTE);
        create("MEMORY", "\"storage\":\"memory\",\"max_age\":" + 10 * MINUTE);
        create("TTL", "\"allow_msg_ttl\":true,\"duplicate_window\":" + 10 * MINUTE);
        create("LATER", "\"subjects\":[\"later.>\"],\"allow_msg_schedules\":true");
        node.publish("AGE", "m");
        node.publish("MEMORY", "m");
        node.publish("TTL", "m", "Nats-TTL", "10m", "Nats-Msg-Id", "1");
        node.publish("later.plan", "m", "Nats-Schedule", "@every 10m", "Nats-Schedule-Target", "later.due");

        node.loop.setWallClockWrong(jump);
        node.loop.advance(4 * MINUTE);
        assertThat(publishedWrongBy("AGE")).isZero();
        assertThat(node.publish("TTL", "m", "Nats-Msg-Id", "1")
                        .path("duplicate")
                        .asBoolean())
                .isTrue();
        node.loop.setWallClockWrong(0);
        node.loop.advance(6 * MINUTE - SECOND);
        assertThat(new long[] {messages("AGE"), messages("MEMORY"), messages("TTL"), messages("LATER")})
                .containsExactly(2, 1, 1, 1);

        node.loop.advance(2 * SECOND);
        assertThat(new long[] {messages("AGE"), messages("MEMORY"), messages("TTL"), messages("LATER")})
                .containsExactly(1, 0, 0, 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "memory"})
    void aSuspensionExpiresOldMessagesButNotThoseThatCameAfterIt(String storage) {
        watchClock();
        create("S", "\"storage\":\"" + storage + "\",\"max_age\":" + HOUR);
        node.publish("S", "before");
        node.loop.advance(MINUTE);

        node.loop.setWallClockWrong(7 * DAY);
        node.loop.advance(MINUTE);
        node.publish("S", "after");
        node.loop.advance(6 * MINUTE);
        assertThat(info("S").at("/state/first_seq").asLong()).isEqualTo(2);
        assertThat(publishedWrongBy("S")).isEqualTo(7 * DAY / SECOND);

        node.loop.advance(54 * MINUTE - SECOND);
        assertThat(messages("S")).isEqualTo(2);
        node.loop.advance(3 * SECOND);
        assertThat(messages("S")).isOne();
        node.loop.advance(6 * MINUTE);
        assertThat(messages("S")).isZero();
    }

    @Test
    void aTtlThatBeganAfterASuspensionRunsInFull() {
        watchClock();
        create("IDLE", "\"allow_msg_ttl\":true");
        create("BUSY", "\"allow_msg_ttl\":true");
        node.publish("IDLE", "m", "Nats-TTL", "30m");
        node.loop.advance(MINUTE);
        node.loop.setWallClockWrong(7 * DAY);
        node.publish("BUSY", "m", "Nats-TTL", "30m");

        node.loop.advance(7 * MINUTE);
        assertThat(messages("IDLE")).isZero();
        node.loop.advance(23 * MINUTE);
        assertThat(messages("BUSY")).isOne();
        node.loop.advance(36 * MINUTE);
        assertThat(messages("BUSY")).isZero();
    }

    @Test
    void aClockThatWasBehindForLongExpiresNothingWhenItIsCorrected() {
        watchClock();
        node.loop.setWallClockWrong(-DAY);
        node.loop.advance(10 * MINUTE);
        create("S", "\"max_age\":" + HOUR);
        assertThat(publishedWrongBy("S")).isEqualTo(-DAY / SECOND);
        node.loop.advance(10 * MINUTE);

        node.loop.setWallClockWrong(0);
        node.loop.advance(50 * MINUTE - SECOND);
        assertThat(messages("S")).isOne();
        node.loop.advance(3 * SECOND);
        assertThat(messages("S")).isZero();
    }

    @Test
    void expiryAndSchedulesWaitWhileTheTimeIsAheadOfTheClock() {
        watchClock();
        create("S", "\"max_age\":" + MINUTE);
        create("LATER", "\"subjects\":[\"later.>\"],\"allow_msg_schedules\":true");
        node.publish("S", "m");
        node.publish("later.plan", "m", "Nats-Schedule", "@every 2m", "Nats-Schedule-Target", "later.due");
        node.loop.setWallClockWrong(-DAY);
        node.loop.advance(3 * MINUTE);
        assertThat(new long[] {messages("S"), messages("LATER")}).containsExactly(1, 1);
        node.loop.setWallClockWrong(0);
        node.loop.advance(3 * SECOND);
        assertThat(new long[] {messages("S"), messages("LATER")}).containsExactly(0, 2);
    }

    @Test
    void aPauseEndsAfterASuspension() {
        watchClock();
        create("S", "");
        node.publish("S", "m");
        TestingSimNode.Inbox delivered = node.inbox("out");
        Instant until = Instant.EPOCH.plusNanos(node.loop.now() + DAY);
        node.createConsumer("S", "c", "\"deliver_subject\":\"out\",\"pause_until\":\"" + until + "\"");
        node.loop.setWallClockWrong(7 * DAY);
        node.loop.advance(4 * MINUTE);
        assertThat(delivered.messages).isEmpty();
        node.loop.advance(3 * MINUTE);
        assertThat(delivered.messages).isNotEmpty();
    }

    @Test
    void aStreamWithAFutureTimeKeepsItsOrderAndGoesOnByTheRightTime() {
        create(
                "S",
                "\"allow_msg_ttl\":true,\"subject_delete_marker_ttl\":" + 30 * SECOND + ",\"duplicate_window\":"
                        + MINUTE + ",\"subjects\":[\"S\",\"T\"]");
        node.createConsumer("S", "c", "\"ack_policy\":\"explicit\",\"ack_wait\":" + 10 * SECOND);
        node.loop.setWallClockWrong(DAY);
        node.publish("S", "future", "Nats-Msg-Id", "1");
        assertThat(node.request("$JS.API.CONSUMER.MSG.NEXT.S.c", "1").payload()).isEqualTo("future");
        node.loop.advance(SECOND);
        node.loop.setWallClockWrong(0);
        node.crash();

        long future = lastTime(info("S"));
        node.publish("T", "m", "Nats-TTL", "30s", "Nats-Msg-Id", "2");
        assertThat(lastTime(info("S"))).isEqualTo(future + 1);
        node.loop.advance(31 * SECOND);
        assertThat(info("S").at("/state/last_seq").asLong()).as("the marker").isEqualTo(3);
        assertThat(lastTime(info("S"))).isEqualTo(future + 2);
        assertThat(node.request("$JS.API.CONSUMER.MSG.NEXT.S.c", "1").payload()).isEqualTo("future");
        assertThat(node.publish("S", "m", "Nats-Msg-Id", "1").has("duplicate")).isTrue();
        node.loop.advance(30 * SECOND);
        assertThat(node.publish("S", "m", "Nats-Msg-Id", "2").has("duplicate")).isFalse();

        var before = node.stateHashes();
        node.crash();
        assertThat(node.stateHashes()).isEqualTo(before);
        node.api("STREAM.PURGE.S", "");
        assertThat(publishedWrongBy("S")).isZero();
    }
}
