package io.penstock.controlplane.people.desk;

import io.quarkus.runtime.configuration.DurationConverter;
import java.time.Duration;
import java.util.Optional;

/** Which organisations the operator lets the control plane delete. */
public sealed interface ExpiryPolicy {
    String SETTING = "penstock.idle-expiry.after";
    Duration MIN_IDLE = Duration.ofDays(7);

    /** Only staff and owners delete an organisation. */
    record Never() implements ExpiryPolicy {}

    /** Those that never paid for their plan expire. This default bounds what a stranger costs. */
    record Unpaid() implements ExpiryPolicy {}

    /** Free ones that nobody has used for this long expire too. */
    record UnpaidAndIdle(Duration idleFor) implements ExpiryPolicy {}

    static ExpiryPolicy of(Optional<String> setting) {
        return setting.map(String::strip).map(ExpiryPolicy::parse).orElseGet(Unpaid::new);
    }

    private static ExpiryPolicy parse(String value) {
        if (value.equalsIgnoreCase("never")) {
            return new Never();
        }
        String rule = SETTING + " must be at least 7d, never, or unset. A number alone means seconds.";
        Duration idleFor;
        try {
            idleFor = DurationConverter.parseDuration(value);
        } catch (IllegalArgumentException unreadable) {
            throw new IllegalArgumentException(rule, unreadable);
        }
        if (idleFor == null || idleFor.compareTo(MIN_IDLE) < 0) {
            throw new IllegalArgumentException(rule);
        }
        return new UnpaidAndIdle(idleFor);
    }
}
