package io.penstock.jetstream.mqtt;

import static io.penstock.jetstream.TestingAttachment.message;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.Restriction;
import io.penstock.broker.mqtt.port.Failure;
import io.penstock.broker.mqtt.port.Loss;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.mqtt.port.Result;
import io.penstock.jetstream.Answers;
import io.penstock.jetstream.TestingAttachment;
import io.penstock.jetstream.TestingMessage;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.mqtt.MqttHeaders;
import io.penstock.protocol.mqtt.MqttStreams;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The two MQTT streams on one node: who sees them, what they count for, and retained messages. */
class MqttStreamsTest {
    private final TestingSimNode node = new TestingSimNode().start();

    private TestingAttachment connect(String clientId) {
        return new TestingAttachment(node.hosts, node.loop::advance, clientId);
    }

    private JsonNode manage(String verb, String body) {
        var inbox = node.inbox(TestingMessage.MANAGEMENT_INBOX);
        node.send("$JS.API.STREAM." + verb + "." + MqttStreams.QUEUE, inbox.subject, body.replace('\'', '"'));
        node.loop.advance(SECOND);
        inbox.close();
        return TestingSimNode.json(inbox.take());
    }

    private void limitToOneStreamAnd(long bytes) {
        node.hosts.enable(
                "A",
                node.client,
                new JetStreamLimits(0, bytes, 1, 1, -1, -1, -1, true, Map.of()).withPlan(true, Restriction.NONE));
        node.loop.advance(SECOND);
    }

    @Test
    void clientsCannotListReadChangeOrCopyThem() {
        assertThat(Answers.error(node.api("STREAM.CREATE.$MQTT/queue", "{}"))).isEqualTo(19020);
        assertThat(connect("a").retain(message("t", "secret"))).isEqualTo(Result.OK);

        assertThat(node.api("STREAM.NAMES", "").get("total").asInt()).isZero();
        assertThat(node.api("STREAM.LIST", "").get("streams")).isEmpty();
        for (String name : List.of(MqttStreams.QUEUE, MqttStreams.RETAINED)) {
            for (String request : List.of(
                    "STREAM.INFO",
                    "STREAM.UPDATE",
                    "STREAM.DELETE",
                    "STREAM.PURGE",
                    "STREAM.MSG.GET",
                    "STREAM.SUBJECTS",
                    "STREAM.SNAPSHOT",
                    "STREAM.RESTORE",
                    "STREAM.SCHEMAS.SET",
                    "STREAM.MQTT_SESSIONS",
                    "CONSUMER.CREATE",
                    "CONSUMER.DURABLE.CREATE",
                    "CONSUMER.SHARED")) {
                assertThat(Answers.error(node.api(request + "." + name, "{}")))
                        .as(request)
                        .isEqualTo(19020);
            }
            for (String copy : List.of("{'name':'C','mirror':{'name':'@'}}", "{'name':'C','sources':[{'name':'@'}]}")) {
                assertThat(Answers.error(node.api(
                                "STREAM.CREATE.C", copy.replace("@", name).replace('\'', '"'))))
                        .isIn(JsError.MIRROR_INVALID_STREAM_NAME.code(), JsError.SOURCE_INVALID_STREAM_NAME.code());
            }
            assertThat(node.client.hasInterest(name)).isFalse();
        }
    }

    @Test
    void aTenantsStreamOfASimilarNameIsOrdinary() {
        assertThat(Answers.error(node.createStream("$MQTT_queue", "\"subjects\":[\"q\"]")))
                .isZero();
        assertThat(connect("a").ended).isNull();

        assertThat(node.publish("q", "x").get("seq").asInt()).isEqualTo(1);
        assertThat(node.api("STREAM.NAMES", "").get("total").asInt()).isEqualTo(1);
    }

    @Test
    void clientsCanReadTheCounts() {
        connect("a").session.count(Loss.PUBLISH_DENIED);
        node.loop.advance(SECOND);

        JsonNode status = node.api("STREAM.MQTT_STATUS." + MqttStreams.QUEUE, "");
        assertThat(status.at("/dropped/publish_denied").asInt()).isEqualTo(1);
    }

    @Test
    void theQueueLeavesHalfOfASmallNode() {
        TestingSimNode small = new TestingSimNode();
        small.options = JetStreamOptions.builder(Path.of("unused"), "n1")
                .maxStorage(1_000_000)
                .build();
        small.start();
        assertThat(new TestingAttachment(small.hosts, small.loop::advance, "a").ended)
                .isNull();

        assertThat(small.stream(MqttStreams.QUEUE).machine().config().maxBytes())
                .isEqualTo(500_000);
    }

