package io.penstock.jetstream.state;

import io.penstock.jetstream.state.feature.Resends;
import io.penstock.jetstream.state.header.AddedHeaders;
import io.penstock.jetstream.state.header.HeaderEdits;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.header.MessageBytes;
import io.penstock.jetstream.state.header.PublishHeaders;
import io.penstock.jetstream.state.index.DedupeWindow;
import io.penstock.jetstream.state.olddata.LegacyHeaders;
import io.penstock.jetstream.state.schedule.Schedule;
import io.penstock.jetstream.state.schedule.ScheduleIndex;
import io.penstock.jetstream.state.source.SkippedSequences;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.text.FirstStored;
import io.penstock.storage.StreamStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** How messages come into a stream: checks, message ids, retention, lifetimes. Owned by the group's loop. */
final class MessageIntake {
    private final StreamMessages stream;
    private final StreamStore store;
    private final DedupeWindow dedupe;
    private final Retention retention;
    private final PublishHeaders headers = new PublishHeaders();
    private final MessageBytes message = new MessageBytes();
    private final CounterUpdates counters;

    /** Whether the stream copied or made the message itself. */
    private boolean derived;

    /** Whether {@link #examined} is the configuration of a stream whose promotion was unplanned. */
    private boolean expectsResends;

    private StreamConfig examined;

    MessageIntake(StreamMessages stream, DedupeWindow dedupe, Retention retention) {
        this.stream = stream;
        this.store = stream.store();
        this.dedupe = dedupe;
        this.retention = retention;
        this.counters = new CounterUpdates(stream, false);
    }

    DedupeWindow dedupe() {
        return dedupe;
    }

    /** Sets whether the next record has the bit {@link RecordType#KEEP_ORDER}. */
    void keepOrder(boolean keep) {
        stream.keepOrder(keep);
        dedupe.followStepsBack(keep);
    }

    /**
     * Notes what the headers of a message say that is there already: its id, while the window lasts, and its end.
     *
     * @return the headers, valid until the next call
     */
    PublishHeaders restored(long sequence, long timestamp, byte[] block, long now) {
        headers.parse(block, 0, block.length);
        stream.lastMessageId(headers.messageId == null ? "" : headers.messageId);
        if (headers.messageId != null && now - timestamp < stream.idWindow()) {
            dedupe.add(headers.messageId, sequence, timestamp);
        }
        if (stream.config().allowMsgTtl()) {
            MessageExpiry.note(stream, sequence, timestamp, headers.ttlNanos);
        }
        return headers;
    }

    /**
     * Takes a message or refuses it; {@code result} says which. With {@code legacy} the headers are read by the rules of
     * the first release.
     */
    void publish(
            boolean legacy,
            long now,
            String publishedSubject,
            byte[] bytes,
            int headersOffset,
            int headersLength,
            int payloadOffset,
            int payloadLength,
            PublishResult result) {
        result.clear();
        long sequence = store.state().lastSequence() + 1;
        String subject = transformed(publishedSubject, sequence);
        result.subject = subject;
        readHeaders(bytes, headersOffset, headersLength, legacy);
        byte[] fitted = fitHeaders(bytes, headersOffset, headersLength, payloadLength);
        int storedHeaders = fitted == null ? headersLength : fitted.length;
        ApiError refused = PublishChecks.beforeDedupe(stream, headers, subject, storedHeaders, payloadLength, now);
        if (refused == null && isDuplicate(now, result)) {
            return;
        }
        if (refused == null) {
            refused = PublishChecks.afterDedupe(stream, headers, subject);
        }
        if (refused != null) {
            result.refuse(refused);
            return;
        }
        message.of(bytes, headersOffset, headersLength, payloadOffset, payloadLength);
        if (wasSentAgain(subject)) {
            result.sequence = sequence - 1;
            result.duplicate = true;
            message.release();
            return;
        }
        if (fitted != null) {
            message.of(fitted, message.copyPayload());
            headers.findRequestInfo(message.array, 0, fitted.length);
        }
        storeWithinLimits(sequence, now, subject, result);
    }

    /** Null unless an MQTT message fits only without its id, which is then remembered but not stored. */
    private byte[] fitHeaders(byte[] bytes, int offset, int length, int payloadLength) {
        long room = (long) stream.config().maxMsgSize() - payloadLength;
        return room >= 0 && length > room && stream.safeRules()
                ? AddedHeaders.withoutAll(Arrays.copyOfRange(bytes, offset, offset + length), room)
                : null;
    }

