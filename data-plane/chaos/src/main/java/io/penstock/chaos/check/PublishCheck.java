package io.penstock.chaos.check;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** I1 to I6 and I12: the messages of a stream, as read back or as delivered, against what was published. */
public final class PublishCheck {
    /** Of a stream that keeps everything. */
    public static final LongPredicate NONE_GONE = sequence -> false;

    private PublishCheck() {}

    /**
     * @param entries in the order of their sequences
     * @param mayBeGone sequences that a limit or an acknowledgement may have removed
     */
    public static void check(
            Publishes publishes, List<Entry> entries, LongPredicate mayBeGone, String where, Violations violations) {
        Map<Long, Entry> bySequence = new HashMap<>();
        long previous = 0;
        for (Entry entry : entries) {
            if (entry.sequence() <= previous
                    || !LongStream.range(previous + 1, entry.sequence()).allMatch(mayBeGone)) {
                violations.add("I2", "%s: sequence %d follows %d".formatted(where, entry.sequence(), previous));
            }
            previous = entry.sequence();
            bySequence.put(entry.sequence(), entry);
            TenantCheck.check(publishes.account(), where, entry.value(), violations);
            String subject = publishes.sent().get(entry.value());
            if (!entry.subject().equals(subject)) {
                violations.add(
                        "I6", "%s: %s holds %s, sent to %s".formatted(where, entry.subject(), entry.value(), subject));
            }
        }
        copies(publishes.acked(), entries, where, violations);
        for (Acked message : publishes.acked()) {
            Entry entry = bySequence.get(message.sequence());
            if (entry == null && !mayBeGone.test(message.sequence())) {
                violations.add(
                        "I1",
                        "%s: acknowledged %s at %d is missing".formatted(where, message.value(), message.sequence()));
            } else if (entry != null && !entry.value().equals(message.value())) {
                violations.add(
                        "I2",
                        "%s: %d was acknowledged as %s and holds %s"
                                .formatted(where, message.sequence(), message.value(), entry.value()));
            }
        }
        acknowledgements(publishes.acked(), violations);
    }

    private static void copies(List<Acked> acked, List<Entry> entries, String where, Violations violations) {
        Set<String> answered = acked.stream().map(Acked::value).collect(Collectors.toSet());
        Map<String, Integer> copies = new HashMap<>();
        entries.forEach(entry -> copies.merge(entry.value(), 1, Integer::sum));
        copies.forEach((value, count) -> {
            if (count > 1) {
                violations.add(
                        answered.contains(value) ? "I4" : "I5",
                        "%s: %s is stored %d times".formatted(where, value, count));
            }
        });
    }

    private static void acknowledgements(List<Acked> acked, Violations violations) {
        Map<Integer, Long> lastOf = new HashMap<>();
        Map<Long, String> owner = new HashMap<>();
        for (Acked message : acked) {
            String other = owner.put(message.sequence(), message.value());
            if (other != null && !other.equals(message.value())) {
                violations.add(
                        "I2",
                        "%d was acknowledged for %s and %s".formatted(message.sequence(), other, message.value()));
            }
            Long before = lastOf.put(message.publisher(), message.sequence());
            if (before != null && before >= message.sequence()) {
                violations.add(
                        "I3",
                        "publisher %d got %d after %d".formatted(message.publisher(), message.sequence(), before));
            }
        }
    }
}
