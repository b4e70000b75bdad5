package io.penstock.chaos.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** I14: a mirror or a sourcing stream holds each message of its origin once, in the origin's order. */
public final class CopyCheck {
    private static final String SOURCE = "Nats-Stream-Source";

    private CopyCheck() {}

    /**
     * The messages that a stream sourced from one origin, in their stored order, with the sequences and headers that they
     * had there.
     */
    public static List<Entry> sourcedFrom(String origin, List<Entry> entries) {
        List<Entry> sourced = new ArrayList<>();
        for (Entry entry : entries) {
            String[] fields = entry.header(SOURCE).split(" ", -1);
            if (fields[0].equals(origin) || fields[0].startsWith(origin + ":")) {
                sourced.add(new Entry(
                        Long.parseLong(fields[1]), entry.subject(), entry.headersWithout(SOURCE), entry.value()));
            }
        }
        return sourced;
    }

    /** @param copy in its stored order, with the origin's sequences */
    public static void check(List<Entry> origin, List<Entry> copy, String where, Violations violations) {
        Map<Long, Entry> originals = new HashMap<>();
        origin.forEach(entry -> originals.put(entry.sequence(), entry));
        Set<Long> copied = new HashSet<>();
        long highest = 0;
        for (Entry entry : copy) {
            Entry original = originals.get(entry.sequence());
            if (!copied.add(entry.sequence())) {
                violations.add("I14", "%s: %d is copied twice".formatted(where, entry.sequence()));
            } else if (entry.sequence() < highest) {
                violations.add("I14", "%s: %d comes after %d".formatted(where, entry.sequence(), highest));
            } else if (original == null || !entry.hasContentOf(original)) {
                violations.add("I14", "%s holds %s, the origin %s".formatted(where, entry, original));
            }
            highest = Math.max(highest, entry.sequence());
        }
        origin.stream()
                .filter(entry -> !copied.contains(entry.sequence()))
                .forEach(entry -> violations.add("I14", "%s: %d is missing".formatted(where, entry.sequence())));
    }
}