    /**
     * Takes a message that the stream copied or made itself. No publisher can be told of a header that the stream does not
     * allow, so such a header is stored and has no effect.
     *
     * @param mirrored the origin's sequence, which a mirror keeps; 0 for the next sequence
     * @param time the message's time
     */
    void derive(long mirrored, long time, long now, String givenSubject, MessageBytes bytes, PublishResult result) {
        result.clear();
        long sequence = mirrored > 0 ? mirrored : store.state().lastSequence() + 1;
        String subject = transformed(givenSubject, sequence);
        result.subject = subject;
        headers.parse(bytes.array, bytes.headersOffset, bytes.headersLength);
        derived = true;
        result.refuse(PublishChecks.sealedOrTooLarge(stream.config(), bytes.headersLength, bytes.payloadLength));
        if (result.error != null || (mirrored == 0 && isDuplicate(now, result))) {
            return;
        }
        if (mirrored > 0 && headers.messageId != null) {
            dedupe.expire(now, stream.idWindow());
        }
        if (headers.rollup != null && PublishChecks.rollup(stream, headers) != null) {
            headers.rollup = null;
        }
        if (!stream.config().allowMsgTtl()) {
            headers.ttlNanos = 0;
        }
        message.of(bytes);
        storeWithinLimits(sequence, time, subject, result);
    }

    /** What {@link #publish} would answer, but for a counter's new total. It changes nothing. */
    PublishResult preview(long now, String publishedSubject, byte[] record, int headersOffset, int payloadOffset) {
        PublishResult result = new PublishResult();
        String subject = transformed(publishedSubject, store.state().lastSequence() + 1);
        result.subject = subject;
        int headersLength = payloadOffset - headersOffset;
        int payloadLength = record.length - payloadOffset;
        readHeaders(record, headersOffset, headersLength, false);
        byte[] fitted = fitHeaders(record, headersOffset, headersLength, payloadLength);
        headersLength = fitted == null ? headersLength : fitted.length;
        ApiError refused = PublishChecks.beforeDedupe(stream, headers, subject, headersLength, payloadLength, now);
        result.duplicate = refused == null
                && headers.messageId != null
                && dedupe.holds(headers.messageId, now, stream.config().duplicateWindow());
        if (refused == null && !result.duplicate) {
            refused = PublishChecks.afterDedupe(stream, headers, subject);
        }
        if (refused == null && !result.duplicate) {
            refused = PublishChecks.limits(
                    stream, headers, subject, store.sizeOf(subject.length(), headersLength, payloadLength));
        }
        result.refuse(refused);
        result.stored = isWanted(subject, payloadLength);
        return result;
    }

    private boolean isDuplicate(long now, PublishResult result) {
        long window = stream.config().duplicateWindow();
        result.sequence = headers.messageId == null || window <= 0 ? 0 : dedupe.find(headers.messageId, now, window);
        result.duplicate = result.sequence > 0;
        return result.duplicate;
    }

    /** Whether the message comes from a side stream, and its publisher has sent it again after the promotion. */
    private boolean wasSentAgain(String subject) {
        Resends resends = stream.features().resends();
        return headers.messageId != null
                && resends.exists()
                && isFromSideStream()
                && resends.contains(Resends.fingerprint(headers.messageId, subject, message));
    }

    private boolean isFromSideStream() {
        int end = message.headersOffset + message.headersLength;
        return Headers.value(message.array, message.headersOffset, end, FirstStored.HEADER) != null;
    }

    @SuppressWarnings("ReferenceEquality") // Comparing the fields would take longer than the search that it saves.
    private void notePossibleResend(String subject) {
        if (examined != stream.config()) {
            examined = stream.config();
            expectsResends =
                    examined.mirror() == null && !SkippedSequences.of(examined).isEmpty();
        }
        Resends resends = stream.features().resends();
        if (expectsResends && !derived && stream.safeRules() && !resends.isFull() && !isFromSideStream()) {
            resends.add(Resends.fingerprint(headers.messageId, subject, message));
            stream.touched();
        }
    }

