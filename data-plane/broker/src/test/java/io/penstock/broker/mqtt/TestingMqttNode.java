package io.penstock.broker.mqtt;

import io.penstock.broker.Broker;
import io.penstock.broker.ServerIdentity;
import io.penstock.broker.mqtt.port.TopicSubscription;
import io.penstock.broker.node.Brokers;
import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.options.MqttOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A broker whose MQTT sessions are {@link TestingSession}s. Each finds the subscriptions in {@link #stored}. */
final class TestingMqttNode implements AutoCloseable {
    final Broker broker;
    final BlockingQueue<TestingSession> attached = new LinkedBlockingQueue<>();
    volatile List<TopicSubscription> stored = List.of();

    TestingMqttNode(BrokerOptions.Builder options) throws Exception {
        broker = Brokers.create(
                new ServerIdentity("ID", "testing", ServerIdentity.PROTOCOL_VERSION, null, null, null, "0.1.0"),
                options.build());
        broker.setMqttSessions((_, attach, listener) -> {
            TestingSession session = new TestingSession(attach, listener);
            attached.add(session);
            listener.attached(!stored.isEmpty(), 7, stored);
            return session;
        });
        broker.start().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    /** Sessions last a minute at most, and may leave 1,024 messages unacknowledged. */
    static BrokerOptions.Builder options(boolean withoutQos2) {
        Duration minute = Duration.ofMinutes(1);
        return BrokerOptions.builder()
                .host("127.0.0.1")
                .port(0)
                .eventLoops(2)
                .mqtt(new MqttOptions(
                        "127.0.0.1", 0, null, null, minute, 1024, minute, 0, withoutQos2, withoutQos2, minute));
    }

    int port() {
        return broker.mqttAddress().getPort();
    }

    @Override
    public void close() {
        broker.close();
    }
}
