package io.penstock.chaos.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** I10: replicas are equal. */
public final class ReplicaCheck {
    private ReplicaCheck() {}

    /**
     * What is not the same on all nodes, or not on all of them.
     *
     * @param byNode the figures of each stream and consumer, by its name
     */
    public static List<String> differences(Map<String, Map<String, String>> byNode) {
        Set<String> names = new TreeSet<>();
        byNode.values().forEach(states -> names.addAll(states.keySet()));
        List<String> differences = new ArrayList<>();
        for (String name : names) {
            Map<String, String> states = new TreeMap<>();
            byNode.forEach((node, all) -> states.put(node, all.getOrDefault(name, "not there")));
            if (Set.copyOf(states.values()).size() > 1) {
                differences.add(name + " differs: " + states);
            }
        }
        return differences;
    }

    /** Replicas are read one after the other, so only what two hold under one sequence is compared. */
    public static void contents(Map<String, List<Entry>> byNode, Violations violations) {
        Map<Long, Entry> first = new HashMap<>();
        byNode.forEach((node, entries) -> {
            for (Entry entry : entries) {
                Entry other = first.putIfAbsent(entry.sequence(), entry);
                if (other != null && !other.equals(entry)) {
                    violations.add("I10", "%s holds %s, another replica %s".formatted(node, entry, other));
                }
            }
        });
    }
}
