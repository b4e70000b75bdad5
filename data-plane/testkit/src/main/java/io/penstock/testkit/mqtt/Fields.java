package io.penstock.testkit.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;

/** Writes and reads the field types of MQTT packets. It shares no code with the broker's codec. */
final class Fields {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    Fields int8(int value) {
        out.write(value);
        return this;
    }

    Fields int16(int value) {
        return int8(value >> 8).int8(value);
    }

    Fields varint(int value) {
        return value < 128 ? int8(value) : int8(value | 128).varint(value >> 7);
    }

    Fields raw(byte[] bytes) {
        out.writeBytes(bytes);
        return this;
    }

    Fields binary(byte[] bytes) {
        return int16(bytes.length).raw(bytes);
    }

    Fields text(String text) {
        return binary(text.getBytes(UTF_8));
    }

    /** Appends a property list, which only version 5 has. */
    Fields properties(int version, Fields list) {
        return version == MqttWireClient.V5 ? varint(list.out.size()).raw(list.bytes()) : this;
    }

    byte[] bytes() {
        return out.toByteArray();
    }

    /** Returns these fields behind a fixed header. */
    byte[] packet(Packet.Type type, int flags) {
        return new Fields()
                .int8(type.code() << 4 | flags)
                .varint(out.size())
                .raw(bytes())
                .bytes();
    }

    static int readVarint(DataInputStream in) throws IOException {
        int first = in.readUnsignedByte();
        return first < 128 ? first : (first & 127) | readVarint(in) << 7;
    }

    static byte[] readBytes(DataInputStream in, int count) throws IOException {
        byte[] bytes = new byte[count];
        in.readFully(bytes);
        return bytes;
    }

    static String readText(DataInputStream in) throws IOException {
        return new String(readBytes(in, in.readUnsignedShort()), UTF_8);
    }
}
