package io.penstock.storage;

import java.nio.ByteBuffer;

/**
 * A {@link StoredMessage} whose payload may still be in a store's read buffer. The payload is valid until the next
 * {@link StreamStore#view} on the same loop, so whoever keeps it must copy it.
 */
public record MessageView(long sequence, long timestampNanos, String subject, byte[] headers, ByteBuffer payload) {
    /** Returns null for null. */
    public static MessageView of(StoredMessage message) {
        return message == null
                ? null
                : new MessageView(
                        message.sequence(),
                        message.timestampNanos(),
                        message.subject(),
                        message.headers(),
                        ByteBuffer.wrap(message.payload()));
    }
}