    @Test
    void aBacklogOf64MiBEndsThePublishersConnection() {
        TestingAttachment device = connect("a");
        MqttMessage large = message("t", "x".repeat(1_000_000));
        for (int id = 1; id <= 70; id++) {
            device.session.publish(large, 1, id, _ -> {});
        }
        node.loop.advance(10 * SECOND);

        assertThat(device.ended).startsWith("LIMIT");
        assertThat(connect("a").ended).isNull();
    }

    @Test
    void theyTakeNoPlaceAndReserveNothing() {
        limitToOneStreamAnd(1_000_000);
        assertThat(connect("a").ended).isNull();

        assertThat(Answers.error(node.createStream("S", "\"max_bytes\":1000000")))
                .isZero();
        assertThat(node.api("INFO", "").get("streams").asInt()).isEqualTo(1);
        assertThat(manage("INFO", "").at("/config/max_bytes").asLong()).isEqualTo(500_000);
    }

    @Test
    void aFullAccountConnectsButStoresNothing() {
        limitToOneStreamAnd(1_000_000);
        node.createStream("S", "\"max_bytes\":1000000");
        TestingAttachment device = connect("a");

        assertThat(device.retain(message("t", "x")))
                .isInstanceOfSatisfying(
                        Result.Failed.class,
                        failed -> assertThat(failed.failure()).isEqualTo(Failure.LIMIT));
        assertThat(device.retain(message("t", ""))).isEqualTo(Result.OK);
    }

    @Test
    void anAccountWithoutJetStreamIsToldSo() {
        node.hosts.disable("A");
        assertThat(connect("a").ended).contains("MQTT needs JetStream");
    }

    @Test
    void retainedMessagesAreReplacedDeletedAndExpireInOrder() {
        TestingAttachment device = connect("a");
        byte[] expiry = TestingSimNode.headers(MqttHeaders.EXPIRES, Long.toString(node.loop.now() / 1_000_000 + 5_000));
        List.of(
                        message("t.a", "1"),
                        message("t.b", "1"),
                        message("t.a", "2"),
                        message("t.b", ""),
                        new MqttMessage("t.c", expiry, new byte[] {'3'}))
                .forEach(one -> device.session.retain(one, _ -> {}));

        assertThat(device.retained("t.*")).containsExactly("t.a=2", "t.c=3");
        node.loop.advance(30 * SECOND);
        assertThat(device.retained("t.*")).containsExactly("t.a=2");
    }

    @Test
    void pagesOfRetainedMessagesHaveEachMatchOnce() {
        TestingAttachment device = connect("a");
        List<String> all = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            String payload = "x".repeat(i % 1_000 < 3 ? 40_000 : 1);
            device.session.retain(message("t." + i + ".v", payload), _ -> {});
            all.add("t." + i + ".v=" + payload);
        }

