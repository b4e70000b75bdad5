package io.penstock.jetstream.mqtt.leader;

import io.penstock.broker.mqtt.port.Failure;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.jetstream.mqtt.link.Peer;
import io.penstock.jetstream.mqtt.wire.Push;
import io.penstock.jetstream.mqtt.wire.Sent;
import io.penstock.jetstream.state.mqtt.MqttOwner;

/** The way to one connection. {@code linkRoom} admits deliveries while the link to its node has room. */
record Recipient(Peer peer, WaitList linkRoom, long connection) {
    void deliver(Sent sent, int qos, boolean duplicate, MqttMessage message) {
        peer.push(new Push.Deliver(connection, sent, qos, duplicate, message).encode());
    }

    void release(Sent sent) {
        peer.push(new Push.Release(connection, sent).encode());
    }

    void end(Failure failure, String reason) {
        peer.push(new Push.Ended(connection, failure, reason).encode());
    }

    MqttOwner owner() {
        return new MqttOwner(peer.node(), connection);
    }
}
