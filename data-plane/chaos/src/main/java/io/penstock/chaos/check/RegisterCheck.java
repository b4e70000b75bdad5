package io.penstock.chaos.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * I11, and I1 to I6 and I12 for a bucket: each key is a linearizable register with compare-and-set. Revisions give the order
 * of writes away, so nothing is searched and the whole history is checked. Every write that took effect is known, with an
 * answer or without: the next one has read it, or it is still stored.
 */
public final class RegisterCheck {
    /** What an operation was and how it ended. */
    public enum Kind {
        /** A write that was acknowledged with {@code revision}. */
        WRITTEN,
        /** A write that was refused because the key was at {@code revision}. */
        REFUSED,
        /** A write without an answer: it takes effect at any later time, or never. */
        UNKNOWN,
        /** A linearizable read from any replica: it must see every write that ended before it began. */
        READ,
        /** A read from the leader, which must too. */
        LEADER_READ,
        /** A read from any replica, which may be behind. */
        STALE_READ
    }

    /**
     * One operation; revision 0 is the key before its first write. Times are on the rig's steady clock.
     *
     * @param value written or read; none is written twice
     * @param expected the revision that a write is to replace
     */
    public record Operation(Kind kind, String key, String value, long expected, long revision, long begin, long end) {
        boolean isRead() {
            return kind == Kind.READ || kind == Kind.LEADER_READ || kind == Kind.STALE_READ;
        }
    }

    private final String key;
    private final List<Operation> operations;
    private final Violations violations;
    private final Map<String, Operation> writes = new HashMap<>();

    /** Values by their revisions. */
    private final TreeMap<Long, String> versions = new TreeMap<>();

    private RegisterCheck(String key, List<Operation> operations, Violations violations) {
        this.key = key;
        this.operations = operations;
        this.violations = violations;
    }

    /**
     * @param stored by node, what it holds in the end; the subject of an entry is its key
     * @param history how many revisions of a key the bucket keeps
     */
    public static void check(
            String account,
            List<Operation> operations,
            Map<String, List<Entry>> stored,
            int history,
            Violations violations) {
        Map<String, List<Operation>> byKey = new TreeMap<>();
        for (Operation operation : operations) {
            byKey.computeIfAbsent(operation.key(), key -> new ArrayList<>()).add(operation);
        }
        stored.values().forEach(entries -> entries.forEach(entry -> byKey.putIfAbsent(entry.subject(), List.of())));
        byKey.forEach((key, ofKey) -> {
            RegisterCheck check = new RegisterCheck(key, ofKey, violations);
            check.collect();
            // Before the replicas have their say: a write without an answer may arrive between the reading of two.
            long newest = check.versions.isEmpty() ? 0 : check.versions.lastKey();
            stored.values().forEach(entries -> check.own(entries).forEach(e -> check.learn(e.sequence(), e.value())));
            check.versions.values().forEach(value -> TenantCheck.check(account, key, value, violations));
            check.chain();
            check.realTime();
            stored.forEach((node, entries) -> check.kept(node, check.own(entries), newest, history));
        });
    }

    private List<Entry> own(List<Entry> entries) {
        return entries.stream().filter(entry -> entry.subject().equals(key)).toList();
    }

    private void collect() {
        for (Operation operation : operations) {
            if (!operation.isRead()) {
                writes.put(operation.value(), operation);
            }
            if (operation.kind() == Kind.WRITTEN || (operation.isRead() && operation.revision() > 0)) {
                learn(operation.revision(), operation.value());
            }
        }
    }

    private void learn(long revision, String value) {
        String other = versions.putIfAbsent(revision, value);
        if (other != null && !other.equals(value)) {
            add("I2", "revision %d is %s and %s".formatted(revision, other, value));
        }
    }

    /** Each revision was made by a write that expected the one before. */
    private void chain() {
        Set<String> values = new HashSet<>();
        long previous = 0;
        for (Map.Entry<Long, String> version : versions.entrySet()) {
            String what = "%s at revision %d".formatted(version.getValue(), version.getKey());
            Operation write = writes.get(version.getValue());
            if (write == null) {
                add("I6", what + " was never written to this key");
            } else if (!values.add(version.getValue())) {
                add(write.kind() == Kind.UNKNOWN ? "I5" : "I4", what + " has an earlier revision too");
            } else if (write.kind() == Kind.REFUSED) {
                add("I11", what + " was refused");
            } else if (write.expected() != previous) {
                add("I11", "%s expected %d and replaced %d".formatted(what, write.expected(), previous));
            }
            previous = version.getKey();
        }
    }

    /** Nothing sees an older revision than one that was seen before it began, and nothing is seen before it is written. */
    private void realTime() {
        List<Operation> answered = operations.stream()
                .filter(operation -> operation.kind() != Kind.UNKNOWN)
                .toList();
        HighWater seen = new HighWater(answered, Operation::end, Operation::revision);
        for (Operation operation : answered) {
            long known = seen.before(operation.begin());
            boolean sees = operation.kind() != Kind.STALE_READ && operation.kind() != Kind.WRITTEN;
            if (sees && operation.revision() < known) {
                add("I11", "%s began after revision %d was seen".formatted(operation, known));
            }
            if (operation.kind() == Kind.REFUSED && !hadReason(operation)) {
                add("I11", "%s had no reason".formatted(operation));
            }
        }
        versions.forEach((revision, value) -> {
            Operation write = writes.get(value);
            if (write != null && seen.before(write.begin()) >= revision) {
                add(
                        "I11",
                        "%s made revision %d, and began after %d was seen"
                                .formatted(value, revision, seen.before(write.begin())));
            }
        });
    }

    private boolean hadReason(Operation refused) {
        return refused.revision() != refused.expected()
                && (refused.revision() == 0 || versions.containsKey(refused.revision()));
    }

    /** A replica holds the newest revisions, as many as the bucket keeps. */
    private void kept(String node, List<Entry> entries, long newest, int history) {
        Set<Long> held = entries.stream().map(Entry::sequence).collect(Collectors.toSet());
        if (held.size() > history) {
            add("I9", "%s holds %d revisions, the limit is %d".formatted(node, held.size(), history));
        }
        long upTo = held.stream().reduce(newest, Math::max);
        versions.descendingKeySet().stream()
                .limit(history)
                .filter(revision -> revision <= upTo && !held.contains(revision))
                .forEach(revision -> add("I1", "revision %d is missing on %s".formatted(revision, node)));
    }

    private void add(String invariant, String what) {
        violations.add(invariant, key + ": " + what);
    }
}
