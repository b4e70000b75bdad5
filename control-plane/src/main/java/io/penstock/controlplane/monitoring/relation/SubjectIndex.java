package io.penstock.controlplane.monitoring.relation;

import io.penstock.protocol.Subjects;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Finds the streams that store a subject, with a bound on the work of all searches together. For one thread. */
final class SubjectIndex {
    static final int MAX_COMPARISONS = 1_000_000;

    private static final String ANY = "*";

    private record Entry(String subject, String stream) {}

    private final Map<String, List<Entry>> byFirstToken = new HashMap<>();
    private final List<Entry> ordinary = new ArrayList<>();
    private long comparisons;

    void add(String subject, String stream) {
        Entry entry = new Entry(subject, stream);
        byFirstToken
                .computeIfAbsent(firstToken(subject), _ -> new ArrayList<>())
                .add(entry);
        if (!subject.startsWith("$")) {
            ordinary.add(entry);
        }
    }

    /** As in MQTT, a leading wildcard does not match {@code $}. */
    Set<String> storing(String pattern) {
        Set<String> found = new TreeSet<>();
        String first = firstToken(pattern);
        if (first.equals(ANY)) {
            search(ordinary, pattern, found);
        } else {
            search(byFirstToken.getOrDefault(first, List.of()), pattern, found);
            search(byFirstToken.getOrDefault(ANY, List.of()), pattern, found);
        }
        return found;
    }

    /** Whether a search was cut short. */
    boolean exhausted() {
        return comparisons > MAX_COMPARISONS;
    }

    private void search(List<Entry> entries, String pattern, Set<String> found) {
        comparisons += entries.size();
        if (!exhausted()) {
            entries.stream()
                    .filter(entry -> Subjects.overlap(pattern, entry.subject()))
                    .forEach(entry -> found.add(entry.stream()));
        }
    }

    private static String firstToken(String subject) {
        String token = subject.split("\\.", 2)[0];
        return token.equals(">") ? ANY : token;
    }
}
