package io.penstock.controlplane.monitoring.advisor;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.support.problem.ProblemException;
import java.time.Duration;

/** An account's windows and thresholds; {@link AdvisorResource.AdvisorSettings} is their form in the API. */
record Thresholds(
        Duration window,
        long stormRedeliveries,
        long flappingReconnects,
        Duration abandonedAfter,
        Duration unusedAfter,
        Duration expiringWithin,
        Duration outageAfter) {

    static final Thresholds DEFAULTS = new Thresholds(
            Duration.ofMinutes(15),
            100,
            3,
            Duration.ofDays(1),
            Duration.ofDays(30),
            Duration.ofDays(14),
            Duration.ofMinutes(2));

    private static final Duration SHORTEST = Duration.ofSeconds(1);
    private static final Duration LONGEST = Duration.ofDays(365);
    private static final Duration LONGEST_WINDOW = Duration.ofDays(1);
    private static final long MOST_REDELIVERIES = 1_000_000_000;

    /** An edge site remembers no more. */
    private static final long MOST_RECONNECTS = 100;

    /** Reads an account's own settings, in the API's form, and refuses those out of range. */
    static Thresholds of(JsonNode own) {
        return new Thresholds(
                span(own, "window", DEFAULTS.window, LONGEST_WINDOW),
                count(own, "storm_redeliveries", DEFAULTS.stormRedeliveries, MOST_REDELIVERIES),
                count(own, "flapping_reconnects", DEFAULTS.flappingReconnects, MOST_RECONNECTS),
                span(own, "abandoned_after", DEFAULTS.abandonedAfter, LONGEST),
                span(own, "unused_after", DEFAULTS.unusedAfter, LONGEST),
                span(own, "expiring_within", DEFAULTS.expiringWithin, LONGEST),
                span(own, "outage_after", DEFAULTS.outageAfter, LONGEST));
    }

    private static Duration span(JsonNode own, String field, Duration usual, Duration longest) {
        return own.hasNonNull(field) ? Spans.within(field, own.get(field).asText(), SHORTEST, longest) : usual;
    }

    private static long count(JsonNode own, String field, long usual, long most) {
        if (!own.hasNonNull(field)) {
            return usual;
        }
        JsonNode given = own.get(field);
        if (!given.isIntegralNumber() || !given.canConvertToLong() || given.asLong() < 1 || given.asLong() > most) {
            throw ProblemException.invalid(field, "range", "a whole number from 1 to " + most);
        }
        return given.asLong();
    }
}
