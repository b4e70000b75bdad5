package io.penstock.billing.payment;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** When a declined card is charged again. */
final class RetrySchedule {
    /** Days after the first decline. */
    private static final List<Integer> DAYS = List.of(1, 3, 5, 7, 14, 21, 28);

    /** After downtime, a late retry is not followed at once by the next one. */
    private static final Duration LEAST_PAUSE = Duration.ofHours(12);

    private RetrySchedule() {}

    /** Returns the next retry, skipping those that were missed, or empty after the last. */
    static Optional<Instant> next(Instant firstDecline, Instant now) {
        return DAYS.stream()
                .map(day -> firstDecline.plus(Duration.ofDays(day)))
                .filter(at -> at.isAfter(now.plus(LEAST_PAUSE)))
                .findFirst();
    }
}
