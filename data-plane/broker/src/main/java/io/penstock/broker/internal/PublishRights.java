package io.penstock.broker.internal;

import io.penstock.protocol.Subjects;
import java.util.List;

/**
 * Where somebody may publish, or subscribe. Patterns are wire bytes, and deny wins.
 *
 * @param needsAllow whether only the subjects of {@code allow} are allowed
 */
public record PublishRights(boolean needsAllow, List<String> allow, List<String> deny) {
    public static final PublishRights ALL = new PublishRights(false, List.of(), List.of());
    public static final PublishRights NONE = new PublishRights(true, List.of(), List.of());

    public PublishRights {
        allow = List.copyOf(allow);
        deny = List.copyOf(deny);
    }

    public boolean allows(String subject) {
        return (!needsAllow || anyCovers(allow, subject)) && !anyCovers(deny, subject);
    }

    /** Whether every subject of the pattern is allowed. */
    public boolean covers(String pattern) {
        return allows(pattern) && deny.stream().noneMatch(denied -> Subjects.overlap(denied, pattern));
    }

    private static boolean anyCovers(List<String> patterns, String subject) {
        for (int i = 0; i < patterns.size(); i++) {
            if (Subjects.isSubset(subject, patterns.get(i))) {
                return true;
            }
        }
        return false;
    }

    /** Whether this is {@link #ALL}. A record's first {@code equals} is slow, and would delay the first login. */
    public boolean allowsAll() {
        return !needsAllow && allow.isEmpty() && deny.isEmpty();
    }
}
