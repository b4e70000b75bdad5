package io.penstock.testkit.mqtt;

import java.io.DataInputStream;
import java.io.IOException;

/** The properties of MQTT 5. A value is an Integer or a String; binary data is text, and a user property is "name=value". */
public enum Property {
    PAYLOAD_FORMAT(0x01, Kind.INT8),
    MESSAGE_EXPIRY(0x02, Kind.INT32),
    CONTENT_TYPE(0x03, Kind.TEXT),
    RESPONSE_TOPIC(0x08, Kind.TEXT),
    CORRELATION_DATA(0x09, Kind.TEXT),
    SUBSCRIPTION_ID(0x0B, Kind.VARINT),
    SESSION_EXPIRY(0x11, Kind.INT32),
    ASSIGNED_CLIENT_ID(0x12, Kind.TEXT),
    SERVER_KEEP_ALIVE(0x13, Kind.INT16),
    AUTHENTICATION_METHOD(0x15, Kind.TEXT),
    AUTHENTICATION_DATA(0x16, Kind.TEXT),
    REQUEST_PROBLEM_INFORMATION(0x17, Kind.INT8),
    WILL_DELAY(0x18, Kind.INT32),
    REQUEST_RESPONSE_INFORMATION(0x19, Kind.INT8),
    RESPONSE_INFORMATION(0x1A, Kind.TEXT),
    SERVER_REFERENCE(0x1C, Kind.TEXT),
    REASON_STRING(0x1F, Kind.TEXT),
    RECEIVE_MAXIMUM(0x21, Kind.INT16),
    TOPIC_ALIAS_MAXIMUM(0x22, Kind.INT16),
    TOPIC_ALIAS(0x23, Kind.INT16),
    MAXIMUM_QOS(0x24, Kind.INT8),
    RETAIN_AVAILABLE(0x25, Kind.INT8),
    USER_PROPERTY(0x26, Kind.PAIR),
    MAXIMUM_PACKET_SIZE(0x27, Kind.INT32),
    WILDCARDS_AVAILABLE(0x28, Kind.INT8),
    SUBSCRIPTION_IDS_AVAILABLE(0x29, Kind.INT8),
    SHARED_SUBSCRIPTIONS_AVAILABLE(0x2A, Kind.INT8);

    private enum Kind {
        INT8,
        INT16,
        INT32,
        VARINT,
        TEXT,
        PAIR
    }

    private final int id;
    private final Kind kind;

    Property(int id, Kind kind) {
        this.id = id;
        this.kind = kind;
    }

    static Property of(int id) {
        for (Property property : values()) {
            if (property.id == id) {
                return property;
            }
        }
        throw new AssertionError("the server sent the unknown property " + id);
    }

    Fields write(Fields out, Object value) {
        out.int8(id);
        return switch (kind) {
            case INT8 -> out.int8((Integer) value);
            case INT16 -> out.int16((Integer) value);
            case INT32 -> out.int16((Integer) value >> 16).int16((Integer) value);
            case VARINT -> out.varint((Integer) value);
            case TEXT -> out.text((String) value);
            case PAIR -> {
                String[] pair = ((String) value).split("=", 2);
                yield out.text(pair[0]).text(pair[1]);
            }
        };
    }

    Object read(DataInputStream in) throws IOException {
        return switch (kind) {
            case INT8 -> in.readUnsignedByte();
            case INT16 -> in.readUnsignedShort();
            case INT32 -> in.readInt();
            case VARINT -> Fields.readVarint(in);
            case TEXT -> Fields.readText(in);
            case PAIR -> Fields.readText(in) + "=" + Fields.readText(in);
        };
    }
}