    private void storeWithinLimits(long sequence, long time, String subject, PublishResult result) {
        ApiError refused = rewrite(counters, subject, result);
        if (refused == null) {
            refused = PublishChecks.limits(
                    stream,
                    headers,
                    subject,
                    store.sizeOf(subject.length(), message.headersLength, message.payloadLength));
        }
        if (refused == null) {
            storeWanted(sequence, time, subject, result);
        } else {
            result.refuse(refused);
            message.release();
        }
    }

    /** Gives an increment its total and a schedule its roll-up header; answers why the message is refused, or null. */
    private ApiError rewrite(CounterUpdates updates, String subject, PublishResult result) {
        StreamConfig config = stream.config();
        if (config.allowMsgCounter()) {
            ApiError refused = updates.rewrite(headers, subject, message, result);
            if (refused != null) {
                return refused;
            }
        } else if (headers.schedule && headers.rollup == null && config.allowMsgSchedules()) {
            message.of(HeaderEdits.set(message.copyHeaders(), "Nats-Rollup", "sub"), message.copyPayload());
            headers.rollup = "sub";
        } else {
            return null;
        }
        headers.findRequestInfo(message.array, 0, message.headersLength);
        return PublishChecks.sealedOrTooLarge(config, message.headersLength, message.payloadLength);
    }

    /** Stores what is wanted of the message, which passed all checks. */
    private void storeWanted(long sequence, long now, String subject, PublishResult result) {
        if (headers.requestInfoStart >= 0) {
            dropRequestInfo();
        }
        if (headers.messageId != null) {
            notePossibleResend(subject);
        }
        store(sequence, now, subject, result);
        message.release();
    }

    /** Takes all messages of a batch, or none; the answer says which. */
    BatchResult publishBatch(long now, BatchRecord batch) {
        ApiError refused = BatchChecks.whole(stream);
        if (refused != null) {
            return BatchResult.refused(refused);
        }
        BatchChecks checks = new BatchChecks(stream, dedupe, now);
        long next = store.state().lastSequence() + 1;
        CounterUpdates staged = new CounterUpdates(stream, true);
        List<PublishResult> results = new ArrayList<>(batch.messages().size());
        List<MessageBytes> checked = new ArrayList<>(batch.messages().size());
        for (BatchRecord.Message part : batch.messages()) {
            String subject = transformed(part.subject(), next++);
            PublishResult result = new PublishResult();
            result.subject = subject;
            results.add(result);
            readHeaders(batch.array(), part.headersOffset(), part.headersLength(), batch.legacy());
            message.of(
                    batch.array(),
                    part.headersOffset(),
                    part.headersLength(),
                    part.payloadOffset(),
                    part.payloadLength());
            refused = checks.next(headers, subject, message, () -> rewrite(staged, subject, result));
            checked.add(new MessageBytes().of(message));
            message.release();
            if (refused != null) {
                return BatchResult.refused(refused);
            }
        }
        for (int i = 0; i < results.size(); i++) {
            message.of(checked.get(i));
            readHeaders(message.array, message.headersOffset, message.headersLength, batch.legacy());
            storeWanted(store.state().lastSequence() + 1, now, results.get(i).subject, results.get(i));
        }
        return new BatchResult(results.getLast().sequence, results, null);
    }

    String transformed(String subject, long sequence) {
        if (stream.transform() == null) {
            return subject;
        }

        String changedSubject = stream.transform().apply(subject, bound -> draw(sequence, bound));
        return changedSubject == null ? subject : changedSubject;
    }

    /** The number for a transform's {@code random()}, which all replicas must agree on. */
    static int draw(long sequence, int bound) {
        long seed = sequence * 0x9E3779B97F4A7C15L;
        return (int) Long.remainderUnsigned(seed ^ (seed >>> 32), bound);
    }

    private void readHeaders(byte[] bytes, int offset, int length, boolean legacy) {
        derived = false;
        if (legacy) {
            LegacyHeaders.parse(bytes, offset, length, headers);
        } else {
            headers.parse(bytes, offset, length);
        }
    }

    /** Makes the message a copy without what only its receivers were to see. */
    private void dropRequestInfo() {
        byte[] copy = new byte[message.headersLength + message.payloadLength];
        int end = message.headersOffset + message.headersLength;
        int from = message.headersOffset;
        int left = 0;
        while (headers.requestInfoStart >= 0) {
            System.arraycopy(message.array, from, copy, left, headers.requestInfoStart - from);
            left += headers.requestInfoStart - from;
            from = headers.requestInfoEnd;
            if (headers.legacy) {
                break;
            }
            headers.findRequestInfo(message.array, from - 2, end);
        }
        System.arraycopy(message.array, from, copy, left, end - from);
        left += end - from;
        System.arraycopy(message.array, message.payloadOffset, copy, left, message.payloadLength);
        // A block of nothing but its first line and the blank line is no block.
        int kept = left <= "NATS/1.0\r\n\r\n".length() ? 0 : left;
        message.of(copy, left - kept, kept, left, message.payloadLength);
    }

