package io.penstock.jetstream.state;

import io.penstock.jetstream.state.cut.Removal;
import io.penstock.jetstream.state.header.PublishHeaders;
import io.penstock.jetstream.state.index.ExpiryIndex;
import io.penstock.jetstream.state.olddata.LegacyHeaders;
import io.penstock.jetstream.state.source.PromotionNote;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamState;
import io.penstock.storage.StreamStore;

/** Removes messages at the end of their own lifetime or of the stream's {@code max_age}. */
public final class MessageExpiry {
    /** Messages that a tick without a limit of its own removes at most. All releases share this number. */
    private static final int PER_TICK = 10_000;

    /** @param loaded null in a stream with archived messages, where only the local indexes are read */
    private record Candidate(long sequence, long timestampNanos, StoredMessage loaded) {
        String subject(StreamStore store) {
            return loaded == null ? store.subjectOf(sequence) : loaded.subject();
        }
    }

    private MessageExpiry() {}

    /** For reading only. */
    public static ExpiryIndex indexOf(StreamMachine stream) {
        return stream.messages().expiry();
    }

    /** Enters a stored message into the index. A TTL that is not valid has no effect. */
    static void note(StreamMessages stream, long sequence, long time, long ttlNanos) {
        if (ttlNanos == PublishHeaders.TTL_NEVER) {
            stream.expiry().addEndless(sequence);
        } else if (ttlNanos > 0) {
            long lifetime = ttlNanos;
            if (stream.config().subjectDeleteMarkerTtl() > lifetime
                    && stream.config().maxMsgsPerSubject() != 1) {
                lifetime = Math.min(stream.config().subjectDeleteMarkerTtl(), GoTime.LONGEST_WAIT);
            }
            stream.expiry().add(sequence, time + lifetime);
        } else {
            return;
        }
        stream.touched();
    }

    /** Applies a {@link RecordType#STORED_TTLS}. A repeated record changes nothing. */
    static void noteStored(StreamMessages stream, ByteReader in) {
        ExpiryIndex expiry = stream.expiry();
        long through = in.varint();
        if (!expiry.isUnread(through)) {
            return;
        }
        while (in.hasMore()) {
            long sequence = in.varint();
            long time = in.varint();
            long ttlNanos = in.varint() - 1;
            if (expiry.isUnread(sequence) && stream.store().nextSequence(SubjectFilter.ALL, sequence, sequence) != 0) {
                note(stream, sequence, time, ttlNanos);
            }
        }
        expiry.unread(through + 1, expiry.lastUnread());
        stream.touched();
        stream.events().expiryChanged();
    }

    /** When the next message ends, nanoseconds since the epoch; {@link Long#MAX_VALUE} when none does. */
    static long nextExpiry(StreamMessages stream) {
        if (stream.features().standby().takesCuts()) {
            return Long.MAX_VALUE;
        }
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
        long first = state.firstSequence();
        if (!stream.expiry().isEndless(first) && !stream.expiry().isUnread(first)) {
            return state.firstTimestampNanos();
        }
        Candidate message = nextWithAge(stream);
        return message == null ? Long.MAX_VALUE : message.timestampNanos();
    }

    /** The oldest message that {@code max_age} applies to, or null. Messages that never expire are passed only once. */
    private static Candidate nextWithAge(StreamMessages stream) {
        ExpiryIndex expiry = stream.expiry();
        long sequence = stream.store().nextSequence(SubjectFilter.ALL, expiry.endlessBelow());
        while (sequence > 0 && expiry.isEndless(sequence)) {
            expiry.endlessBelow(sequence + 1);
            sequence = stream.store().nextSequence(SubjectFilter.ALL, sequence + 1);
        }
        // An unread message may turn out never to expire.
        return sequence == 0 || expiry.isUnread(sequence) ? null : read(stream.store(), sequence);
    }

    /** Null when the message is not held. All replicas take the same branch, whichever segments they still have. */
    private static Candidate read(StreamStore store, long sequence) {
        if (store.archivedBytes() > 0) {
            long time = store.timestampOf(sequence);
            return time < 0 ? null : new Candidate(sequence, time, null);
        }
        StoredMessage message = store.load(sequence);
        return message == null ? null : new Candidate(sequence, message.timestampNanos(), message);
    }

    /**
     * Removes what has come to its end by {@code now}. With {@code legacy}, an expired purge of a key leaves a marker, as
     * it did in the first release: the sequences in a log of that release count those markers.
     *
     * @param limit how many messages to remove at most; 0 for a tick that names no limit
     */
    static void expire(StreamMessages stream, long now, boolean legacy, int limit) {
        if (stream.features().standby().takesCuts()) {
            return;
        }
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
            Candidate message = nextWithAge(stream);
            if (message == null || message.timestampNanos() > horizon) {
                return;
            }
            end(stream, message, Removal.Cause.DISCARDED, now, legacy);
        }
    }

    private static void end(StreamMessages stream, long sequence, long now, boolean legacy) {
        Candidate message = read(stream.store(), sequence);
        if (message != null) {
            end(stream, message, Removal.Cause.DELETED, now, legacy);
        }
    }

    private static void end(StreamMessages stream, Candidate message, Removal.Cause cause, long now, boolean legacy) {
        StreamStore store = stream.store();
        String subject = message.subject(store);
        stream.events().expiring(message.sequence, subject);
        long markerTtl = stream.config().subjectDeleteMarkerTtl();
        // A superseded stream stores nothing more, because its successor uses the next sequences.
        boolean leavesMarker = markerTtl > 0
                && PromotionNote.SUPERSEDED.of(stream.config()).isEmpty()
                && !isMarker(store, message, legacy);
        stream.remove(message.sequence, subject, cause);
        if (leavesMarker && store.subject(subject) == null) {
            stream.storeMarker(subject, Math.min(markerTtl, GoTime.LONGEST_WAIT), now);
        } else if (cause == Removal.Cause.DELETED) {
            // Older values end by max_age too, but not by this message's TTL.
            stream.forgotten().removedFrom(subject);
        }
    }

    private static boolean isMarker(StreamStore store, Candidate message, boolean legacy) {
        if (message.loaded == null) {
            return store.isDeleteMarker(message.sequence);
        }
        return legacy ? LegacyHeaders.isDeleteMarker(message.loaded.headers()) : message.loaded.isDeleteMarker();
    }
}
