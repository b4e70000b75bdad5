package io.penstock.jetstream.state;

import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.index.ExpiryIndex;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamState;
import java.nio.charset.StandardCharsets;

/** Removes messages at the end of their own lifetime or of the stream's {@code max_age}. */
final class MessageExpiry {
    /** Messages that a tick without a limit of its own removes at most. All releases share this number. */
    private static final int PER_TICK = 10_000;

    private MessageExpiry() {}

    /** When the next message ends, nanoseconds since the epoch; {@link Long#MAX_VALUE} when none does. */
    static long nextExpiry(StreamMessages stream) {
        long next = stream.expiry().next();
        if (stream.config().maxAge() > 0) {
            StreamState state = stream.store().state();
            if (state.messages() > 0) {
                long oldest = oldestWithAge(stream, state);
                next = Math.min(
                        next,
                        oldest == Long.MAX_VALUE
                                ? oldest
                                : oldest + Math.min(stream.config().maxAge(), GoTime.LONGEST_WAIT));
            }
        }
        return next;
    }

    private static long oldestWithAge(StreamMessages stream, StreamState state) {
        if (!stream.expiry().isEndless(state.firstSequence())) {
            return state.firstTimestampNanos();
        }
        StoredMessage message = nextWithAge(stream);
        return message == null ? Long.MAX_VALUE : message.timestampNanos();
    }

    /** The oldest message that {@code max_age} applies to, or null. Messages that never expire are passed only once. */
    private static StoredMessage nextWithAge(StreamMessages stream) {
        ExpiryIndex expiry = stream.expiry();
        long sequence = stream.store().nextSequence(SubjectFilter.ALL, expiry.endlessBelow());
        while (sequence > 0 && expiry.isEndless(sequence)) {
            expiry.endlessBelow(sequence + 1);
            sequence = stream.store().nextSequence(SubjectFilter.ALL, sequence + 1);
        }
        return sequence == 0 ? null : stream.store().load(sequence);
    }

    /**
     * Removes what has come to its end by {@code now}. With {@code legacy}, an expired purge of a key leaves a marker, as
     * it did in the first release: the sequences in a log of that release count those markers.
     *
     * @param limit how many messages to remove at most; 0 for a tick that names no limit
     */
    static void expire(StreamMessages stream, long now, boolean legacy, int limit) {
        int left = limit == 0 ? PER_TICK : limit;
        for (; left > 0 && stream.expiry().next() <= now; left--) {
            end(stream, stream.expiry().poll(now), now, legacy);
        }
        if (left == 0 && limit == 0) {
            // Earlier releases drop one more index entry here without removing its message. All replicas must match.
            stream.expiry().poll(now);
        }
        long horizon = now - stream.config().maxAge();
        for (; left > 0 && stream.config().maxAge() > 0; left--) {
            StoredMessage message = nextWithAge(stream);
            if (message == null || message.timestampNanos() > horizon) {
                return;
            }
            end(stream, message, now, legacy);
        }
    }

    private static void end(StreamMessages stream, long sequence, long now, boolean legacy) {
        StoredMessage message = stream.store().load(sequence);
        if (message != null) {
            end(stream, message, now, legacy);
        }
    }

    private static void end(StreamMessages stream, StoredMessage message, long now, boolean legacy) {
        stream.remove(message.sequence(), message.subject(), false);
        long markerTtl = stream.config().subjectDeleteMarkerTtl();
        if (markerTtl > 0
                && stream.store().subject(message.subject()) == null
                && !isMarker(message.headers(), legacy)) {
            stream.storeMarker(message.subject(), Math.min(markerTtl, GoTime.LONGEST_WAIT), now);
        }
    }

    private static boolean isMarker(byte[] headers, boolean legacy) {
        if (legacy) {
            return new String(headers, StandardCharsets.ISO_8859_1).contains("\nNats-Marker-Reason:");
        }
        String reason = Headers.value(headers, "Nats-Marker-Reason");
        return (reason != null && !reason.isEmpty()) || "PURGE".equals(Headers.value(headers, "KV-Operation"));
    }
}
