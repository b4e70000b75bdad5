package io.penstock.jetstream.state;

import io.penstock.jetstream.state.counter.Counter;
import io.penstock.jetstream.state.header.HeaderEdits;
import io.penstock.jetstream.state.header.MessageBytes;
import io.penstock.jetstream.state.header.PublishHeaders;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.storage.DamagedMessageException;
import io.penstock.storage.StoredMessage;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;

/** Turns an increment into the message that a counter stream stores, which has the new total. */
public final class CounterUpdates {
    private final StreamMessages stream;

    /** The counters that earlier messages of an atomic batch changed; null outside a batch. */
    private final Map<String, Counter> staged;

    CounterUpdates(StreamMessages stream, boolean batch) {
        this.stream = stream;
        this.staged = batch ? new HashMap<>() : null;
    }

    /** What the last message counts for of the counter that a publish on this subject would change; 0 when there is none. */
    public static long lastSize(StreamMachine stream, String subject) {
        String stored =
                stream.intake().transformed(subject, stream.store().state().lastSequence() + 1);
        return stream.store().storedSize(stream.messages().lastOn(stored));
    }

    /** Why a client's increment is refused by itself; null when it is not. */
    static ApiError check(PublishHeaders headers, int bodyBytes) {
        if (Counter.number(headers.increment) == null) {
            return JsError.MESSAGE_INCR_INVALID.of();
        }
        if (bodyBytes > 0) {
            return JsError.MESSAGE_INCR_PAYLOAD.of();
        }
        boolean conditional = headers.rollup != null
                || headers.expectedStream != null
                || headers.expectedLastMessageId != null
                || headers.expectedSubject != null
                || headers.hasLastSequence
                || headers.hasLastSubjectSequence;
        return conditional ? JsError.MESSAGE_INCR_INVALID.of() : null;
    }

    /** Rewrites the message and notes the total in {@code result}; answers why it is refused, or null. */
    ApiError rewrite(PublishHeaders headers, String subject, MessageBytes message, PublishResult result) {
        if (headers.increment == null) {
            return JsError.MESSAGE_INCR_MISSING.of();
        }
        BigInteger increment = Counter.number(headers.increment);
        if (increment == null) {
            return JsError.MESSAGE_INCR_INVALID.of();
        }
        byte[] block = message.copyHeaders();
        Counter counter;
        try {
            if (headers.source == null) {
                counter = current(subject).plus(increment);
            } else {
                String[] fields = headers.source.split(" ", -1);
                String original = fields.length > 4 ? fields[4] : Subjects.toUtf8(subject);
                Counter.Sourced sourced = current(subject).withSource(fields[0], original, message.copyPayload());
                counter = sourced.counter();
                block = HeaderEdits.set(
                        block, Counter.INCREMENT, sourced.increment().toString());
            }
        } catch (JsException e) {
            return e.error();
        }
        message.of(
                counter.sources() == null
                        ? HeaderEdits.without(block, Counter.SOURCES)
                        : HeaderEdits.set(block, Counter.SOURCES, counter.sources()),
                counter.payload());
        result.total = counter.total().toString();
        if (staged != null) {
            staged.put(subject, counter);
        }
        return null;
    }

    private Counter current(String subject) {
        Counter changed = staged == null ? null : staged.get(subject);
        if (changed != null) {
            return changed;
        }
        try {
            StoredMessage last = stream.store().load(stream.lastOn(subject));
            return last == null ? Counter.ZERO : Counter.of(last.headers(), last.payload());
        } catch (DamagedMessageException e) {
            if (stream.replicated()) {
                // The other replicas can read it, so this one has to stop and fetch a copy.
                throw e;
            }
            throw JsError.MESSAGE_COUNTER_BROKEN.raise();
        }
    }
}
