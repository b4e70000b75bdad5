package io.penstock.controlplane.recovery.failover;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.RawMessage;
import io.penstock.controlplane.streams.stream.StreamAccess.Found;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Recognises the messages of a side stream whose publishers got no answer, and sent them again after the switch. The
 * duplicate window has usually ended by the return, so this reads the first messages since the promotion.
 */
@JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.ANY)
final class SideResends {
    private static final int MAX_MESSAGES = 10_000;
    private static final long MAX_BYTES = 64L << 20;

    private final Set<Long> fingerprints = new HashSet<>();
    private long nextSeq;
    private int messages;
    private long bytes;
    private boolean complete;

    /** Reads one more message of the live stream, if that is needed to answer {@link #includes}. False once it is not. */
    boolean readFor(RawMessage kept, JetStream jetStream, Found live) {
        if (complete || fingerprint(kept).isEmpty()) {
            return false;
        }
        Optional<RawMessage> next = jetStream
                .message(live.account(), live.name(), FailbackPlan.next(nextSeq == 0 ? kept.seq() : nextSeq))
                .map(RawMessage::of);
        next.ifPresent(message -> {
            fingerprint(message).ifPresent(fingerprints::add);
            nextSeq = message.seq() + 1;
            messages++;
            bytes += message.headers().length + message.payload().length;
        });
        complete = next.isEmpty() || messages == MAX_MESSAGES || bytes >= MAX_BYTES;
        return !complete;
    }

    /** Whether the live stream has a message with the same id, subject and payload. */
    boolean includes(RawMessage kept) {
        return fingerprint(kept).filter(fingerprints::contains).isPresent();
    }

    /** Empty for a message without an id. */
    private static Optional<Long> fingerprint(RawMessage message) {
        return SideForm.header(message, SideForm.MESSAGE_ID)
                .map(id -> message.subject() + " " + UUID.nameUUIDFromBytes(message.payload()) + " " + id)
                .map(text -> UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)))
                .map(hash -> hash.getMostSignificantBits() ^ hash.getLeastSignificantBits());
    }
}
