package io.penstock.controlplane.platform.web;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a time of a request: RFC 3339, also with a space for the T, or a Unix timestamp. Pure. */
public final class TimeText {
    /** What {@link #parse} takes. */
    public static final String RULE =
            "a time with its zone, such as 2026-11-30T09:00:00Z, or a Unix timestamp of the years 2001 to 2261";

    private static final Pattern NUMBER = Pattern.compile("\\d{1,19}(\\.\\d{1,30})?");
    private static final Pattern WRITTEN = Pattern.compile("(?<day>\\d{4}-\\d\\d-\\d\\d)[T ](?<minute>\\d\\d:\\d\\d)"
            + "(?<second>:\\d\\d(?:[.,]\\d{0,9})?)? ?(?:Z|UTC|(?<offset>[+-][\\d:]{2,8})(?: UTC)?)");
    private static final Pattern LOST_PLUS = Pattern.compile("(?<=:\\d\\d|[.,]\\d{1,9})  ?(?=\\d\\d)");

    /** These bounds are less than a factor of 1,000 apart, so a number fits at most one unit. */
    private static final BigDecimal FIRST_SECOND = secondOf("2001-01-01T00:00:00Z");

    private static final BigDecimal LAST_SECOND = secondOf("2262-01-01T00:00:00Z");

    private TimeText() {}

    public static Optional<Instant> parse(String given) {
        String text = given.strip().toUpperCase(Locale.ROOT);
        if (NUMBER.matcher(text).matches()) {
            return ofUnix(new BigDecimal(text));
        }
        Matcher parts = WRITTEN.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        String second = Objects.requireNonNullElse(parts.group("second"), ":00").replace(',', '.');
        try {
            ZoneOffset offset = ZoneOffset.of(Objects.requireNonNullElse(parts.group("offset"), "Z"));
            return Optional.of(Instant.parse(parts.group("day") + "T" + parts.group("minute") + second + offset));
        } catch (DateTimeException impossible) {
            return Optional.empty();
        }
    }

    /** For a query parameter, in which the plus of an offset arrives as a space unless the client encoded it. */
    public static Optional<Instant> inQuery(String given) {
        return parse(LOST_PLUS.matcher(given.strip()).replaceFirst("+"));
    }

    /** Seconds, milliseconds, microseconds or nanoseconds since 1970. Other numbers but 0, such as 20270103, are no time. */
    public static Optional<Instant> ofUnix(BigDecimal number) {
        if (number.signum() == 0) {
            return Optional.of(Instant.EPOCH);
        }
        for (int digits = 0; digits <= 9; digits += 3) {
            if (number.compareTo(FIRST_SECOND.movePointRight(digits)) >= 0
                    && number.compareTo(LAST_SECOND.movePointRight(digits)) <= 0) {
                return Optional.of(Instant.EPOCH.plusNanos(
                        number.movePointRight(9 - digits).longValue()));
            }
        }
        return Optional.empty();
    }

    private static BigDecimal secondOf(String time) {
        return BigDecimal.valueOf(Instant.parse(time).getEpochSecond());
    }
}
