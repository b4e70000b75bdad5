package io.penstock.jetstream.region;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What a region tells the others, as the latest change of each entry in the order of the changes. It lives in memory. A reader
 * with another epoch reads all of it again. Not thread-safe.
 */
final class ChangeLog {
    /** Removals are kept for readers that are behind. Beyond so many they are dropped, and the epoch changes. */
    static final int MAX_REMOVALS = 10_000;

    private static final int PAGE_CHANGES = 256;
    private static final int PAGE_BYTES = 512 << 10;

    /** How far a log goes, or how far it has been read. */
    record Position(long epoch, long sequence) {
        static final Position NONE = new Position(0, 0);
    }

    /** @param more whether the log goes on behind {@code end} */
    record Page(List<Change> changes, Position end, boolean more) {}

    private final Map<Change.Key, Long> sequences = new HashMap<>();
    private final TreeMap<Long, Change> changes = new TreeMap<>();
    private final Set<Change.Key> removals = new HashSet<>();
    private long epoch;
    private long last;

    /** @param epoch tells this log from those of other nodes and earlier processes; not 0 */
    ChangeLog(long epoch) {
        this.epoch = epoch;
    }

    /** Answers false when the entry has this value already. */
    boolean put(Change change) {
        Change.Key key = change.key();
        Long before = sequences.get(key);
        if (before == null ? change.removes() : changes.get(before).equals(change)) {
            return false;
        }
        if (before != null) {
            changes.remove(before);
        }
        sequences.put(key, ++last);
        changes.put(last, change);
        if (!change.removes()) {
            removals.remove(key);
        } else if (removals.add(key) && removals.size() > MAX_REMOVALS) {
            removals.forEach(removed -> changes.remove(sequences.remove(removed)));
            removals.clear();
            epoch++;
        }
        return true;
    }

    /** A copy. */
    List<Change.Key> keys() {
        return List.copyOf(sequences.keySet());
    }

    Position end() {
        return new Position(epoch, last);
    }

    Page after(Position read) {
        List<Change> page = new ArrayList<>();
        long bytes = 0;
        long reached = read.epoch == epoch ? read.sequence : 0;
        for (Map.Entry<Long, Change> entry : changes.tailMap(reached, false).entrySet()) {
            if (page.size() == PAGE_CHANGES || bytes > PAGE_BYTES) {
                return new Page(page, new Position(epoch, reached), true);
            }
            page.add(entry.getValue().forOthers());
            bytes += entry.getValue().memoryBytes();
            reached = entry.getKey();
        }
        return new Page(page, end(), false);
    }
}
