package io.penstock.protocol.mqtt;

import io.penstock.protocol.Subjects;
import java.util.List;

/**
 * A parsed topic filter.
 *
 * @param group the name after {@code $share/}, or null
 * @param patterns subject patterns in wire bytes: one, or {@code a.>} and {@code a} for {@code a/#}
 */
public record TopicFilter(String group, List<String> patterns) {
    private static final String SHARE = "$share/";

    /** @throws InvalidTopicException if the filter is malformed or maps to no subject */
    public static TopicFilter parse(String filter) {
        if (!filter.startsWith(SHARE)) {
            return new TopicFilter(null, patternsOf(filter));
        }
        MqttTopics.checked(filter);
        int end = filter.indexOf('/', SHARE.length());
        String group = end < 0 ? "" : filter.substring(SHARE.length(), end);
        if (group.isEmpty() || group.contains("+") || group.contains("#")) {
            throw new InvalidTopicException("a shared subscription has the form $share/<group>/<filter>");
        }
        return new TopicFilter(group, patternsOf(filter.substring(end + 1)));
    }

    private static List<String> patternsOf(String filter) {
        String pattern = MqttTopics.convert(filter, true);
        return pattern.endsWith(".>") ? List.of(pattern, pattern.substring(0, pattern.length() - 2)) : List.of(pattern);
    }

    public boolean isShared() {
        return group != null;
    }

    /** Whether the first level is a wildcard, which matches no topic that begins with {@code $}. */
    public boolean startsWithWildcard() {
        String pattern = patterns.getFirst();
        return pattern.equals(">") || pattern.equals("*") || pattern.startsWith("*.");
    }

    public boolean matches(String subject) {
        if (subject.startsWith("$") && startsWithWildcard()) {
            return false;
        }
        for (String pattern : patterns) {
            if (Subjects.matches(pattern, subject)) {
                return true;
            }
        }
        return false;
    }
}
