package io.penstock.jetstream.state;

import io.penstock.jetstream.state.header.MessageBytes;
import io.penstock.jetstream.state.header.PublishHeaders;
import io.penstock.jetstream.state.index.DedupeWindow;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.DiscardPolicy;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StreamState;
import io.penstock.storage.StreamStore;
import io.penstock.storage.SubjectState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Decides whether a stream takes an atomic batch: each message is held against the stream as it is and against the
 * messages before it in the batch. One instance for one batch; nothing is stored meanwhile.
 */
final class BatchChecks {
    private final StreamMessages stream;
    private final DedupeWindow dedupe;
    private final long now;
    private final Set<String> ids = new HashSet<>();
    private final Map<String, Integer> bySubject = new HashMap<>();
    private long messages;
    private long bytes;
    private long schedules;
    private long scheduleBytes;

    BatchChecks(StreamMessages stream, DedupeWindow dedupe, long now) {
        this.stream = stream;
        this.dedupe = dedupe;
        this.now = now;
    }

    /** What stands against the whole batch, whatever is in it; null when nothing does. */
    static ApiError whole(StreamMessages stream) {
        if (stream.config().sealed()) {
            return JsError.STREAM_SEALED.of();
        }
        return stream.config().allowAtomic() ? null : JsError.ATOMIC_PUBLISH_DISABLED.of();
    }

    /**
     * What stands against the next message, in the order in which clients know the errors; null when nothing does.
     *
     * @param rewrite gives {@code message} and {@code headers} the form in which they are stored, or refuses
     */
    ApiError next(PublishHeaders headers, String subject, MessageBytes message, Supplier<ApiError> rewrite) {
        ApiError refused = self(headers, message.headersLength, message.payloadLength);
        if (refused == null) {
            refused = id(headers);
        }
        if (refused == null && headers.source != null) {
            refused = JsError.MESSAGE_SOURCE_HDR_NOT_ALLOWED.of();
        }
        if (refused == null) {
            refused = sequences(headers, subject);
        }
        if (refused == null) {
            refused = PublishChecks.schedule(stream, headers, subject, now);
        }
        if (refused == null && !bySubject.containsKey(headers.scheduler)) {
            refused = ScheduleChecks.cancellation(stream, headers);
        }
        if (refused == null) {
            refused = ScheduleChecks.subject(stream, headers, subject);
        }
        if (refused == null) {
            refused = rewrite.get();
        }
        if (refused == null && headers.rollup != null) {
            refused = rollup(headers, subject);
        }
        if (refused != null) {
            return refused;
        }
        messages++;
        long size = stream.store().sizeOf(subject.length(), message.headersLength, message.payloadLength);
        bytes += size;
        bySubject.merge(subject, 1, Integer::sum);
        refused = ScheduleChecks.room(stream, headers, subject, size, schedules, scheduleBytes);
        if (headers.schedule) {
            schedules++;
            scheduleBytes += size;
        }
        return refused == null ? limits(headers, subject) : refused;
    }

    private ApiError self(PublishHeaders headers, int headerBytes, int bodyBytes) {
        StreamConfig config = stream.config();
        if (config.maxMsgSize() >= 0 && (long) headerBytes + bodyBytes > config.maxMsgSize()) {
            return JsError.STREAM_MESSAGE_EXCEEDS_MAXIMUM.of();
        }
        if (headers.expectedLastMessageId != null) {
            return JsError.ATOMIC_PUBLISH_UNSUPPORTED_HEADER_BATCH.of("Nats-Expected-Last-Msg-Id");
        }
        if (headerBytes > PublishChecks.MAX_HEADERS) {
            return JsError.STREAM_HEADER_EXCEEDS_MAXIMUM.of();
        }
        ApiError refused = PublishChecks.counterAndStream(stream, headers, bodyBytes);
        return refused == null ? PublishChecks.lifetime(stream, headers) : refused;
    }

    private ApiError id(PublishHeaders headers) {
        if (headers.messageId == null) {
            return null;
        }
        long window = stream.config().duplicateWindow();
        boolean seen = window > 0 && dedupe.find(headers.messageId, now, window) > 0;
        return seen || !ids.add(headers.messageId) ? JsError.ATOMIC_PUBLISH_CONTAINS_DUPLICATE_MESSAGE.of() : null;
    }

    private ApiError sequences(PublishHeaders headers, String subject) {
        if (headers.hasLastSequence) {
            long last = stream.store().state().lastSequence() + messages;
            if (headers.expectedLastSequence != last) {
                return JsError.STREAM_WRONG_LAST_SEQUENCE.of(last);
            }
            if (messages > 0) {
                // Who wrote the batch cannot have known: only its first message can expect a sequence.
                return JsError.STREAM_WRONG_LAST_SEQUENCE_CONSTANT.of();
            }
        }
        if (!headers.hasLastSubjectSequence) {
            return headers.expectedSubject == null ? null : JsError.STREAM_EXPECTED_LAST_SEQ_PER_SUBJECT_INVALID.of();
        }
        String asked = headers.expectedSubject == null ? subject : headers.expectedSubject;
        if (bySubject.containsKey(asked)) {
            return JsError.STREAM_WRONG_LAST_SEQUENCE_CONSTANT.of();
        }
        long last = PublishChecks.lastOn(stream.store(), asked);
        return last == headers.expectedLastSubjectSequence ? null : JsError.STREAM_WRONG_LAST_SEQUENCE.of(last);
    }

    private ApiError rollup(PublishHeaders headers, String subject) {
        ApiError refused = PublishChecks.rollup(stream, headers);
        if (refused != null) {
            return refused;
        }
        if (headers.rollup.equalsIgnoreCase("all")) {
            // It would take back what the batch itself stored.
            return messages > 0 ? JsError.STREAM_ROLLUP_FAILED.of("batch rollup all invalid") : null;
        }
        return bySubject.containsKey(subject) ? JsError.STREAM_ROLLUP_FAILED.of("batch rollup sub invalid") : null;
    }

    private ApiError limits(PublishHeaders headers, String subject) {
        StreamConfig config = stream.config();
        if (config.discard() != DiscardPolicy.NEW) {
            return null;
        }
        StreamStore store = stream.store();
        StreamState state = store.state();
        if (config.maxMsgs() > 0 && state.messages() + messages > config.maxMsgs()) {
            return JsError.STREAM_STORE_FAILED.of("maximum messages exceeded");
        }
        if (config.maxBytes() > 0 && state.bytes() + bytes > config.maxBytes()) {
            return JsError.STREAM_STORE_FAILED.of("maximum bytes exceeded");
        }
        if (config.discardNewPerSubject() && config.maxMsgsPerSubject() > 0 && headers.rollup == null) {
            SubjectState held = store.subject(subject);
            long on = (held == null ? 0 : held.messages()) + bySubject.get(subject);
            if (on > config.maxMsgsPerSubject()) {
                return JsError.STREAM_STORE_FAILED.of("maximum messages per subject exceeded");
            }
        }
        return null;
    }
}
