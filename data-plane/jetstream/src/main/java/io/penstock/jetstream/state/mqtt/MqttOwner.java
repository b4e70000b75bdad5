package io.penstock.jetstream.state.mqtt;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;

/** A client's connection: the process that holds it, and its number there. Numbers rise. */
public record MqttOwner(String node, long connection) {
    boolean isAtOrBefore(MqttOwner other) {
        return other != null && node.equals(other.node) && connection <= other.connection;
    }

    static void encode(MqttOwner owner, ByteWriter out) {
        out.bool(owner != null);
        if (owner != null) {
            out.text(owner.node).varint(owner.connection);
        }
    }

    static MqttOwner decode(ByteReader in) {
        return in.bool() ? new MqttOwner(in.text(), in.varint()) : null;
    }
}