        assertThat(device.retained(">")).isEqualTo(all);
        for (String pattern : List.of("*.4999.v", "t.4999.>", "t.4999.v")) {
            assertThat(device.retained(pattern)).containsExactly(all.getLast());
        }
    }

    @Test
    void theControlPlaneListsCountsAndRemovesSessions() {
        TestingAttachment first = connect("a");
        first.subscribe("t/#");
        first.session.count(Loss.PUBLISH_DENIED);
        first.session.count(Loss.PUBLISH_DENIED);
        connect("b").session.detach(false, 60);

        JsonNode page = manage("MQTT_SESSIONS", "{'limit':1}");
        assertThat(page.at("/sessions/0/subscriptions/0/filter").asText()).isEqualTo("t/#");
        page = manage("MQTT_SESSIONS", "{'after':" + page.get("next") + "}");
        assertThat(page.findValuesAsText("client_id")).containsExactly("b");
        assertThat(page.at("/sessions/0").has("expires_at")).isTrue();
        assertThat(page.hasNonNull("next")).isFalse();
        JsonNode status = manage("MQTT_STATUS", "");
        assertThat(status.get("connected").asInt()).isEqualTo(1);
        assertThat(status.at("/dropped/publish_denied").asInt()).isEqualTo(2);

        assertThat(manage("MQTT_REMOVE", "{'client_id':'a'}").get("removed").asBoolean())
                .isTrue();
        assertThat(first.ended).startsWith("REMOVED");
        assertThat(manage("MQTT_SESSIONS", "{'client_id':'a'}").get("sessions")).isEmpty();
    }

    @Test
    void sessionsAreFoundByUserOrAPartOfTheirIdAfterACrash() {
        List.of("oven", "Press-7", "press-8").forEach(id -> connect(id).session.detach(false, 3_600));
        node.loop.advance(120 * SECOND);
        node.crash();
        node.loop.advance(SECOND);

        assertThat(manage("MQTT_SESSIONS", "{'text':'pRess'}").findValuesAsText("user_key"))
                .containsExactly("UPress-7", "Upress-8");
        assertThat(manage("MQTT_SESSIONS", "{'users':['Uoven']}").findValuesAsText("client_id"))
                .containsExactly("oven");
        assertThat(manage("MQTT_SESSIONS", "{'users':[]}").get("sessions")).isEmpty();
    }

    private void subscribeAndLeave(String clientId, String... filters) {
        TestingAttachment device = connect(clientId);
        List.of(filters).forEach(device::subscribe);
        device.session.detach(false, 3_600);
        node.loop.advance(SECOND);
    }

    private void publish(TestingAttachment publisher, String... subjects) {
        List.of(subjects).forEach(subject -> publisher.session.publish(message(subject, subject), 1, 0, _ -> {}));
        node.loop.advance(SECOND);
    }

    @Test
    void theBacklogOfAnOfflineSessionIsWhatItGetsAtItsReturn() {
        TestingAttachment publisher = connect("publisher");
        subscribeAndLeave("all", "#");
        subscribeAndLeave("dollar", "$x/#");
        subscribeAndLeave("later", "b");
        subscribeAndLeave("overlap", "a/#", "a/+");
        publish(publisher, "a", "a.1", "a.1", "$x.1");
        subscribeAndLeave("later", "a/#");
        publish(publisher, "a.1", "b");

        JsonNode page = manage("MQTT_SESSIONS", "");
        assertThat(page.findValuesAsText("queued")).containsExactly("5", "1", "2", "4", "0");
        assertThat(page.findValuesAsText("queued_exact")).containsOnly("true");
        for (JsonNode session : page.get("sessions")) {
            TestingAttachment device = connect(session.get("client_id").asText());
            node.loop.advance(SECOND);
            assertThat(device.received).hasSize(session.get("queued").asInt());
        }
        assertThat(manage("MQTT_SESSIONS", "").findValuesAsText("queued")).containsOnly("0");
    }

    @Test
    void aCostlyBacklogIsGivenAsALowerBound() {
        TestingAttachment publisher = connect("publisher");
        // With a dollar topic in the queue, each message is compared with all 100 patterns.
        subscribeAndLeave(
                "wide", IntStream.range(0, 100).mapToObj(i -> "+/" + i).toArray(String[]::new));
        subscribeAndLeave("dollar", "$x");
        publish(publisher, Collections.nCopies(1_001, "a.1").toArray(String[]::new));
        publish(publisher, "$x");

        JsonNode session = manage("MQTT_SESSIONS", "{'client_id':'wide'}").at("/sessions/0");
        assertThat(session.get("queued").asInt()).isEqualTo(1_000);
        assertThat(session.get("queued_exact").asBoolean()).isFalse();
    }

    @Test
    void theQueuesSettingsSurviveAnotherCreate() {
        String config = manage("CREATE", "{'name':'$MQTT/queue'}").get("config").toString();
        assertThat(Answers.error(manage("UPDATE", config.replace(":268435456", ":4096"))))
                .isZero();

        assertThat(manage("CREATE", "{'name':'$MQTT/queue'}")
                        .at("/config/max_bytes")
                        .asInt())
                .isEqualTo(4096);
    }

    @Test
    void deletingTheQueueEndsConnectionsAndTheNextOneCreatesIt() {
        TestingAttachment device = connect("a");
        device.retain(message("t", "x"));
        manage("DELETE", "");
        node.send("$JS.API.STREAM.DELETE." + MqttStreams.RETAINED, TestingMessage.MANAGEMENT_INBOX, "");
        node.loop.advance(SECOND);

        assertThat(device.ended).startsWith("REMOVED");
        assertThat(Answers.error(manage("INFO", ""))).isEqualTo(10059);
        assertThat(connect("a").ended).isNull();
    }

    @Test
    void anAccountWithoutConnectionsKeepsNoLink() {
        TestingAttachment device = connect("a");
        device.retain(message("t", "x"));
        int withLinks = node.client.subscriptions();
        device.session.detach(false, 0);
        node.loop.advance(30 * SECOND);

        // The inboxes of two links and of the streams' creation.
        assertThat(node.client.subscriptions()).isEqualTo(withLinks - 3);
    }
}
