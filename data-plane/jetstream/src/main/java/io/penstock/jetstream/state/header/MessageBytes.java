package io.penstock.jetstream.state.header;

import io.penstock.protocol.binary.ByteReader;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** Where headers and payload of a message lie in an array. Filled again for each message, so that none costs an object. */
public final class MessageBytes {
    private static final byte[] NONE = {};

    public byte[] array = NONE;
    public int headersOffset;
    public int headersLength;
    public int payloadOffset;
    public int payloadLength;

    public MessageBytes of(byte[] bytes, int headersAt, int headersBytes, int payloadAt, int payloadBytes) {
        array = bytes;
        headersOffset = headersAt;
        headersLength = headersBytes;
        payloadOffset = payloadAt;
        payloadLength = payloadBytes;
        return this;
    }

    /** Keeps no message alive that is done with. */
    public void release() {
        of(NONE, 0, 0, 0, 0);
    }

    public long checksum() {
        CRC32C crc = new CRC32C();
        crc.update(array, headersOffset, headersLength);
        crc.update(array, payloadOffset, payloadLength);
        return crc.getValue();
    }

    public MessageBytes of(MessageBytes other) {
        return of(other.array, other.headersOffset, other.headersLength, other.payloadOffset, other.payloadLength);
    }

    /** Points at a new array with these parts. */
    public MessageBytes of(byte[] headers, byte[] payload) {
        byte[] both = Arrays.copyOf(headers, headers.length + payload.length);
        System.arraycopy(payload, 0, both, headers.length, payload.length);
        return of(both, 0, headers.length, headers.length, payload.length);
    }

    /** Points at the two blocks that the reader comes to next. */
    public MessageBytes read(ByteReader in) {
        int headers = in.length();
        int headersAt = in.position();
        in.skip(headers);
        int payload = in.length();
        int payloadAt = in.position();
        in.skip(payload);
        return of(in.array(), headersAt, headers, payloadAt, payload);
    }

    public byte[] copyHeaders() {
        return Arrays.copyOfRange(array, headersOffset, headersOffset + headersLength);
    }

    public byte[] copyPayload() {
        return Arrays.copyOfRange(array, payloadOffset, payloadOffset + payloadLength);
    }
}
