package io.penstock.broker.internal;

import io.penstock.claims.PresetMarks;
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

    private static final List<String> SERVICES = List.of("$JS.", "$KV.", "$O.", "$SYS.");

    public PublishRights {
        allow = List.copyOf(allow);
        deny = List.copyOf(deny);
    }

    public boolean allows(String subject) {
        return (!needsAllow || anyCovers(entriesFor(subject), subject)) && !anyCovers(deny, subject);
    }

    /** The allow entries that count for this subject; see {@link PresetMarks#NO_SERVICES}. */
    public List<String> entriesFor(String subject) {
        if (!subject.startsWith("$")
                || !allow.contains(PresetMarks.NO_SERVICES)
                || SERVICES.stream().noneMatch(subject::startsWith)) {
            return allow;
        }
        return allow.stream().filter(entry -> entry.startsWith("$")).toList();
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
