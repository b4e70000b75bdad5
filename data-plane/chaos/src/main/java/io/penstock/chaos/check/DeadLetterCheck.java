package io.penstock.chaos.check;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** I15: once a consumer is drained, each message that no worker acknowledged is a dead letter exactly once. */
public final class DeadLetterCheck {
    private static final String PREFIX = "Penstock-Dead-";

    private final Map<Long, Entry> originals = new HashMap<>();
    private final Outcomes outcomes;
    private final int maxDeliver;

    public DeadLetterCheck(List<Entry> origin, Outcomes outcomes, int maxDeliver) {
        origin.forEach(entry -> originals.put(entry.sequence(), entry));
        this.outcomes = outcomes;
        this.maxDeliver = maxDeliver;
    }

    /** @param letters in their stored order */
    public void check(List<Entry> letters, String where, Violations violations) {
        if (letters.isEmpty()) {
            violations.add("rig", where + " has no dead letter");
        }
        Set<Long> dead = new HashSet<>();
        // Terminated messages that are stored already: when their termination was sent, and their sequence.
        NavigableMap<Long, Long> terminated = new TreeMap<>();
        for (Entry letter : letters) {
            String number = letter.header(PREFIX + "Sequence");
            long sequence = number.matches("\\d{1,18}") ? Long.parseLong(number) : 0;
            String fault = dead.add(sequence) ? fault(letter, sequence, terminated) : "is stored twice";
            if (!fault.isEmpty()) {
                violations.add("I15", "%s: the dead letter of %d %s".formatted(where, sequence, fault));
            }
        }
        originals.keySet().stream()
                .filter(sequence -> !outcomes.acked().contains(sequence) && !dead.contains(sequence))
                .sorted()
                .forEach(sequence -> violations.add(
                        "I15", "%s: %d is neither acknowledged nor a dead letter".formatted(where, sequence)));
    }

    private String fault(Entry letter, long sequence, NavigableMap<Long, Long> terminated) {
        Entry original = originals.get(sequence);
        if (original == null
                || !original.value().equals(letter.value())
                || !original.subject().equals(letter.header(PREFIX + "Subject"))) {
            return "is %s, the original %s".formatted(letter, original);
        }
        if (outcomes.ackedEarly().contains(sequence)) {
            return "is of an acknowledged message";
        }
        String reason = letter.header(PREFIX + "Reason");
        String deliveries = letter.header(PREFIX + "Deliveries");
        if (reason.equals("terminated") && outcomes.termSent().containsKey(sequence)) {
            terminated.put(outcomes.termSent().get(sequence), sequence);
            return overtaken(sequence, terminated);
        }
        return reason.equals("max_deliver") && deliveries.equals(Integer.toString(maxDeliver))
                ? ""
                : "has the reason '%s' after %s deliveries".formatted(reason, deliveries);
    }

    /** A later message that was terminated after this termination had been answered must be stored later. */
    private String overtaken(long sequence, NavigableMap<Long, Long> terminated) {
        long answered = outcomes.termAnswered().getOrDefault(sequence, Long.MAX_VALUE);
        return terminated.tailMap(answered, false).values().stream()
                .filter(other -> other > sequence)
                .findFirst()
                .map(other -> "comes after that of " + other)
                .orElse("");
    }
}
