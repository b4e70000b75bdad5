package io.penstock.controlplane.streams.schedule;

import static io.penstock.support.problem.ProblemException.invalid;

import io.penstock.controlplane.clients.broker.HeaderText;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.controlplane.streams.stream.Messages;
import io.penstock.controlplane.streams.stream.PublishChecks;
import io.penstock.controlplane.streams.stream.Publishing;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.schedule.TimeZones;
import io.penstock.protocol.schedule.Timing;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Translates between a schedule's fields and the headers of its message. Pure. */
final class ScheduleForm {
    private static final String PATTERN = "Nats-Schedule";
    private static final String TARGET = "Nats-Schedule-Target";
    private static final String SOURCE = "Nats-Schedule-Source";
    private static final String TIME_ZONE = "Nats-Schedule-Time-Zone";
    private static final String TTL = "Nats-Schedule-TTL";
    private static final String ROLLUP = "Nats-Schedule-Rollup";
    private static final int LONGEST_SETTING = 255;
    private static final int LONGEST_HEADER = 4096;

    private ScheduleForm() {}

    /** The message that defines a schedule. */
    record Draft(String subject, Map<String, String> headers, byte[] payload) {
        Messages.Message stored(String seq, String time) {
            Map<String, List<String>> shown = new LinkedHashMap<>();
            headers.forEach((name, value) -> shown.put(name, List.of(value)));
            return new Messages.Message(
                    seq, time, subject, shown, payload.length, Messages.payload(payload, Messages.PREVIEW), null);
        }
    }

    static Draft draft(StreamAccess.Found stream, ScheduleResource.ScheduleCreate form) {
        Publishing.requireStored(stream, "subject", form.subject());
        Publishing.requireStored(stream, "target", form.target());
        if (form.target().equals(form.subject())) {
            throw invalid("target", "other", "must differ from the schedule's subject");
        }
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put(PATTERN, ascii("pattern", form.pattern().strip().replaceAll("\\s+", " "), LONGEST_SETTING));
        if (headers.get(PATTERN).isEmpty()) {
            throw invalid("pattern", "notblank", "a pattern is needed, such as @every 5m");
        }
        headers.put(TARGET, ascii("target", form.target(), LONGEST_SETTING));
        if (given(form.source())) {
            Publishing.requireLiteral("source", form.source());
            headers.put(SOURCE, ascii("source", form.source(), LONGEST_SETTING));
        }
        if (given(form.timeZone())) {
            headers.put(TIME_ZONE, ascii("time_zone", form.timeZone().strip(), LONGEST_SETTING));
        }
        if (given(form.ttl())) {
            headers.put(TTL, ttl(stream, form.ttl()));
        }
        if (Boolean.TRUE.equals(form.rollup())) {
            headers.put(ROLLUP, "sub");
        }
        Timing timing = Timing.parse(headers.get(PATTERN), false);
        if (timing != null && timing.repeats() && stream.info().maxAgeNanos() > 0) {
            if (!stream.info().config().path("allow_msg_ttl").asBoolean()) {
                throw invalid(
                        "pattern",
                        "max_age",
                        "the stream's max_age would end a repeating schedule; set allow_msg_ttl on the stream, and the schedule stays");
            }
            headers.put("Nats-TTL", "never");
        }
        if (form.headers() != null) {
            form.headers().forEach((name, value) -> headers.put(ownHeader(name), ownValue(value)));
        }
        return new Draft(
                form.subject(),
                headers,
                Publishing.payload("payload", Objects.requireNonNullElse(form.payload(), ""), form.encoding()));
    }

    /** For dry runs: the broker's checks of the headers that {@link #draft} leaves to it, with the broker's own parser. */
    static void requireAccepted(StreamAccess.Found stream, Draft draft, Instant now) {
        String zone = draft.headers().get(TIME_ZONE);
        if (zone != null && TimeZones.find(zone) == null) {
            throw PublishChecks.refusal("the time zone is no IANA name, such as Europe/Berlin");
        }
        Timing timing = Timing.parse(draft.headers().get(PATTERN), zone != null);
        if (timing == null || timing.after(GoTime.nanos(now), ZoneOffset.UTC) == Timing.NEVER) {
            throw PublishChecks.refusal("the pattern is invalid, never fires, or takes no time zone");
        }
        long maxAge = stream.info().maxAgeNanos();
        if (maxAge > 0 && timing instanceof Timing.Once(long due) && due - GoTime.nanos(now) >= maxAge) {
            throw PublishChecks.refusal("the stream's max_age would remove this schedule before it is due");
        }
        String source = draft.headers().get(SOURCE);
        if (source != null
                && (!stream.takes(source)
                        || source.equals(draft.subject())
                        || source.equals(draft.headers().get(TARGET)))) {
            throw PublishChecks.refusal(
                    "the source must be a subject of the stream other than the schedule's and the target");
        }
    }

    static boolean isSchedule(Messages.Message message) {
        return message.header(PATTERN) != null && message.header(TARGET) != null;
    }

    static ScheduleResource.Schedule view(Messages.Message message, String nextAt) {
        return new ScheduleResource.Schedule(
                message.subject(),
                message.seq(),
                message.header(PATTERN),
                message.header(TIME_ZONE),
                message.header(TARGET),
                message.header(SOURCE),
                message.header(TTL),
                message.header(ROLLUP) != null,
                nextAt,
                message.time(),
                message.headersWithout("Nats-"),
                message.size(),
                message.payload());
    }

    private static String ttl(StreamAccess.Found stream, String text) {
        Publishing.requireSwitch(stream, "allow_msg_ttl");
        try {
            long nanos = Durations.parseNanos(text);
            if (nanos < Duration.ofSeconds(1).toNanos()) {
                throw invalid("ttl", "range", "1s at least");
            }
            return Durations.format(nanos);
        } catch (IllegalArgumentException malformed) {
            throw invalid("ttl", "duration", "a duration such as \"90s\", \"15m\" or \"72h\"");
        }
    }

    private static String ownHeader(String name) {
        if (!name.matches("[!-9;-~]{1,255}") || name.toLowerCase(Locale.ROOT).startsWith("nats-")) {
            throw invalid(
                    "headers",
                    "name",
                    "a name is 1 to 255 ASCII characters without spaces and colons, and does not begin with Nats-");
        }
        return name;
    }

    private static String ownValue(String text) {
        if (!HeaderText.isValue(text) || text.getBytes(StandardCharsets.UTF_8).length > LONGEST_HEADER) {
            throw invalid("headers", "pattern", "at most " + LONGEST_HEADER + " bytes, without control characters");
        }
        return text;
    }

    private static String ascii(String field, String text, int longest) {
        if (text == null || text.length() > longest || !text.chars().allMatch(c -> c >= ' ' && c <= '~')) {
            throw invalid(field, "pattern", "at most " + longest + " printable ASCII characters");
        }
        return text;
    }

    private static boolean given(String text) {
        return text != null && !text.isBlank();
    }
}
