package io.penstock.server.mqtt;

import static io.penstock.server.TestingSites.PATIENCE;
import static io.penstock.server.TestingSites.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.penstock.server.TestingNodeProcess;
import io.penstock.testkit.mqtt.MqttWireClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How MQTT 3.1.1 clients and NATS clients of one server meet. */
abstract class MqttSubjectCases extends MqttCases {
    /** The account that these cases need. */
    static final String ACCOUNT = """
            A {
              jetstream: enabled
              mappings { "unmapped.*": "mapped.{{wildcard(1)}}" }
              users: [
                { user: a, password: p }
                { user: limited, password: p, permissions { publish { deny: "*.secret" }, subscribe { deny: "*.secret" } } }
              ]
            }
            """;

    private final TestingNodeProcess node;

    MqttSubjectCases(Target target, TestingNodeProcess node) {
        super(target);
        this.node = node;
    }

    @ParameterizedTest
    @CsvSource({"a/b,a.b", "/a/,/.a./", "a//b,a./.b", "a.b,a//b", "//a,/./.a", "v1.2/x,v1//2.x"})
    void mapsTopicsToSubjectsAndBack(String topic, String subject) throws Exception {
        Connection nats = nats(node, target.user());
        Subscription subscription = listen(nats, subject);
        connect().publish(topic, "up", 1);
        Message message = subscription.nextMessage(PATIENCE);
        assertThat(message.getData()).isEqualTo(bytes("up"));
        assertThat(message.getHeaders().get("Nmqtt-Pub")).containsExactly("1");

        MqttWireClient subscriber = subscriber(topic, 1);
        nats.publish(subject, bytes("down"));
        assertReceives(subscriber, topic + "=down q0");
    }

    @Test
    void appliesTheAccountsMappings() {
        MqttWireClient subscriber = subscriber("mapped/+", 1);
        for (int qos = 0; qos <= 1; qos++) {
            connect().publish("unmapped/x", "m", qos);
            assertReceives(subscriber, "mapped/x=m q" + qos);
        }
    }

    @Test
    void refusesAWrongPassword() {
        assertThat(open().handshake(anyId().login(target.user(), "wrong"))).hasToString("CONNACK 0x05");
    }

    @Test
    void refusesADeniedSubscription() {
        assertThat(connect(anyId().login("limited", "p")).subscribe("plant/secret", 1))
                .isEqualTo(0x80);
    }

    @Test
    void acknowledgesAndDropsADeniedMessage() {
        MqttWireClient subscriber = subscriber("plant/+", 1);
        MqttWireClient limited = connect(anyId().login("limited", "p"));
        limited.publish("plant/secret", "m", 1);
        limited.publish("plant/open", "m", 1);
        assertReceives(subscriber, "plant/open=m q1");
    }

    @Test
    void servesPahoOverWebSocket() throws Exception {
        TestingPaho.assertRoundTrips(target, "ws://127.0.0.1:" + node.port("websocket") + "/mqtt", null);
    }
}
