package io.penstock.jetstream.state;

import io.penstock.jetstream.state.header.PublishHeaders;
import io.penstock.jetstream.state.schedule.Schedule;
import io.penstock.jetstream.state.schedule.ScheduleIndex;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.DiscardPolicy;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StreamState;
import io.penstock.storage.StreamStore;
import io.penstock.storage.SubjectState;
import java.util.regex.Pattern;

/** Decides whether a stream takes a message, in the order in which clients know the errors. */
final class PublishChecks {
    static final int MAX_HEADERS = 65_535;

    private static final Pattern INTEGER = Pattern.compile("[+-]?[0-9]+");

    private PublishChecks() {}

    /** What stands against the message before its id is looked up, or null. */
    static ApiError beforeDedupe(
            StreamMessages stream, PublishHeaders headers, String subject, int headerBytes, int bodyBytes, long now) {
        ApiError refused = sealedOrTooLarge(stream.config(), headerBytes, bodyBytes);
        if (refused != null || headerBytes == 0) {
            return refused;
        }
        if (headers.batch) {
            // Messages of batches come as one record.
            return JsError.ATOMIC_PUBLISH_DISABLED.of();
        }
        refused = counterAndStream(stream, headers, bodyBytes);
        if (refused == null && headers.ttlNanos != PublishHeaders.TTL_INVALID) {
            refused = lifetime(stream, headers);
        }
        if (refused == null) {
            refused = sequences(stream, headers, subject);
        }
        if (refused == null) {
            refused = schedule(stream, headers, subject, now);
        }
        if (refused != null) {
            return refused;
        }
        return headers.source == null ? null : JsError.MESSAGE_SOURCE_HDR_NOT_ALLOWED.of();
    }

    static ApiError sealedOrTooLarge(StreamConfig config, int headerBytes, int bodyBytes) {
        if (config.sealed()) {
            return JsError.STREAM_SEALED.of();
        }
        if (config.maxMsgSize() >= 0 && (long) headerBytes + bodyBytes > config.maxMsgSize()) {
            return JsError.STREAM_MESSAGE_EXCEEDS_MAXIMUM.of();
        }
        return headerBytes > MAX_HEADERS ? JsError.STREAM_HEADER_EXCEEDS_MAXIMUM.of() : null;
    }

    /** Whether the message is an increment that is refused, or is meant for another stream; null when neither. */
    static ApiError counterAndStream(StreamMessages stream, PublishHeaders headers, int bodyBytes) {
        if (headers.increment != null && stream.config().allowMsgCounter()) {
            return CounterUpdates.check(headers, bodyBytes);
        }
        if (headers.increment != null) {
            return INTEGER.matcher(headers.increment).matches()
                    ? JsError.MESSAGE_INCR_DISABLED.of()
                    : JsError.MESSAGE_INCR_INVALID.of();
        }
        boolean other = headers.expectedStream != null
                && !headers.expectedStream.equals(stream.config().name())
                && !Failover.formerNames(stream.config()).contains(headers.expectedStream);
        return other ? JsError.STREAM_NOT_MATCH.of() : null;
    }

    /** Whether the message asks for a lifetime it cannot have; null when it does not. */
    static ApiError lifetime(StreamMessages stream, PublishHeaders headers) {
        if (headers.ttlNanos != 0 && !stream.config().allowMsgTtl()) {
            return JsError.MESSAGE_TTL_DISABLED.of();
        }
        return headers.ttlNanos == PublishHeaders.TTL_INVALID ? JsError.MESSAGE_TTL_INVALID.of() : null;
    }

    /** Why a message may not set or end a schedule; null when it may, or does neither. */
    static ApiError schedule(StreamMessages stream, PublishHeaders headers, String subject, long now) {
        boolean allowed = stream.config().allowMsgSchedules();
        if (headers.schedule) {
            if (!allowed || headers.scheduleBlock == null) {
                return JsError.MESSAGE_SCHEDULES_DISABLED.of();
            }
            ApiError refused = Schedule.of(headers.scheduleBlock).check(stream.config(), stream::takes, subject, now);
            if (refused != null) {
                return refused;
            }
            if (headers.rollup != null && !headers.rollup.equalsIgnoreCase("sub")) {
                return JsError.MESSAGE_SCHEDULES_ROLLUP_INVALID.of();
            }
        }
        if (headers.scheduleNext == null && headers.scheduler == null) {
            return null;
        }
        boolean endsSchedule = Schedule.PURGE.equals(headers.scheduleNext)
                && headers.scheduler != null
                && !headers.scheduler.equals(subject)
                && Subjects.isValidLiteral(headers.scheduler);
        if (!endsSchedule) {
            return JsError.MESSAGE_SCHEDULES_SCHEDULER_INVALID.of();
        }
        if (!allowed) {
            return JsError.MESSAGE_SCHEDULES_DISABLED.of();
        }
        // Ending a schedule purges its subject, which must not hit ordinary messages.
        long last = stream.lastOn(headers.scheduler);
        boolean ordinary = last > 0 && stream.features().schedules().dueOf(last) == ScheduleIndex.ABSENT;
        return ordinary ? JsError.MESSAGE_SCHEDULES_SCHEDULER_INVALID.of() : null;
    }

