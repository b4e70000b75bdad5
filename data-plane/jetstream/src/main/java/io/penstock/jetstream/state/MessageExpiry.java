package io.penstock.jetstream.state;

import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamState;
import java.nio.charset.StandardCharsets;

/** Removes messages at the end of their own lifetime or of the stream's {@code max_age}. */
final class MessageExpiry {
    /** Messages one tick removes at most; a fixed number, so that every replica stops at the same one. */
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
        StoredMessage message = stream.store().next(SubjectFilter.ALL, state.firstSequence());
        while (message != null && stream.expiry().isEndless(message.sequence())) {
            message = stream.store().next(SubjectFilter.ALL, message.sequence() + 1);
        }
        return message == null ? Long.MAX_VALUE : message.timestampNanos();
    }

    /**
     * Removes what has come to its end by {@code now}. With {@code legacy}, an expired purge of a key leaves a marker, as
     * it did in the first release: the sequences in a log of that release count those markers.
     */
    static void expire(StreamMessages stream, long now, boolean legacy) {
        int left = PER_TICK;
        for (long sequence = stream.expiry().poll(now);
                sequence > 0 && left > 0;
                sequence = stream.expiry().poll(now)) {
            end(stream, sequence, now, legacy);
            left--;
        }
        if (stream.config().maxAge() <= 0) {
            return;
        }
        long horizon = now - stream.config().maxAge();
        long from = stream.store().state().firstSequence();
        while (left > 0) {
            StoredMessage message = stream.store().next(SubjectFilter.ALL, from);
            if (message == null || message.timestampNanos() > horizon) {
                return;
            }
            if (!stream.expiry().isEndless(message.sequence())) {
                end(stream, message, now, legacy);
                left--;
            }
            from = message.sequence() + 1;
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
