package io.penstock.broker.management;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * One account's recent disconnects and refusals on this node. A repeated event raises a count, and each kind has a bound
 * of its own, so a flood of one kind hides no other. Guarded by its monitor.
 */
final class EventLog {
    static final int MAX_OF_A_KIND = 100;

    private final Map<Kind, SequencedMap<Event, Entry>> kinds = new EnumMap<>(Kind.class);
    private int size;

    /** What happened. */
    enum Kind {
        LOGIN,
        /** A refused login that anybody can cause. It is shown as a login, but cannot push out those of known users. */
        ANONYMOUS_LOGIN,
        PERMISSION,
        LIMIT,
        MESSAGE,
        SLOW_CONSUMER,
        DISCONNECT,
        LEAF_DISCONNECT;

        String type() {
            return Texts.lower((this == ANONYMOUS_LOGIN ? LOGIN : this).name());
        }
    }

    /** @param link the id of a leaf link that ended, which keeps each end apart; else empty */
    record Event(
            Kind kind,
            String reason,
            String connectionKind,
            String userKey,
            String userName,
            String name,
            String ip,
            String link,
            Admission admission) {}

    /** The last time that an event happened. */
    record Occurrence(long sequence, Instant time, String connection, Instant connectedAt) {}

    record Entry(Event event, long count, Instant first, Occurrence last) {}

    /** @param most how many entries the account may have in all */
    synchronized void add(Event event, Occurrence now, int most) {
        SequencedMap<Event, Entry> entries = kinds.computeIfAbsent(event.kind(), _ -> new LinkedHashMap<>());
        Entry earlier = entries.remove(event);
        if (earlier != null) {
            entries.put(event, new Entry(event, earlier.count() + 1, earlier.first(), now));
            return;
        }
        entries.put(event, new Entry(event, 1, now.time(), now));
        if (entries.size() > MAX_OF_A_KIND) {
            entries.pollFirstEntry();
        } else {
            size++;
        }
        shrink(most);
    }

    /** Forgets what last happened before {@code oldest}, and what exceeds {@code most}. */
    synchronized void trim(Instant oldest, int most) {
        for (SequencedMap<Event, Entry> entries : kinds.values()) {
            while (!entries.isEmpty()
                    && entries.firstEntry().getValue().last().time().isBefore(oldest)) {
                entries.pollFirstEntry();
                size--;
            }
        }
        shrink(most);
    }

    private void shrink(int most) {
        for (; size > most; size--) {
            kinds.values().stream()
                    .max(Comparator.comparingInt(Map::size))
                    .orElseThrow()
                    .pollFirstEntry();
        }
    }

    synchronized int size() {
        return size;
    }

    synchronized List<Entry> entries() {
        List<Entry> all = new ArrayList<>(size);
        kinds.values().forEach(entries -> all.addAll(entries.values()));
        return all;
    }
}
