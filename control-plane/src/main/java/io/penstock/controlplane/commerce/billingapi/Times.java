package io.penstock.controlplane.commerce.billingapi;

import io.penstock.controlplane.platform.web.TimeText;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;

/** Reads the times of billing and history requests, which may also be dates. */
public final class Times {
    /** Why {@link #parse} found no time. */
    public static final String RULE =
            "must be a time such as 2026-12-01T09:00:00Z, a date such as 2026-12-01, or a Unix timestamp";

    private Times() {}

    /** A date stands for its start in UTC. */
    public static Optional<Instant> parse(String text) {
        return TimeText.inQuery(text)
                .or(() -> TimeText.parse(text + "T00:00:00Z"))
                .filter(Times::isInRange);
    }

    private static boolean isInRange(Instant time) {
        int year = time.atOffset(ZoneOffset.UTC).getYear();
        return year >= 1000 && year < 3000;
    }
}
