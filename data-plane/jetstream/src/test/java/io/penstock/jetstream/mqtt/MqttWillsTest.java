package io.penstock.jetstream.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.mqtt.port.Result;
import io.penstock.broker.mqtt.port.RetainedPage;
import io.penstock.broker.mqtt.port.Will;
import io.penstock.jetstream.TestingAttachment;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.mqtt.MqttHeaders;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Wills and other messages whose sender cannot be told what became of them. */
class MqttWillsTest {
    private static final long SECOND = 1_000_000_000L;

    private final TestingSimNode node = new TestingSimNode().start();
    private final TestingAttachment watcher = new TestingAttachment(node.hosts, node.loop::advance, "watcher");

    private void die(String payload, int qos, boolean retain, long expirySeconds) {
        byte[] headers = retain
                ? TestingSimNode.headers(MqttHeaders.QOS, Integer.toString(qos), MqttHeaders.RETAIN, "1")
                : TestingSimNode.headers(MqttHeaders.QOS, Integer.toString(qos));
        Will will = new Will(new MqttMessage("s.a", headers, payload.getBytes(UTF_8)), qos, retain, 0, expirySeconds);
        new TestingAttachment(node.hosts, node.loop::advance, "device", will).session.detach(true, 0);
        node.loop.advance(2 * SECOND);
    }

    private void createStream(String settings) {
        node.api("STREAM.CREATE.S", "{\"name\":\"S\",\"subjects\":[\"s.>\"]" + settings.replace('\'', '"') + "}");
    }

    private List<Long> rejectedAndLimited() {
        node.loop.advance(3 * SECOND);
        JsonNode dropped =
                node.api("STREAM.MQTT_STATUS." + MqttStreams.QUEUE, "").path("dropped");
        return List.of(
                dropped.path("publish_rejected").asLong(),
                dropped.path("publish_limit").asLong());
    }

