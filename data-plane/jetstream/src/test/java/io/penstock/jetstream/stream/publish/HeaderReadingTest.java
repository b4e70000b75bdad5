package io.penstock.jetstream.stream.publish;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.state.RecordType;
import io.penstock.protocol.binary.ByteWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How the headers of a publish are read, now and in a log that the first release wrote. */
class HeaderReadingTest {
    private static final long SECOND = 1_000_000_000L;
    private static final String MARKERS =
            "\"subjects\":[\"s.>\"],\"max_msgs_per_subject\":1," + "\"subject_delete_marker_ttl\":3000000000";

    private final TestingSimNode node = new TestingSimNode().start();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "None",
                "undefined",
                "-1",
                "2.0",
                "+2",
                "0x2",
                "2 ",
                "\t2",
                "18446744073709551615",
                "18446744073709551618",
                "99999999999999999999"
            })
    void refusesAConditionThatIsNoNumberAlsoAtReplay(String value) {
        node.createStream("S", "\"subjects\":[\"s.>\"],\"allow_atomic\":true");
        node.publish("s.a", "1");
        node.publish("s.a", "2");
        for (String name : new String[] {"Nats-Expected-Last-Sequence", "Nats-Expected-Last-Subject-Sequence"}) {
            assertThat(node.publish("s.a", "x", name, value)
                            .at("/error/description")
                            .asText())
                    .isEqualTo("wrong last sequence: 2");
            JsonNode batch = node.publish(
                    "s.a",
                    "x",
                    name,
                    value,
                    "Nats-Batch-Id",
                    "b",
                    "Nats-Batch-Sequence",
                    "1",
                    "Nats-Batch-Commit",
                    "1");
            assertThat(batch.at("/error/err_code").asInt()).isEqualTo(10071);
        }
        node.crash();
        assertThat(state().get("last_seq").asLong()).isEqualTo(2);
    }

    @Test
    void takesAnEmptyValueAsNoConditionAndTheFirstOfTwo() {
        node.createStream("S", "\"subjects\":[\"s.>\"]");
        String name = "Nats-Expected-Last-Sequence";
        assertThat(node.publish("s.a", "", name, "").get("seq").asLong()).isEqualTo(1);
        assertThat(node.publish("s.a", "", name, "1", name, "7").get("seq").asLong())
                .isEqualTo(2);
        assertThat(node.publish("s.a", "", name, "7", name, "2").has("error")).isTrue();
    }

    @Test
    void keepsBinaryMessageIdsApart() {
        node.createStream("S", "\"subjects\":[\"s.>\"]");
        for (char id : new char[] {0xfe, 0xff, 0xfe}) {
            byte[] headers = ("NATS/1.0\r\nNats-Msg-Id: " + id + "\r\n\r\n").getBytes(StandardCharsets.ISO_8859_1);
            node.client.publish("s.a", null, headers, new byte[0]);
            node.loop.runAll();
            node.checkpoint();
            node.crash();
        }
        assertThat(state().get("messages").asLong()).isEqualTo(2);
    }

    @Test
    void keepsAMessageWhoseLifetimeWouldOverflowTheClock() {
        node.createStream("S", "\"subjects\":[\"s.>\"],\"allow_msg_ttl\":true");
        node.publish("s.a", "", "Nats-TTL", "9000000000");
        node.publish("s.a", "", "Nats-TTL", "2562047h");
        node.loop.advance(60 * SECOND);
        assertThat(state().get("messages").asLong()).isEqualTo(2);
    }

    @Test
    void replaysWhatTheFirstReleaseAcknowledged() {
        node.createStream("S", "\"subjects\":[\"s.>\"],\"allow_atomic\":true,\"allow_msg_ttl\":true");
        oldPublish("Nats-Expected-Last-Sequence", "None");
        oldPublish("Nats-Expected-Last-Subject-Sequence", "-1");
        oldPublish("Nats-Expected-Last-Sequence", "9", "Nats-Expected-Last-Sequence", "2");
        oldPublish("Nats-Expected-Stream", "S ");
        oldPublish("Nats-TTL", "0");
        oldPublish("Nats-Msg-Id", "a");
        // Answered as a duplicate and with an error: storing them now would move every later sequence.
        oldPublish("Nats-Msg-Id", "a ");
        oldPublish("Nats-Incr", "");
        byte[] headers = TestingSimNode.headers("Nats-Expected-Last-Sequence", "x");
        ByteWriter batch = new ByteWriter(64).text("b").varint(1).latin("s.b").varint(headers.length);
        old(RecordType.PUBLISH_BATCH, batch.raw(headers, 0, headers.length).varint(0));

        node.crash();

        assertThat(state().get("messages").asLong()).isEqualTo(7);
        assertThat(node.api("STREAM.MSG.GET.S", "{\"seq\":7}")
                        .at("/message/subject")
                        .asText())
                .isEqualTo("s.b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "memory"})
    void anExpiredPurgeOfAKeyLeavesNoMarker(String storage) {
        node.createStream("S", MARKERS + ",\"storage\":\"" + storage + "\"");
        node.publish("s.purged", "", "KV-Operation", "PURGE", "Nats-Rollup", "sub", "Nats-TTL", "3s");
        node.publish("s.deleted", "", "KV-Operation", "DEL", "Nats-TTL", "3s");
        node.loop.advance(4 * SECOND);
        assertThat(node.api("STREAM.MSG.GET.S", "{\"last_by_subj\":\"s.purged\"}")
                        .at("/error/err_code")
                        .asInt())
                .isEqualTo(10037);
        assertThat(node.api("STREAM.MSG.GET.S", "{\"last_by_subj\":\"s.deleted\"}")
                        .at("/message/seq")
                        .asLong())
                .isEqualTo(3);
    }

    @Test
    void replayKeepsTheSequencesBehindAMarkerOfTheFirstRelease() {
        node.createStream("S", MARKERS);
        oldPublish("KV-Operation", "PURGE", "Nats-Rollup", "sub", "Nats-TTL", "3s");
        ByteWriter tick = new ByteWriter(16)
                .u8(RecordType.TICK.code())
                .varint(node.stream("S").id());
        byte[] entry = new ByteWriter(32)
                .varint(tick.length())
                .raw(tick.array(), 0, tick.length())
                .toBytes();
        node.log.propose(node.loop.now() + 4 * SECOND, entry, entry.length, null);
        node.loop.runAll();
        assertThat(node.publish("s.b", "").get("seq").asLong()).isEqualTo(3);

        node.crash();

        assertThat(node.api("STREAM.MSG.GET.S", "{\"seq\":3}")
                        .at("/message/subject")
                        .asText())
                .isEqualTo("s.b");
    }

    /** Writes a record as the first release did for any headers. */
    private void oldPublish(String... pairs) {
        byte[] headers = TestingSimNode.headers(pairs);
        old(
                RecordType.PUBLISH,
                new ByteWriter(64).latin("s.a").varint(headers.length).raw(headers, 0, headers.length));
    }

    private void old(RecordType type, ByteWriter body) {
        node.engine
                .context()
                .propose(type, node.stream("S").id(), Arrays.copyOf(body.array(), body.length()), result -> {});
        node.loop.runAll();
    }

    private JsonNode state() {
        return node.api("STREAM.INFO.S", "").get("state");
    }
}
