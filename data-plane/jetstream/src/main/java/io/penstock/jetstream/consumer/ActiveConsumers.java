package io.penstock.jetstream.consumer;

import io.penstock.jetstream.state.index.FilterIndex;
import io.penstock.protocol.SubjectFilter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/** The consumers of one stream that have a leader, and the way of the stream's events to them. Owned by the loop. */
final class ActiveConsumers {
    /** Up to this many are all told of each message; more are looked up by their filters. */
    private static final int FEW = 16;

    /** A consumer with more patterns is told of every message, which spares indexing them whenever it becomes active. */
    private static final int MOST_INDEXED = 1_024;

    private static final class Entry {
        private final ConsumerLeader leader;
        private SubjectFilter indexed;

        /** The last event that reached it; several of its patterns may match one subject. */
        private long event;

        Entry(ConsumerLeader leader) {
            this.leader = leader;
            SubjectFilter filter = leader.live().filter();
            this.indexed = filter.patterns().size() > MOST_INDEXED ? SubjectFilter.ALL : filter;
        }
    }

    private final Map<String, Entry> byName = new LinkedHashMap<>(2);
    private final FilterIndex<Entry> byFilter = new FilterIndex<>();
    private long events;

    ConsumerLeader get(String name) {
        Entry entry = byName.get(name);
        return entry == null ? null : entry.leader;
    }

    int size() {
        return byName.size();
    }

    void add(ConsumerLeader leader) {
        Entry entry = new Entry(leader);
        byName.put(leader.name(), entry);
        byFilter.put(entry.indexed, leader.live().id(), entry);
    }

    ConsumerLeader remove(String name) {
        Entry entry = byName.remove(name);
        if (entry == null) {
            return null;
        }
        byFilter.remove(entry.indexed, entry.leader.live().id());
        return entry.leader;
    }

    /** After a change of its filter a consumer hears of all messages, since it may have pending ones of the old filter. */
    void reconfigured(ConsumerLeader leader) {
        Entry entry = byName.get(leader.name());
        if (!entry.indexed.patterns().equals(leader.live().filter().patterns())) {
            byFilter.remove(entry.indexed, leader.live().id());
            entry.indexed = SubjectFilter.ALL;
            byFilter.put(entry.indexed, leader.live().id(), entry);
        }
    }

    /** The action must not add or remove consumers. */
    void forEach(Consumer<ConsumerLeader> action) {
        byName.values().forEach(entry -> action.accept(entry.leader));
    }

    boolean anyGivenUp() {
        return byName.values().stream().anyMatch(entry -> entry.leader.live().givenUpCount() > 0);
    }

    boolean wantsSubject(long sequence) {
        if (byName.size() > FEW) {
            return true;
        }
        for (Entry entry : byName.values()) {
            if (entry.leader.wantsSubject(sequence)) {
                return true;
            }
        }
        return false;
    }

    void stored(long sequence, String subject) {
        if (byName.size() > FEW) {
            matching(subject, leader -> leader.stored(sequence, subject));
            return;
        }
        for (Entry entry : byName.values()) {
            entry.leader.stored(sequence, subject);
        }
    }

    /** @param subject null or empty when it is not known */
    void removed(long sequence, String subject) {
        if (byName.size() > FEW && subject != null && !subject.isEmpty()) {
            matching(subject, leader -> leader.removed(sequence, subject));
            return;
        }
        for (Entry entry : byName.values()) {
            entry.leader.removed(sequence, subject);
        }
    }

    /** @param subject null when the message is not held */
    void unscheduling(long sequence, String subject) {
        if (subject != null) {
            matching(subject, leader -> leader.unscheduling(sequence));
        }
    }

    private void matching(String subject, Consumer<ConsumerLeader> action) {
        long event = ++events;
        byFilter.anyMatching(subject, entry -> {
            if (entry.event != event) {
                entry.event = event;
                action.accept(entry.leader);
            }
            return false;
        });
    }
}