    private void store(long sequence, long now, String subject, PublishResult result) {
        long time = stream.timeOfNext(now);
        if (!isWanted(subject, message.payloadLength)) {
            store.skip(sequence, now);
            accepted(sequence, now, result);
            followSchedules(0, now, subject);
            stream.events().skipped(sequence);
            if (headers.rollup != null && !headers.legacy) {
                rollup(sequence, subject);
            }
            endSchedule(sequence);
            return;
        }
        long previous = stream.previousOn(subject);
        if (headers.rollup != null && headers.rollup.equalsIgnoreCase("all")) {
            stream.rollUpAll();
        }
        followSchedules(sequence, now, subject);
        stream.append(sequence, time, subject, message);
        stream.republish(sequence, time, subject, message, previous);
        accepted(sequence, now, result);
        result.stored = true;
        MessageExpiry.note(stream, sequence, now, headers.ttlNanos);
        stream.events().stored(sequence, subject);
        if (headers.rollup != null) {
            rollup(sequence, subject);
        }
        endSchedule(sequence);
        retention.stored(subject);
    }

    /** Whether a message is held. An empty cancellation is none, where a worker would take it for a job. */
    private boolean isWanted(String subject, int payloadLength) {
        RetentionPolicy policy = stream.config().retention();
        if (policy == RetentionPolicy.LIMITS || (stream.keepsSchedules() && headers.schedule)) {
            return true;
        }
        if (stream.keepsSchedules() && !derived && payloadLength == 0 && Schedule.ends(headers)) {
            return false;
        }
        return policy != RetentionPolicy.INTEREST || retention.hasInterest(subject);
    }

    /** A mirror follows its origin's schedules too, so that they go on when it is promoted. */
    private void followSchedules(long sequence, long time, String subject) {
        ScheduleIndex index = stream.features().schedules();
        boolean follows = stream.config().allowMsgSchedules() || stream.config().mirror() != null;
        if (!index.isEmpty() || (headers.schedule && follows)) {
            unschedule(subject);
            if (Schedule.ends(headers)) {
                unschedule(headers.scheduler);
            }
            long scheduler = headers.scheduler == null ? 0 : stream.lastOn(headers.scheduler);
            index.follow(headers, sequence, time, stream.lastOn(subject), scheduler);
            stream.touched();
        }
    }

    /** The message of a schedule that ends goes with it, or a consumer would take it for the job. */
    private void unschedule(String subject) {
        long sequence = stream.scheduleOn(subject);
        // A mirror that is a queue has no worker that would remove it.
        boolean queue = stream.safeRules() && stream.config().retention() != RetentionPolicy.LIMITS;
        if (sequence > 0 && (stream.keepsSchedules() || queue)) {
            stream.remove(sequence, subject, false);
        } else {
            stream.unscheduling(sequence);
        }
    }

    /** Purges the subject of the schedule that this message ends. */
    private void endSchedule(long sequence) {
        if (Schedule.PURGE.equals(headers.scheduleNext)
                && headers.scheduler != null
                && stream.config().allowRollupHdrs()
                && Subjects.isValidLiteral(headers.scheduler)) {
            stream.rollUp(SubjectFilter.of(headers.scheduler), sequence);
        }
    }

    private void accepted(long sequence, long now, PublishResult result) {
        result.sequence = sequence;
        stream.lastMessageId(headers.messageId == null ? "" : headers.messageId);
        if (headers.messageId != null && stream.idWindow() > 0) {
            dedupe.add(headers.messageId, sequence, now);
            stream.touched();
        }
    }

    private void rollup(long sequence, String subject) {
        if (!headers.rollup.equalsIgnoreCase("all")) {
            stream.rollUp(SubjectFilter.of(subject), sequence);
        } else if (store.nextSequence(SubjectFilter.ALL, sequence) == 0) {
            // The message itself was not wanted. Otherwise the others went before it was stored.
            stream.rollUpAll();
        }
    }
}
