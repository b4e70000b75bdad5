package io.penstock.connectors.stream;

import java.util.Set;

/**
 * Messages that reached the destination but may not be acknowledged yet.
 *
 * @param newest none of them was stored after this time, in nanoseconds. A restored stream and a restarted memory stream
 *     give the same sequences to later messages.
 */
public record SentBatch(Set<MessageKey> keys, long newest) {
    public static final SentBatch NONE = new SentBatch(Set.of(), 0);

    boolean contains(OutboundMessage message) {
        return message.time() <= newest && keys.contains(message.key());
    }

    long lastSequence() {
        return keys.stream().mapToLong(MessageKey::sequence).max().orElse(0);
    }
}
