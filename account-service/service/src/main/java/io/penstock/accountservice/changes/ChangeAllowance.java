package io.penstock.accountservice.changes;

import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Bounds how many changes of one account are recorded in an hour, and counts the others. Each kind has its own allowance, so that a
 * program that declares its streams in a loop does not hide a deletion. Not thread-safe.
 */
final class ChangeAllowance {
    static final int PER_HOUR = 1_000;

    /** As many as one node keeps of all kinds. */
    static final int MAX_COUNTED_IDS = 3 * PER_HOUR;

    private static final Duration WINDOW = Duration.ofHours(1);
    private static final Duration REPORT_GAP = Duration.ofMinutes(1);

    private enum Kind {
        STREAM_DELETION,
        OTHER_REMOVAL,
        OTHER
    }

    private final Map<Kind, Integer> taken = new EnumMap<>(Kind.class);
    private final Set<String> admitted = new HashSet<>();

    /** The ids of the last changes that were only counted. */
    private final SequencedSet<String> counted = new LinkedHashSet<>();

    private Instant windowEnd = Instant.MIN;
    private Instant nextReport = Instant.MIN;
    private long dropped;

    /** Whether the change is to be recorded. A node's repeat of one is ignored, and any other is counted as dropped. */
    boolean admit(ClientChange change) {
        if (!change.time().isBefore(windowEnd)) {
            windowEnd = change.time().plus(WINDOW);
            taken.clear();
            admitted.clear();
        }
        if (admitted.contains(change.id()) || counted.contains(change.id())) {
            return false;
        }
        Kind kind = kind(change);
        if (taken.getOrDefault(kind, 0) == PER_HOUR) {
            drop(Math.max(1, change.dropped()));
            counted.add(change.id());
            if (counted.size() > MAX_COUNTED_IDS) {
                counted.removeFirst();
            }
            return false;
        }
        taken.merge(kind, 1, Integer::sum);
        admitted.add(change.id());
        return true;
    }

    private static Kind kind(ClientChange change) {
        if (!change.removes()) {
            return Kind.OTHER;
        }
        return change.action().equals("stream.delete") ? Kind.STREAM_DELETION : Kind.OTHER_REMOVAL;
    }

    void drop(long count) {
        dropped += count;
    }

    /** An event for those dropped since the last one, at most once a minute. */
    Optional<ClientChange> report(Instant now) {
        if (dropped == 0 || now.isBefore(nextReport)) {
            return Optional.empty();
        }
        ClientChange report = ClientChange.dropped(dropped, now);
        dropped = 0;
        nextReport = now.plus(REPORT_GAP);
        return Optional.of(report);
    }

    /** Whether a new allowance would be the same. */
    boolean isIdle(Instant now) {
        return dropped == 0 && !now.isBefore(windowEnd);
    }
}
