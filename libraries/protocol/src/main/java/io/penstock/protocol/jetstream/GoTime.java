package io.penstock.protocol.jetstream;

import io.penstock.protocol.Durations;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoField;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Times and durations as the protocol writes them: RFC 3339 with up to nine digits, and words such as {@code 1m30s}. */
public final class GoTime {
    /** The time that stands for none. */
    public static final Instant ZERO = Instant.parse("0001-01-01T00:00:00Z");

    /** A century in nanoseconds. A longer wait counts as this one, so that adding it to a clock cannot overflow. */
    public static final long LONGEST_WAIT = 100L * 365 * 86_400 * 1_000_000_000L;

    /** Logs hold TTL headers, so every release must refuse the same ones. */
    private static final long DURATION_BOUND = 9_223_372_036_800_000_000L;

    private static final Instant FIRST = Instant.parse("0000-01-01T00:00:00Z");
    private static final Instant LAST = Instant.parse("9999-12-31T23:59:59.999999999Z");
    private static final Pattern RFC_3339 = Pattern.compile("(\\d{4})-(\\d\\d)-(\\d\\d)T(\\d\\d?):(\\d\\d):(\\d\\d)"
            + "(?:[.,](\\d{1,9})\\d*)?(?:Z|([+-])([01]\\d|2[0-4]):([0-5]\\d|60))");

    private GoTime() {}

    /** The instant of so many nanoseconds since the epoch. */
    public static Instant instant(long epochNanos) {
        return Instant.ofEpochSecond(
                Math.floorDiv(epochNanos, 1_000_000_000L), Math.floorMod(epochNanos, 1_000_000_000L));
    }

    /** Nanoseconds since the epoch, clamped to what fits. */
    public static long nanos(Instant instant) {
        if (instant.getEpochSecond() > 9_223_372_035L) {
            return Long.MAX_VALUE;
        }
        if (instant.getEpochSecond() < -9_223_372_035L) {
            return Long.MIN_VALUE;
        }
        return instant.getEpochSecond() * 1_000_000_000L + instant.get(ChronoField.NANO_OF_SECOND);
    }

    /** RFC 3339 in UTC with as many fraction digits as needed. */
    public static String format(Instant instant) {
        LocalDateTime t = LocalDateTime.ofInstant(instant, ZoneOffset.UTC);
        int nanos = instant.get(ChronoField.NANO_OF_SECOND);
        StringBuilder out = new StringBuilder(30);
        pad(out, t.getYear(), 4).append('-');
        pad(out, t.getMonthValue(), 2).append('-');
        pad(out, t.getDayOfMonth(), 2).append('T');
        pad(out, t.getHour(), 2).append(':');
        pad(out, t.getMinute(), 2).append(':');
        pad(out, t.getSecond(), 2);
        if (nanos != 0) {
            out.append('.');
            pad(out, nanos, 9);
            int end = out.length();
            while (out.charAt(end - 1) == '0') {
                end--;
            }
            out.setLength(end);
        }
        return out.append('Z').toString();
    }

    /** RFC 3339 of so many nanoseconds since the epoch. */
    public static String format(long epochNanos) {
        return format(instant(epochNanos));
    }

    /**
     * Reads RFC 3339 with any offset.
     *
     * @throws DateTimeParseException when it is not
     */
    public static Instant parse(String text) {
        return OffsetDateTime.parse(text).toInstant();
    }

    /**
     * Reads a client's time with Go's grammar. An offset may move it out of the years 0 to 9999, which RFC 3339 cannot
     * write in UTC: the result is the nearest time within them.
     *
     * @throws DateTimeException when it is no time
     */
    public static Instant parseRequested(String text) {
        Matcher m = RFC_3339.matcher(text);
        if (!m.matches()) {
            throw new DateTimeException(text);
        }
        int nanos = m.group(7) == null ? 0 : Integer.parseInt((m.group(7) + "00000000").substring(0, 9));
        Instant time = LocalDateTime.of(part(m, 1), part(m, 2), part(m, 3), part(m, 4), part(m, 5), part(m, 6), nanos)
                .toInstant(ZoneOffset.UTC);
        if (m.group(8) != null) {
            long offset = part(m, 9) * 3600L + part(m, 10) * 60L;
            time = time.minusSeconds(m.group(8).equals("-") ? -offset : offset);
        }
        return time.isBefore(FIRST) ? FIRST : time.isAfter(LAST) ? LAST : time;
    }

    private static int part(Matcher matcher, int group) {
        return Integer.parseInt(matcher.group(group));
    }

    /**
     * Reads a duration such as {@code 1h}, {@code 1.5s} or {@code 250ms}.
     *
     * @return nanoseconds
     * @throws IllegalArgumentException when it is not one or does not fit
     */
    public static long parseDuration(String text) {
        long nanos = Durations.parse(text).toNanos();
        if (Math.abs(nanos) >= DURATION_BOUND) {
            throw new IllegalArgumentException("time: invalid duration \"" + text + "\"");
        }
        return nanos;
    }

    /** Writes a duration the way {@link #parseDuration} reads it: {@code 1h0m0s}, {@code 1.5s}, {@code 250ms}. */
    public static String formatDuration(long nanos) {
        return Durations.format(Duration.ofNanos(nanos));
    }

    private static StringBuilder pad(StringBuilder out, int value, int width) {
        String digits = Integer.toString(value);
        for (int i = digits.length(); i < width; i++) {
            out.append('0');
        }
        return out.append(digits);
    }
}
