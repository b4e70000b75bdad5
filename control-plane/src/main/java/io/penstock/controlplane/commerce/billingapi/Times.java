package io.penstock.controlplane.commerce.billingapi;

import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the times of billing requests. */
public final class Times {
    /** Why {@link #parse} found no time. */
    public static final String RULE = "must be a time such as 2026-12-01T09:00:00Z, or a date such as 2026-12-01";

    private static final Pattern YEAR_FIRST = Pattern.compile("[12][0-9]{3}-.*");

    private Times() {}

    /** A date stands for its start in UTC. */
    public static Optional<Instant> parse(String text) {
        if (!YEAR_FIRST.matcher(text).matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    text.contains(":")
                            ? OffsetDateTime.parse(text).toInstant()
                            : LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant());
        } catch (DateTimeParseException malformed) {
            return Optional.empty();
        }
    }
}
