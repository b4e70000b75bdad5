package io.penstock.schema.check;

import java.nio.ByteBuffer;

/** Reads the schema id that a message carries. */
public final class SchemaIds {
    public static final int NONE = -1;

    /** A zero byte and the id, which start a payload in Confluent's framing. */
    static final int PREFIX_BYTES = 5;

    private SchemaIds() {}

    public static int ofPayload(byte[] payload, int offset, int length) {
        if (length < PREFIX_BYTES || payload[offset] != 0) {
            return NONE;
        }
        return Math.max(NONE, ByteBuffer.wrap(payload).getInt(offset + 1));
    }

    public static int ofHeader(String value) {
        try {
            return Math.max(NONE, Integer.parseInt(value.strip()));
        } catch (NumberFormatException e) {
            return NONE;
        }
    }
}
