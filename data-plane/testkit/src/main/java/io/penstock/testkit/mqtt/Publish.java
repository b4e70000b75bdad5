package io.penstock.testkit.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Builds a PUBLISH packet or a will. */
public final class Publish {
    private final String topic;
    private final byte[] payload;
    private final int qos;
    private final Fields properties = new Fields();
    private boolean retain;
    private boolean dup;

    private Publish(String topic, String payload, int qos) {
        this.topic = topic;
        this.payload = payload.getBytes(UTF_8);
        this.qos = qos;
    }

    public static Publish of(String topic, String payload, int qos) {
        return new Publish(topic, payload, qos);
    }

    public Publish retained() {
        retain = true;
        return this;
    }

    public Publish dup() {
        dup = true;
        return this;
    }

    public Publish with(Property property, Object value) {
        property.write(properties, value);
        return this;
    }

    public int qos() {
        return qos;
    }

    /** Encodes the packet. QoS 0 leaves the packet id out. */
    public byte[] bytes(int version, int packetId) {
        Fields out = new Fields().text(topic);
        if (qos > 0) {
            out.int16(packetId);
        }
        return out.properties(version, properties)
                .raw(payload)
                .packet(Packet.Type.PUBLISH, (dup ? 8 : 0) | qos << 1 | (retain ? 1 : 0));
    }

    int willFlags() {
        return 4 | qos << 3 | (retain ? 32 : 0);
    }

    void writeWill(Fields out, int version) {
        out.properties(version, properties).text(topic).binary(payload);
    }
}
