package io.penstock.egress;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Objects;

/** Reads the HTTP header {@code Retry-After}. */
public final class RetryAfter {
    public static final Duration MAX = Duration.ofHours(1);

    private RetryAfter() {}

    /** The pause that the header asks for, in seconds or as a date, up to {@link #MAX}. Zero if it is null or malformed. */
    public static Duration pause(String header, Instant now) {
        String text = Objects.toString(header, "0").strip();
        try {
            long seconds = text.matches("\\d{1,18}")
                    ? Long.parseLong(text)
                    : ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME)
                                    .toEpochSecond()
                            - now.getEpochSecond();
            return Duration.ofSeconds(Math.clamp(seconds, 0, MAX.toSeconds()));
        } catch (DateTimeParseException malformed) {
            return Duration.ZERO;
        }
    }
}
