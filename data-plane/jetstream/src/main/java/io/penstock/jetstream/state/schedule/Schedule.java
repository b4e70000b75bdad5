package io.penstock.jetstream.state.schedule;

import io.penstock.jetstream.state.header.HeaderEdits;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.header.PublishHeaders;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.schedule.Timing;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The headers of a schedule's message, as wire bytes. One that is absent is null.
 *
 * @param timing null when the pattern is invalid
 */
public record Schedule(Timing timing, String zone, String target, String source, String ttl, String rollup) {
    public static final String PATTERN = "Nats-Schedule";

    /** Only the leader checks this, because replicas must agree on what is valid. */
    public static final int MAX_PATTERN_BYTES = 1_024;

    public static final String TARGET = "Nats-Schedule-Target";
    public static final String ZONE = "Nats-Schedule-Time-Zone";
    public static final String SCHEDULER = "Nats-Scheduler";
    public static final String NEXT = "Nats-Schedule-Next";

    /** On a firing in a stream that a standby or mirror has copied: the sequence of its schedule. */
    public static final String SEQUENCE = "Nats-Schedule-Sequence";

    /** The value of {@link #NEXT} that ends a schedule. */
    public static final String PURGE = "purge";

    private static final Pattern ZONE_NAME = Pattern.compile("[A-Za-z0-9/_+-]{1,64}");

    /** The headers that a firing does not take over from the message that it copies. */
    private static final List<String> NOT_COPIED =
            List.of("Nats-Schedule", "Nats-Expected-", "Nats-Msg-Id:", "Nats-TTL:", "Nats-Rollup:");

    public static Schedule of(byte[] headers) {
        String zone = Headers.value(headers, ZONE);
        String pattern = value(headers, PATTERN);
        return new Schedule(
                pattern == null ? null : Timing.parse(pattern, zone != null),
                zone,
                value(headers, TARGET),
                value(headers, "Nats-Schedule-Source"),
                value(headers, "Nats-Schedule-TTL"),
                value(headers, "Nats-Schedule-Rollup"));
    }

    /** Whether a message with these headers ends a schedule, as a cancellation or as its last firing. */
    public static boolean ends(PublishHeaders headers) {
        return headers.scheduler != null && PURGE.equals(headers.scheduleNext);
    }

    private static String value(byte[] headers, String name) {
        String value = Headers.value(headers, name);
        return value == null || value.isEmpty() ? null : value;
    }

    /**
     * Why a stream does not take this schedule on a subject; null when it does. Only the form of a zone's name is checked,
     * because replicas may know different zones. The leader overwrites a name that it does not know.
     *
     * @param taken whether a subject is among the stream's
     */
    public ApiError check(StreamConfig stream, Predicate<String> taken, String subject, long now) {
        if (zone != null && !ZONE_NAME.matcher(zone).matches()) {
            return JsError.MESSAGE_SCHEDULES_TIME_ZONE_INVALID.of();
        }
        if (timing == null || timing.after(now, ZoneOffset.UTC) == Timing.NEVER) {
            return JsError.MESSAGE_SCHEDULES_PATTERN_INVALID.of();
        }
        if (ttl != null && PublishHeaders.ttl(ttl) == PublishHeaders.TTL_INVALID) {
            return JsError.MESSAGE_SCHEDULES_TTL_INVALID.of();
        }
        if (rollup != null && !rollup.equals("sub")) {
            return JsError.MESSAGE_SCHEDULES_ROLLUP_INVALID.of();
        }
        if (ttl != null && !stream.allowMsgTtl()) {
            return JsError.MESSAGE_TTL_DISABLED.of();
        }
        if (!hasTarget() || target.equals(subject)) {
            return JsError.MESSAGE_SCHEDULES_TARGET_INVALID.of();
        }
        if (source != null && (source.equals(target) || source.equals(subject) || !Subjects.isValidLiteral(source))) {
            return JsError.MESSAGE_SCHEDULES_SOURCE_INVALID.of();
        }
        if (!taken.test(target)) {
            return JsError.MESSAGE_SCHEDULES_TARGET_INVALID.of();
        }
        return source == null || taken.test(source) ? null : JsError.MESSAGE_SCHEDULES_SOURCE_INVALID.of();
    }

    private boolean hasTarget() {
        return target != null && Subjects.isValidLiteral(target);
    }

    /** Whether it can fire. Messages of a mirror or a backup have not passed {@link #check}. */
    public boolean isComplete() {
        return timing != null && hasTarget();
    }

    /** The first firing of a schedule stored at this time, or {@link ScheduleIndex#UNPLANNED} when it has a time zone. */
    public long firstDue(long stored) {
        return zone != null ? ScheduleIndex.UNPLANNED : timing.after(stored, ZoneOffset.UTC);
    }

    /**
     * The headers of a firing.
     *
     * @param copied those of the schedule's message, or of the sampled one
     * @param next the following firing, or {@link Timing#NEVER}
     */
    public byte[] firedHeaders(byte[] copied, String subject, long next) {
        ByteWriter out = new ByteWriter(copied.length + subject.length() + 128);
        HeaderEdits.copyWithout(out, copied, 0, copied.length, NOT_COPIED);
        HeaderEdits.line(out, SCHEDULER, subject);
        HeaderEdits.line(out, NEXT, next == Timing.NEVER ? PURGE : GoTime.format(next));
        if (ttl != null) {
            HeaderEdits.line(out, "Nats-TTL", ttl);
        }
        if (rollup != null) {
            HeaderEdits.line(out, "Nats-Rollup", rollup);
        }
        return HeaderEdits.endLine(out).toBytes();
    }
}
