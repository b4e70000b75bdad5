package io.penstock.broker.permission;

import java.util.function.Predicate;

/**
 * Says which messages a wildcard subscription must not receive although it was allowed as a whole. Immutable and
 * thread-safe; the router caches its answers by subject.
 */
public final class DenyFilter {
    private final Predicate<String> denied;

    /** @param denied a pure function of a literal subject */
    public DenyFilter(Predicate<String> denied) {
        this.denied = denied;
    }

    /** Whether a message of this literal subject must be kept back. */
    public boolean denies(String subject) {
        return denied.test(subject);
    }
}
