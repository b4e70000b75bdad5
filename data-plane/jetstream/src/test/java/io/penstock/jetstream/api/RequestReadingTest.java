package io.penstock.jetstream.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingSimNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests at the edges of what can be read. The differential test compares many more with nats-server. */
class RequestReadingTest {
    private static final long SECOND = 1_000_000_000L;
    private static final String EXPLICIT = "\"ack_policy\":\"explicit\"";

    private final TestingSimNode node = new TestingSimNode().start();

    @Test
    void readsFieldNamesInAnyCase() {
        assertThat(node.api("STREAM.CREATE.S", "{\"Name\":\"S\",\"Subjects\":[\"s.*\"],\"Metadata\":{\"Key\":\"v\"}}")
                        .at("/config/metadata/Key")
                        .asText())
                .isEqualTo("v");
        node.publish("s.a", "");
        node.publish("s.b", "");
        assertThat(node.api("CONSUMER.CREATE.S.c", "{\"Stream_Name\":\"S\",\"Config\":{\"Durable_Name\":\"c\"}}")
                        .at("/config/durable_name")
                        .asText())
                .isEqualTo("c");
        assertThat(pull("{\"Batch\":2}").messages).hasSize(2);
        assertThat(node.api("STREAM.MSG.GET.S", "{\"Seq\":1}")
                        .at("/message/subject")
                        .asText())
                .isEqualTo("s.a");
        assertThat(node.api("STREAM.PURGE.S", "{\"Filter\":\"s.b\"}")
                        .get("purged")
                        .asInt())
                .isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"{\"keep\":-1}", "{\"seq\":-1}", "{\"keep\":1.0}", "{\"keep\":\"1\"}", "{}\"keep\":1}"})
    void purgesNothingOnARequestItCannotRead(String body) {
        node.createStream("S", "");
        node.publish("S", "");
        assertThat(node.api("STREAM.PURGE.S", body).at("/error/err_code").asInt())
                .isEqualTo(10025);
        assertThat(node.api("STREAM.INFO.S", "").at("/state/messages").asInt()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({
        "memory, 9, 10043, sequence 9 not found",
        "memory, 1, 10043, sequence 1 not found",
        "file, 9, 10057, stream store EOF",
        "file, 0, 10057, no message found",
        "file, 1, 10057, no message found",
        "file, 3, 10043, sequence 3 not found"
    })
    void tellsWhyAMessageCannotBeDeleted(String storage, long sequence, int code, String description) {
        node.createStream("S", "\"storage\":\"" + storage + "\"");
        for (int i = 0; i < 4; i++) {
            node.publish("S", "");
        }
        node.api("STREAM.MSG.DELETE.S", "{\"seq\":1}");
        node.api("STREAM.MSG.DELETE.S", "{\"seq\":3}");
        JsonNode error = node.api("STREAM.MSG.DELETE.S", "{\"seq\":" + sequence + ",\"no_erase\":true}")
                .get("error");
        assertThat(error.get("err_code").asInt()).isEqualTo(code);
        assertThat(error.get("description").asText()).isEqualTo(description);
    }

    @Test
    void namesEveryConsumerThatExceedsLoweredLimits() {
        node.createStream("S", "");
        node.createConsumer("S", "c", EXPLICIT);
        node.createConsumer("S", "d", EXPLICIT);
        JsonNode error = node.api("STREAM.UPDATE.S", "{\"name\":\"S\",\"consumer_limits\":{\"max_ack_pending\":1}}")
                .get("error");
        assertThat(error.get("err_code").asInt()).isEqualTo(10069);
        assertThat(error.get("description").asText()).isEqualTo("change to limits violates consumers: c, d");
    }

    @Test
    void theLongestWaitsDoNotEndAtOnce() {
        node.createStream("S", "\"max_age\":" + Long.MAX_VALUE);
        node.createConsumer("S", "c", EXPLICIT + ",\"ack_wait\":" + Long.MAX_VALUE);
        node.publish("S", "");
        node.publish("S", "");
        TestingSimNode.Inbox inbox = pull("{\"batch\":9,\"expires\":" + Long.MAX_VALUE + "}");
        node.answer(inbox.messages.getFirst(), null, "-NAK {\"delay\":" + Long.MAX_VALUE + "}");
        node.loop.advance(SECOND);
        long entries = node.log.lastIndex();
        node.loop.advance(60 * SECOND);
        assertThat(inbox.messages).hasSize(2);
        assertThat(node.log.lastIndex()).isEqualTo(entries);
    }

    @Test
    void aNegativeHeartbeatIsNoneAndANegativeExpiryHasPassed() {
        node.createStream("S", "");
        node.createConsumer("S", "c", EXPLICIT);
        TestingSimNode.Inbox quiet = pull("{\"batch\":1,\"idle_heartbeat\":-1}");
        TestingSimNode.Inbox late = pull("{\"batch\":1,\"expires\":-1}");
        node.loop.advance(SECOND);
        assertThat(quiet.messages).isEmpty();
        assertThat(late.messages).extracting(TestingSimNode.Message::status).containsExactly("408 Request Timeout");
    }

    @Test
    void aTimeThatItsOffsetMovesPastTheYear9999IsStillReadFromTheLog() {
        node.createStream("S", "");
        node.createConsumer("S", "c", "\"pause_until\":\"9999-12-31T23:59:59-05:00\"");
        node.crash();
        assertThat(node.api("CONSUMER.INFO.S.c", "").get("paused").asBoolean()).isTrue();
    }

    @Test
    void lastPerSubjectDoesNotCountMessagesThatAreGone() {
        node.createStream("S", "\"subjects\":[\"s.*\"]");
        node.publish("s.a", "");
        node.publish("s.b", "");
        node.publish("s.a", "");
        node.createConsumer("S", "c", "\"deliver_policy\":\"last_per_subject\",\"filter_subject\":\"s.*\"");
        node.api("STREAM.MSG.DELETE.S", "{\"seq\":2}");
        assertThat(node.api("CONSUMER.INFO.S.c", "").get("num_pending").asInt()).isEqualTo(1);
        node.crash();
        assertThat(node.api("CONSUMER.INFO.S.c", "").get("num_pending").asInt()).isEqualTo(1);
    }

    private TestingSimNode.Inbox pull(String body) {
        TestingSimNode.Inbox inbox = node.inbox();
        node.send("$JS.API.CONSUMER.MSG.NEXT.S.c", inbox.subject, body);
        node.loop.runAll();
        return inbox;
    }
}
