package io.penstock.controlplane.streams.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.clients.broker.TestingAnswers;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.TenantWithBroker;
import io.penstock.protocol.mqtt.MqttDeadLetters;
import io.penstock.protocol.mqtt.MqttHeaders;
import io.penstock.protocol.mqtt.MqttStreams;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Letter 1 was rejected, 2 denied, 3 has no valid topic, and 4 was denied a subject of the broker's. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class MqttLettersTest extends TenantWithBroker {
    private static final String LETTERS = "/mqtt/dead-letters";
    private static final String SEND = LETTERS + "/actions/send";
    private static final String DISCARD = LETTERS + "/actions/discard";
    private static final String TARGET = "$MQTT.send.plant.a";

    @BeforeEach
    void refuseFourMessages() {
        broker.startMqtt(account);
        configure(MqttStreams.DEAD_LETTERS, "subjects:['dead']");
        store(
                "dead",
                "hello",
                Map.of(
                        MqttDeadLetters.REASON,
                        "publish_rejected",
                        MqttDeadLetters.SUBJECT,
                        "plant.a",
                        MqttDeadLetters.CLIENT,
                        "press",
                        MqttDeadLetters.DETAIL,
                        "too large",
                        MqttHeaders.QOS,
                        "2",
                        MqttHeaders.RETAIN,
                        "1",
                        MqttHeaders.EXPIRES,
                        "1",
                        "Nats-Msg-Id",
                        "own",
                        "Unit",
                        "bar"));
        store("dead", "", Map.of(MqttDeadLetters.REASON, "publish_denied", MqttDeadLetters.SUBJECT, "plant.b"));
        store("dead", "", Map.of(MqttDeadLetters.REASON, "publish_invalid", MqttDeadLetters.TOPIC, "a/#"));
        store(
                "dead",
                "",
                Map.of(MqttDeadLetters.REASON, "publish_denied", MqttDeadLetters.SUBJECT, "$JS.API.STREAM.DELETE.S"));
    }

    @Test
    void aRejectedMessageIsSentOnceWithoutItsMqttHeadersAndStaysUntilItIsStored() {
        assertHas(
                get(LETTERS + "/1").body(),
                "topic:'plant/a',client_id:'press',reason:'publish_rejected',detail:'too large',size:5");
        assertHas(post(SEND + "?dry_run=true", "all:true").body(), "sent:1,refused:[]");
        assertHas(post(SEND, "all:true,start_seq:'2'").body(), "sent:0,refused:[]");
        assertThat(answers.requests(TARGET)).isEmpty();

        answers.on(TARGET, "");
        assertThat(refused(post(SEND, "all:true"))).isEqualTo("unavailable");
        answers.fail(TARGET, ErrorCode.BROKER_REJECTED);
        assertHas(post(SEND, "all:true").body(), "sent:0,refused:[{seq:'1',detail:'It failed.'}]");
        assertThat(left()).contains("1");
        answers.on(TARGET, request -> {
            if (request.headers().containsKey("Nats-Msg-Id")) {
                throw ProblemException.of(ErrorCode.BROKER_REJECTED, "Too large.")
                        .param("limit", 5L);
            }
            return "seq:1";
        });
        assertHas(post(SEND, "all:true").body(), "sent:1,refused:[]");

        List<TestingAnswers.Request> sent = answers.requests(TARGET);
        assertThat(sent).hasSize(4).endsWith(new TestingAnswers.Request(TARGET, Map.of("Unit", "bar"), "hello"));
        assertThat(sent.subList(0, 3)).containsOnly(sent.getFirst());
        assertThat(sent.getFirst().headers().get("Nats-Msg-Id")).startsWith("mqtt-dead-");
        assertThat(left()).containsExactly("4", "3", "2");
    }

    @Test
    void otherLettersGoOnlyByNameAndNeverToTheBrokersSubjects() {
        answers.on("$MQTT.send.plant.b", "seq:1");
        answers.on(TARGET, "seq:2");
        Answer named = post(SEND, "sequences:['4','3','2','2','9']");
        assertThat(named.text("sent")).isEqualTo("1");
        assertThat(named.body().findValuesAsText("seq")).containsExactly("3", "4");
        assertThat(get(LETTERS + "/3").text("topic")).isEqualTo("a/#");
        assertHas(post(SEND, "sequences:['3'],topic:'plant/a'").body(), "sent:1");
        assertThat(refused(post(SEND, "sequences:['4'],topic:'a/#'"))).isEqualTo("topic");
        for (String wrong :
                List.of("", "all:true,sequences:['1']", "sequences:[]", "sequences:[" + "'9',".repeat(100) + "'9']")) {
            assertThat(refused(post(DISCARD, wrong))).isEqualTo("sequences");
        }

        assertHas(post(DISCARD, "sequences:[" + "'9',".repeat(99) + "'9']").body(), "discarded:0");
        assertHas(post(DISCARD + "?dry_run=true", "all:true").body(), "discarded:2");
        assertHas(post(DISCARD + "?dry_run=true", "sequences:['1']").body(), "discarded:1");
        assertThat(left()).containsExactly("4", "1");
        assertHas(post(DISCARD, "all:true").body(), "discarded:2");
        assertThat(left()).isEmpty();
    }

    private List<String> left() {
        return get(LETTERS).body().findValuesAsText("seq");
    }
}
