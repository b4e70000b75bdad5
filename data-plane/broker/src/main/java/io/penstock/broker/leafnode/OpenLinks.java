package io.penstock.broker.leafnode;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

/** The leaf connections of this node, those in their handshake too. Any thread. */
public final class OpenLinks {
    final LongAdder opened = new LongAdder();
    final LongAdder stale = new LongAdder();
    final LongAdder slow = new LongAdder();

    private final Map<Long, LeafConnection> links = new ConcurrentSkipListMap<>();

    void add(LeafConnection link) {
        links.put(link.id(), link);
    }

    void remove(LeafConnection link) {
        links.remove(link.id());
    }

    /** Oldest first. */
    Collection<LeafConnection> all() {
        return links.values();
    }

    LeafConnection find(long id) {
        return links.get(id);
    }
}
