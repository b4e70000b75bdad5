package io.penstock.server.mqtt;

import static io.penstock.server.TestingSites.PATIENCE;
import static io.penstock.server.TestingSites.bytes;
import static io.penstock.testkit.mqtt.MqttWireClient.V3;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.SocketFactory;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.mqttv5.client.MqttAsyncClient;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.common.MqttSubscription;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;

/** Sends a message at each QoS through Eclipse Paho's clients. */
final class TestingPaho {
    /** Longer than the default limit of Netty's decoder and than one TLS record. */
    private static final String PAYLOAD = "0123456789".repeat(2_000);

    private static final AtomicInteger IDS = new AtomicInteger();

    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private final String name = "paho" + IDS.incrementAndGet();

    private TestingPaho() {}

    /** @param sockets null without TLS */
    static void assertRoundTrips(MqttCases.Target target, String url, SocketFactory sockets) throws Exception {
        if (target.version() == V3) {
            new TestingPaho().version3(target, url, sockets);
        } else {
            new TestingPaho().version5(target, url, sockets);
        }
    }

    private void version3(MqttCases.Target target, String url, SocketFactory sockets) throws Exception {
        MqttConnectOptions options = new MqttConnectOptions();
        options.setMqttVersion(V3);
        options.setUserName(target.user());
        options.setPassword(target.password().toCharArray());
        options.setSocketFactory(sockets);
        try (MqttClient client = new MqttClient(url, name, null)) {
            client.setTimeToWait(PATIENCE.toMillis());
            client.connect(options);
            client.subscribe(name, 2, (_, message) -> arrived(message.getQos(), message.getPayload()));
            for (int qos = 2; qos >= 0; qos--) {
                client.publish(name, bytes(PAYLOAD), qos, false);
                assertArrives(qos);
            }
            client.disconnect(0);
        }
    }

    private void version5(MqttCases.Target target, String url, SocketFactory sockets) throws Exception {
        MqttConnectionOptions options = new MqttConnectionOptions();
        options.setUserName(target.user());
        options.setPassword(bytes(target.password()));
        options.setSocketFactory(sockets);
        // Paho takes a listener only with a list of subscription identifiers, in which 0 means none.
        MqttProperties properties = new MqttProperties();
        properties.setSubscriptionIdentifiers(List.of(0));
        MqttAsyncClient client = new MqttAsyncClient(url, name, null);
        client.connect(options).waitForCompletion(PATIENCE.toMillis());
        client.subscribe(
                        new MqttSubscription(name, 2),
                        null,
                        null,
                        (_, message) -> arrived(message.getQos(), message.getPayload()),
                        properties)
                .waitForCompletion(PATIENCE.toMillis());
        for (int qos = 2; qos >= 0; qos--) {
            client.publish(name, bytes(PAYLOAD), qos, false).waitForCompletion(PATIENCE.toMillis());
            assertArrives(qos);
        }
        client.disconnect(0).waitForCompletion(PATIENCE.toMillis());
        client.close();
    }

    private void arrived(int qos, byte[] payload) {
        received.add("q" + qos + (Arrays.equals(payload, bytes(PAYLOAD)) ? "" : " with another payload"));
    }

    private void assertArrives(int qos) throws InterruptedException {
        assertThat(received.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo("q" + qos);
    }
}
