package io.penstock.broker.permission;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Says which messages a wildcard subscription must not receive although it was allowed as a whole. Immutable and
 * thread-safe; the router caches its answers by subject.
 */
public final class DenyFilter {
    private final BiPredicate<String, Answers> denied;

    /** What permission lists have said about one message, so that a list is read once for all its subscriptions. */
    public static final class Answers {
        private static final Answers FORGETFUL = new Answers();

        /** Null until a list is read. */
        private Map<Map.Entry<Object, String>, Object> known;

        /** @param list the same object for all who share the answer */
        @SuppressWarnings("unchecked") // The key holds the function that gave the value.
        <T> T of(Function<String, T> list, String subject) {
            if (this == FORGETFUL) {
                return list.apply(subject);
            }
            if (known == null) {
                known = new HashMap<>();
            }
            return (T) known.computeIfAbsent(Map.entry(list, subject), _ -> list.apply(subject));
        }

        /** How often a list has been read. */
        int reads() {
            return known == null ? 0 : known.size();
        }
    }

    /** @param denied a pure and quick function of a literal subject */
    public DenyFilter(Predicate<String> denied) {
        this((subject, _) -> denied.test(subject));
    }

    DenyFilter(BiPredicate<String, Answers> denied) {
        this.denied = denied;
    }

    /** A filter that reads a list, for many subscriptions to share. */
    public static DenyFilter shared(Function<String, Boolean> list) {
        return new DenyFilter((subject, answers) -> answers.of(list, subject));
    }

    /** Keeps back what either does; {@code other} may be null. */
    public DenyFilter or(DenyFilter other) {
        return other == null ? this : new DenyFilter(denied.or(other.denied));
    }

    /** Whether a message of this literal subject must be kept back. */
    public boolean denies(String subject) {
        return denies(subject, Answers.FORGETFUL);
    }

    public boolean denies(String subject, Answers answers) {
        return denied.test(subject, answers);
    }
}
