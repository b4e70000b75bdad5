package io.penstock.broker.permission;

import io.penstock.protocol.Subjects;
import java.util.List;
import java.util.function.Predicate;

/**
 * Says which messages a wildcard subscription must not receive although it was allowed as a whole. Immutable and
 * thread-safe; the router caches its answers by subject.
 */
public final class DenyFilter {
    private final Predicate<String> denied;

    DenyFilter(List<String> patterns) {
        List<String> all = List.copyOf(patterns);
        this.denied = subject -> matchesAny(all, subject);
    }

    /** @param denied a pure function of a literal subject */
    public DenyFilter(Predicate<String> denied) {
        this.denied = denied;
    }

    /** Whether a message of this literal subject must be kept back. */
    public boolean denies(String subject) {
        return denied.test(subject);
    }

    private static boolean matchesAny(List<String> patterns, String subject) {
        for (int i = 0; i < patterns.size(); i++) {
            if (Subjects.matches(patterns.get(i), subject)) {
                return true;
            }
        }
        return false;
    }
}