    @ParameterizedTest
    @CsvSource({
        "0, false, false",
        "0, false, true",
        "0, true, false",
        "0, true, true",
        "1, true, true",
        "2, false, true"
    })
    void aWillIsRoutedOnceAndRetainedQueuedAndStoredAsItAsks(int qos, boolean retain, boolean hasStream) {
        if (hasStream) {
            createStream("");
        }
        watcher.subscribe("s/a");
        var live = node.inbox("s.a");
        die("gone", qos, retain, -1);
        assertThat(watcher.retained("s.*")).isEqualTo(retain ? List.of("s.a=gone") : List.of());
        assertThat(watcher.received).isEqualTo(qos > 0 ? List.of("gone") : List.of());
        assertThat(live.messages).hasSize(1);
        assertThat(live.take().headers()).doesNotContain(MqttHeaders.EXPIRES);
        node.crash();
        node.loop.advance(30 * SECOND);
        assertThat(live.messages).as("no later leader repeats it").isEmpty();
        if (hasStream) {
            assertThat(node.payloads("S")).containsExactly("gone");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aWillThatItsStreamRefusesIsADeadLetterAndIsNotRetained(int qos) {
        createStream(",'max_msg_size':1");
        die("gone", qos, true, -1);
        assertThat(watcher.retained("s.*")).isEmpty();
        assertThat(rejectedAndLimited()).containsExactly(1L, 0L);
        assertThat(node.payloads(MqttStreams.DEAD_LETTERS)).containsExactly("gone");
    }

    @Test
    void aDroppedWillIsNotPublishedAtATakeover() {
        var live = node.inbox("s.a");
        Will will = new Will(TestingAttachment.message("s.a", "gone"), 1, false, 0, -1);
        new TestingAttachment(node.hosts, node.loop::advance, "device", will).session.dropWill();
        node.loop.advance(SECOND);
        TestingAttachment second = new TestingAttachment(node.hosts, node.loop::advance, "device", will);
        node.loop.advance(SECOND);
        assertThat(live.messages).isEmpty();
        second.session.detach(true, 0);
        node.loop.advance(SECOND);
        assertThat(live.messages).hasSize(1);
    }

    @Test
    void aFullStreamIsNotAskedAgain() {
        createStream(",'max_msgs':1,'discard':'new'");
        node.publish("s.b", "first");
        die("gone", 1, false, -1);
        assertThat(node.payloads(MqttStreams.DEAD_LETTERS)).containsExactly("gone");
    }

    @Test
    void anEmptyWillRemovesTheRetainedMessageWhateverTheStreamSays() {
        watcher.retain(TestingAttachment.message("s.a", "online"));
        createStream(",'max_msgs':1,'discard':'new'");
        node.publish("s.b", "first");
        die("", 1, true, -1);
        assertThat(watcher.retained("s.*")).isEmpty();
        assertThat(rejectedAndLimited()).containsExactly(0L, 0L);
    }

    @Test
    void aWillsExpiryCountsFromItsPublication() {
        var live = node.inbox("s.a");
        long before = node.loop.now() / 1_000_000;
        die("gone", 1, true, 60);
        String expires = Headers.value(live.take().headers().getBytes(UTF_8), MqttHeaders.EXPIRES);
        assertThat(Long.parseLong(expires) - 60_000).isBetween(before, node.loop.now() / 1_000_000);
        node.loop.advance(50 * SECOND);
        assertThat(watcher.retained("s.*")).containsExactly("s.a=gone");
        node.loop.advance(40 * SECOND);
        assertThat(watcher.retained("s.*")).isEmpty();
    }

    @Test
    void aResendIsStoredOnceAlsoIfItsIdDoesNotFit() {
        createStream(",'max_msg_size':100");
        String full = "x".repeat(100);
        String[] added = {MqttHeaders.QOS, "2", "Nats-Msg-Id", "mqtt-1-1"};
        assertThat(node.publish("s.a", full, added).path("seq").asInt()).isOne();
        node.checkpoint();
        node.crash();

        assertThat(node.publish("s.a", full, added).path("duplicate").asBoolean())
                .isTrue();

        assertThat(node.payloads("S")).containsExactly(full);
        assertThat(node.stream("S").machine().store().load(1).headers()).isEmpty();
        assertThat(node.publish("s.a", full, "Nats-Msg-Id", "mqtt-1-2").has("error"))
                .isTrue();
    }

    @Test
    void aStreamCountsTheMqttMessagesThatItRefusesUnheard() {
        createStream(",'max_msg_size':100,'max_msgs':1,'discard':'new'");
        String large = "x".repeat(200);
        node.publish("s.a", "first");
        node.send("s.a", null, large);
        node.publish("s.a", large, MqttHeaders.QOS, "1");
        for (long round = 1; round <= 2; round++) {
            node.send("s.a", null, large, MqttHeaders.QOS, "0");
            node.send("s.a", null, "x", MqttHeaders.QOS, "0");
            node.send("s.a", null, "x", MqttHeaders.QOS, "0");
            assertThat(rejectedAndLimited()).containsExactly(round, 2 * round);
        }
    }

    @Test
    void aSendWithoutAReplyIsRoutedAndQueuedOnce() {
        watcher.subscribe("s/a");
        var live = node.inbox("s.a");
        node.send("$MQTT.send.s.a", null, "open", "Nats-Msg-Id", "1");
        node.send("$MQTT.send.s.a", null, "open", "Nats-Msg-Id", "1");
        node.loop.advance(SECOND);
        assertThat(watcher.received).containsExactly("open");
        assertThat(live.messages).hasSize(1);
    }

    @Test
    void aReplayEndsAtWhatWasRetainedWhenItBegan() {
        watcher.retain(TestingAttachment.message("s.a", "early"));
        RetainedPage bounds = read(RetainedPage.Cursor.BOUNDS);
        assertThat(bounds.messages()).isEmpty();
        watcher.retain(TestingAttachment.message("s.b", "late"));
        assertThat(read(bounds.next()).messages()).map(MqttMessage::subject).containsExactly("s.a");
    }

    private RetainedPage read(RetainedPage.Cursor from) {
        Result<RetainedPage> page = watcher.result(done -> watcher.session.readRetained(">", from, done));
        return ((Result.Done<RetainedPage>) page).value();
    }
}
