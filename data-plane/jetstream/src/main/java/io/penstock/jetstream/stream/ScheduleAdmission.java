package io.penstock.jetstream.stream;

import io.penstock.jetstream.state.header.HeaderEdits;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.header.PublishHeaders;
import io.penstock.jetstream.state.schedule.Schedule;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.OwnError;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.schedule.TimeZones;
import io.penstock.protocol.schedule.Timing;
import java.time.ZoneOffset;
import java.util.Arrays;

/** What the leader decides about a published schedule before the log, because it may depend on a time zone. */
final class ScheduleAdmission {
    private ScheduleAdmission() {}

    /** Refuses a schedule that would not live to fire, or whose firing the stream would not take. */
    static void check(PublishCommand command, StreamConfig stream, long now) {
        maskUnknownZone(command);
        String pattern = header(command, Schedule.PATTERN);
        if (pattern == null || command.refusal() != null) {
            return;
        }
        if (pattern.length() > Schedule.MAX_PATTERN_BYTES) {
            // Every replica would parse the pattern.
            mask(command, Schedule.PATTERN);
        } else if (stream.maxAge() > 0 || stream.allowMsgTtl() || stream.maxMsgSize() >= 0) {
            byte[] headers = Arrays.copyOfRange(command.record(), command.headersOffset(), command.payloadOffset());
            command.refuse(refusal(stream, command.subject(), headers, command.payloadLength(), now));
        }
    }

    /**
     * Replicas may know different time zones, so applying checks only the form of the name. A name that this node does not
     * know is overwritten with one that fails that check.
     */
    private static void maskUnknownZone(PublishCommand command) {
        String zone = header(command, Schedule.ZONE);
        if (zone != null && TimeZones.find(zone) == null) {
            mask(command, Schedule.ZONE);
        }
    }

    private static String header(PublishCommand command, String name) {
        return Headers.value(command.record(), command.headersOffset(), command.payloadOffset(), name);
    }

    private static void mask(PublishCommand command, String name) {
        HeaderEdits.fillValue(command.record(), command.headersOffset(), command.payloadOffset(), name, '?');
    }

    private static ApiError refusal(StreamConfig stream, String subject, byte[] headers, int payloadBytes, long now) {
        Schedule schedule = Schedule.of(headers);
        String asked = Headers.value(headers, "Nats-TTL");
        long ttl = asked == null || asked.isEmpty() ? 0 : PublishHeaders.ttl(asked);
        if (schedule.check(stream, _ -> true, subject, now) != null
                || ttl == PublishHeaders.TTL_INVALID
                || (ttl != 0 && !stream.allowMsgTtl())) {
            // Applying refuses it with the error that clients know.
            return null;
        }
        Timing timing = schedule.timing();
        long due = timing.after(now, schedule.zone() == null ? ZoneOffset.UTC : TimeZones.find(schedule.zone()));
        if (ttl > 0 && due - now >= ttl) {
            return OwnError.SCHEDULE_REFUSED.of("the schedule's Nats-TTL ends before it is due");
        }
        boolean ages = stream.maxAge() > 0 && ttl != PublishHeaders.TTL_NEVER && (ttl == 0 || ttl > stream.maxAge());
        if (ages && (timing.repeats() || due - now >= stream.maxAge())) {
            return OwnError.SCHEDULE_REFUSED.of("the stream's max_age of " + GoTime.formatDuration(stream.maxAge())
                    + (timing.repeats()
                            ? " would end this repeating schedule; remove max_age"
                            : " would remove this schedule before it is due; raise max_age")
                    + ", or set allow_msg_ttl and send Nats-TTL: never");
        }
        long next = timing.repeats() ? timing.after(due, ZoneOffset.UTC) : Timing.NEVER;
        long firing = (long) schedule.firedHeaders(headers, subject, next).length + payloadBytes;
        // A schedule that is too large itself gets the error that clients know.
        return stream.maxMsgSize() >= (long) headers.length + payloadBytes && firing > stream.maxMsgSize()
                ? OwnError.SCHEDULE_REFUSED.of("the schedule's firing of " + firing
                        + " bytes would exceed the stream's max_msg_size of " + stream.maxMsgSize())
                : null;
    }
}
