package io.penstock.controlplane.delivery.deadletter;

import java.util.Locale;
import java.util.function.BooleanSupplier;

/**
 * Where dead letters go unless the tenant says otherwise: to a stream in their origin's region. Pure.
 *
 * @param region null where the service has one
 */
record DeadLetterDefaults(String stream, String prefix, String region) {
    static final DeadLetterDefaults PLAIN = new DeadLetterDefaults("DEAD_LETTERS", "dead.", null);

    /**
     * The home region has the plain names, unless a former home still holds them. The others' subjects lie outside
     * {@code dead.>}, which the plain stream may have taken.
     *
     * @param plainIsElsewhere asked only for the home region, so that no other depends on it
     */
    static DeadLetterDefaults of(String region, String home, BooleanSupplier plainIsElsewhere) {
        if (region.equals(home) && !plainIsElsewhere.getAsBoolean()) {
            return new DeadLetterDefaults(PLAIN.stream, PLAIN.prefix, region);
        }
        return new DeadLetterDefaults(
                PLAIN.stream + "_" + region.toUpperCase(Locale.ROOT), "dead-" + region + ".", region);
    }
}
