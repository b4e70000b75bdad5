package io.penstock.testkit.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** A packet from the server. Fields that its type lacks are zero or empty. */
public final class Packet {
    /** The packet types, and two results of reading that are not packets. */
    public enum Type {
        CONNECT(1),
        CONNACK(2),
        PUBLISH(3),
        PUBACK(4),
        PUBREC(5),
        PUBREL(6),
        PUBCOMP(7),
        SUBSCRIBE(8),
        SUBACK(9),
        UNSUBSCRIBE(10),
        UNSUBACK(11),
        PINGREQ(12),
        PINGRESP(13),
        DISCONNECT(14),
        /** The server closed the connection. */
        CLOSED(-1),
        /** Nothing arrived in time. */
        SILENCE(-2);

        private final int code;

        Type(int code) {
            this.code = code;
        }

        int code() {
            return code;
        }
    }

    private final Type type;
    private final int flags;
    private final List<Map.Entry<Property, Object>> properties = new ArrayList<>();
    private final List<Integer> reasons = new ArrayList<>(0);
    private int id;
    private int reason;
    private boolean sessionPresent;
    private String topic = "";
    private String payload = "";

    Packet(Type type, int flags) {
        this.type = type;
        this.flags = flags;
    }

    static Packet decode(int version, int header, byte[] body) {
        Type type = Arrays.stream(Type.values())
                .filter(candidate -> candidate.code == header >> 4)
                .findFirst()
                .orElseThrow(() -> new AssertionError("the server sent the packet type " + (header >> 4)));
        Packet packet = new Packet(type, header & 15);
        try {
            packet.readBody(version, new DataInputStream(new ByteArrayInputStream(body)));
        } catch (IOException e) {
            throw new AssertionError(
                    "the server sent a malformed " + type + ": "
                            + HexFormat.of().formatHex(body),
                    e);
        }
        return packet;
    }

    private void readBody(int version, DataInputStream in) throws IOException {
        switch (type) {
            case PUBLISH -> {
                topic = Fields.readText(in);
                id = qos() > 0 ? in.readUnsignedShort() : 0;
                readProperties(version, in);
                payload = new String(in.readAllBytes(), UTF_8);
            }
            case SUBACK, UNSUBACK -> {
                id = in.readUnsignedShort();
                readProperties(version, in);
                while (in.available() > 0) {
                    reasons.add(in.read());
                }
                reason = reasons.isEmpty() ? 0 : reasons.getFirst();
            }
            default -> {
                if (type == Type.CONNACK) {
                    sessionPresent = in.readBoolean();
                } else if (type != Type.DISCONNECT && type != Type.PINGRESP) {
                    id = in.readUnsignedShort();
                }
                reason = Math.max(0, in.read());
                readProperties(version, in);
            }
        }
    }

    private void readProperties(int version, DataInputStream in) throws IOException {
        if (version != MqttWireClient.V5 || in.available() == 0) {
            return;
        }
        int length = Fields.readVarint(in);
        int rest = in.available() - length;
        while (in.available() > rest) {
            Property property = Property.of(in.readUnsignedByte());
            properties.add(Map.entry(property, property.read(in)));
        }
    }

    public Type type() {
        return type;
    }

    public int id() {
        return id;
    }

    /** Returns the reason code; for SUBACK and UNSUBACK, that of the first filter. */
    public int reason() {
        return reason;
    }

    /** Returns the codes of a SUBACK or UNSUBACK, one for each filter. */
    public List<Integer> reasons() {
        return reasons;
    }

    public boolean sessionPresent() {
        return sessionPresent;
    }

    public String topic() {
        return topic;
    }

    public String payload() {
        return payload;
    }

    public int qos() {
        return (flags >> 1) & 3;
    }

    public boolean retained() {
        return (flags & 1) != 0;
    }

    public boolean dup() {
        return (flags & 8) != 0;
    }

    /** Returns every value of the property, in the packet's order. */
    public List<Object> values(Property property) {
        return properties.stream()
                .filter(entry -> entry.getKey() == property)
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Describes a PUBLISH as in "a/b=hello q1 retained dup", and other packets as in "PUBACK 0x87". */
    @Override
    public String toString() {
        if (type == Type.PUBLISH) {
            return topic + "=" + payload + " q" + qos() + (retained() ? " retained" : "") + (dup() ? " dup" : "");
        }
        return reason == 0 ? type.name() : "%s 0x%02X".formatted(type, reason);
    }
}
