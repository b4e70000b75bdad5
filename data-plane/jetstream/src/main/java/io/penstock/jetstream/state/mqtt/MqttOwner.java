package io.penstock.jetstream.state.mqtt;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;

/** A client's connection: the process that holds it, and its number there. Numbers rise. */
public record MqttOwner(String node, long connection) {
    boolean isAtOrBefore(MqttOwner other) {
        return node.equals(other.node) && connection <= other.connection;
    }

    void encode(ByteWriter out) {
        out.text(node).varint(connection);
    }

    static MqttOwner decode(ByteReader in) {
        return new MqttOwner(in.text(), in.varint());
    }
}