    private static ApiError sequences(StreamMessages stream, PublishHeaders headers, String subject) {
        if (headers.hasLastSubjectSequence) {
            String asked = headers.expectedSubject == null ? subject : headers.expectedSubject;
            long last = lastOn(stream.store(), asked);
            if (last != headers.expectedLastSubjectSequence) {
                return JsError.STREAM_WRONG_LAST_SEQUENCE.of(last);
            }
        } else if (headers.expectedSubject != null) {
            return JsError.STREAM_EXPECTED_LAST_SEQ_PER_SUBJECT_INVALID.of();
        }
        if (headers.hasLastSequence) {
            long last = stream.store().state().lastSequence();
            if (last != headers.expectedLastSequence) {
                return JsError.STREAM_WRONG_LAST_SEQUENCE.of(last);
            }
        }
        return null;
    }

    /** The last sequence on a subject or pattern; 0 when there is none. */
    static long lastOn(StreamStore store, String subject) {
        if (Subjects.hasWildcard(subject)) {
            return store.lastSequence(SubjectFilter.of(subject), Long.MAX_VALUE);
        }
        SubjectState state = store.subject(subject);
        return state == null ? 0 : state.lastSequence();
    }

    /** What stands against the message once it is known not to be a duplicate, or null. */
    static ApiError afterDedupe(StreamMessages stream, PublishHeaders headers, String subject) {
        if (headers.expectedLastMessageId != null && !headers.expectedLastMessageId.equals(stream.lastMessageId())) {
            return JsError.STREAM_WRONG_LAST_MSG_ID.of(stream.lastMessageId());
        }
        ApiError refused = headers.rollup == null ? null : rollup(stream, headers);
        if (refused == null && headers.ttlNanos == PublishHeaders.TTL_INVALID) {
            return JsError.MESSAGE_TTL_INVALID.of();
        }
        refused = refused == null ? ScheduleChecks.cancellation(stream, headers) : refused;
        return refused == null ? ScheduleChecks.subject(stream, headers, subject) : refused;
    }

    /** Whether the stream takes messages that replace others; null when it does. */
    static ApiError rollup(StreamMessages stream, PublishHeaders headers) {
        StreamConfig config = stream.config();
        if (!config.allowRollupHdrs() || config.denyPurge()) {
            return JsError.STREAM_ROLLUP_FAILED.of("rollup not permitted");
        }
        if (!headers.rollup.equalsIgnoreCase("sub") && !headers.rollup.equalsIgnoreCase("all")) {
            return JsError.STREAM_ROLLUP_FAILED.of(
                    "rollup value invalid: " + quoted(headers.rollup.toLowerCase(java.util.Locale.ROOT)));
        }
        return null;
    }

    private static String quoted(String value) {
        return '"' + value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\t", "\\t") + '"';
    }

    /** Whether the limits leave no room in a stream that discards the new or keeps schedules, or null. */
    static ApiError limits(StreamMessages stream, PublishHeaders headers, String subject, long size) {
        StreamConfig config = stream.config();
        if (config.discard() != DiscardPolicy.NEW) {
            return ScheduleChecks.room(stream, headers, subject, size, 0, 0);
        }
        StreamStore store = stream.store();
        StreamState state = store.state();
        boolean replaces = false;
        long freed = 0;
        if (config.maxMsgsPerSubject() > 0) {
            SubjectState held = store.subject(subject);
            if (held != null && held.messages() >= config.maxMsgsPerSubject()) {
                if (config.discardNewPerSubject() && headers.rollup == null) {
                    return JsError.STREAM_STORE_FAILED.of("maximum messages per subject exceeded");
                }
                replaces = true;
                freed = sizeOf(stream, held.firstSequence());
            }
        }
        if (config.maxMsgs() > 0 && state.messages() >= config.maxMsgs() && !replaces) {
            return JsError.STREAM_STORE_FAILED.of("maximum messages exceeded");
        }
        if (config.maxBytes() > 0 && state.bytes() - freed + size > config.maxBytes()) {
            return JsError.STREAM_STORE_FAILED.of("maximum bytes exceeded");
        }
        return null;
    }

    private static long sizeOf(StreamMessages stream, long sequence) {
        if (stream.config().maxBytes() <= 0) {
            return 0;
        }
        return stream.store().storedSize(sequence);
    }
}
