package io.penstock.jetstream.state;

import io.penstock.jetstream.state.header.PublishHeaders;
import io.penstock.jetstream.state.schedule.Schedule;
import io.penstock.jetstream.state.schedule.ScheduleIndex;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.OwnError;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.DamagedMessageException;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;

/** The refusals that keep a stream's word on its schedules. Each answers null when nothing stands against the message. */
final class ScheduleChecks {
    private static final ApiError NOT_PENDING = OwnError.SCHEDULE_NOT_PENDING.of(
            "no schedule waits on the subject in Nats-Scheduler: it has fired, was cancelled or never existed");

    private static final ApiError SUBJECT_IN_USE = OwnError.SCHEDULE_REFUSED.of(
            "the schedule would remove the messages on its subject; choose another subject, or send Nats-Rollup: sub");

    private ScheduleChecks() {}

    /** Refuses the cancellation of nothing. Call it after the id was looked up, so that a repeated one is a duplicate. */
    static ApiError cancellation(StreamMessages stream, PublishHeaders headers) {
        return stream.keepsSchedules() && Schedule.ends(headers) && stream.scheduleOn(headers.scheduler) == 0
                ? NOT_PENDING
                : null;
    }

    /** Refuses a schedule whose implied roll-up would remove ordinary messages. */
    static ApiError subject(StreamMessages stream, PublishHeaders headers, String subject) {
        boolean implied = stream.keepsSchedules() && headers.schedule && headers.rollup == null;
        long last = implied ? stream.lastOn(subject) : 0;
        return last == 0 || stream.keeps(last) || isRemainder(stream, last) ? null : SUBJECT_IN_USE;
    }

    /** Whether a message is only what an earlier schedule left: a delete marker, or a promoted mirror's copy of it. */
    private static boolean isRemainder(StreamMessages stream, long sequence) {
        StreamStore store = stream.store();
        try {
            // Replicas differ in which archived messages they can read.
            if (store.archivedBytes() > 0) {
                return store.isDeleteMarker(sequence);
            }
            StoredMessage message = store.load(sequence);
            return message.isDeleteMarker() || Schedule.of(message.headers()).isComplete();
        } catch (DamagedMessageException e) {
            if (stream.replicated()) {
                // The other replicas can read it, so this one has to stop and fetch a copy.
                throw e;
            }
            return false;
        }
    }

    /**
     * Refuses a message for which only the removal of a schedule could make room. A schedule needs room for a firing too.
     *
     * @param stagedMessages how many schedules come before it in its batch
     * @param stagedBytes their size
     */
    static ApiError room(
            StreamMessages stream,
            PublishHeaders headers,
            String subject,
            long size,
            long stagedMessages,
            long stagedBytes) {
        StreamConfig config = stream.config();
        ScheduleIndex index = stream.features().schedules();
        if (!stream.keepsSchedules()
                || (config.maxMsgs() <= 0 && config.maxBytes() <= 0)
                || (index.isEmpty() && stagedMessages == 0 && !headers.schedule)
                || "all".equalsIgnoreCase(headers.rollup)) {
            return null;
        }
        int copies = headers.schedule ? 2 : 1;
        long replaced = stream.scheduleOn(subject);
        long ended = Schedule.ends(headers) ? stream.scheduleOn(headers.scheduler) : 0;
        long messages = index.size() + stagedMessages + copies - Long.signum(replaced) - Long.signum(ended);
        if (config.maxMsgs() > 0 && messages > config.maxMsgs()) {
            return noRoom(headers, "max_msgs");
        }
        StreamStore store = stream.store();
        long added = stagedBytes + copies * size;
        if (config.maxBytes() <= 0 || store.bytes() + added <= config.maxBytes()) {
            return null;
        }
        long freed = (replaced == 0 ? 0 : store.storedSize(replaced)) + (ended == 0 ? 0 : store.storedSize(ended));
        return index.bytes(store) + added - freed > config.maxBytes() ? noRoom(headers, "max_bytes") : null;
    }

    private static ApiError noRoom(PublishHeaders headers, String limit) {
        return headers.schedule
                ? OwnError.SCHEDULE_REFUSED.of("the stream's " + limit
                        + " has no room for this schedule and its firing beside the waiting schedules; raise " + limit)
                : JsError.STREAM_STORE_FAILED.of("waiting schedules fill the stream's " + limit);
    }
}
