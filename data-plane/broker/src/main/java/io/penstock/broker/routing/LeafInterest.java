package io.penstock.broker.routing;

import io.penstock.broker.Management;
import io.penstock.broker.memory.MemoryShare;
import io.penstock.protocol.SubjectMappings;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/**
 * The interest of one account, counted by where it comes from, since each leaf link is told another part of it. An account
 * has one from its first link on. Any thread.
 */
public final class LeafInterest {
    /** Each server subscribes to one such subject for an account. A link that announces it back closes a loop. */
    public static final String LOOP_PREFIX = "$LDS.";

    /** The most members that a queue group is said to have, so that sums of weights stay small. */
    public static final int MAX_WEIGHT = 1 << 20;

    /** Heap bytes of a key with its counts. */
    private static final int TALLY_BYTES = 192;

    private final MemoryShare memory;
    private final String loopSubject;
    private final Map<Key, Tally> tallies = new ConcurrentHashMap<>();

    /** Guarded by this, as are the counts. */
    private final Set<LeafEndpoint> links = new LinkedHashSet<>();

    private Set<String> mapped = Set.of();

    /** @param queue queue group, or null for every message */
    public record Key(String pattern, String queue) {}

    private enum Source {
        /** Clients, handlers, shadows and mappings of this node. */
        LOCAL(0),
        /** The same on other nodes. */
        ROUTED(1),
        /** Links of which this node is the hub. */
        LEAF(2),
        /** Links of which this node is the spoke. */
        HUB(3),
        /** Links of other nodes. */
        ROUTED_LEAF(4);

        /** Its place in the arrays of counts. */
        final int slot;

        Source(int slot) {
            this.slot = slot;
        }
    }

    private static final Source[] SOURCES = Source.values();

    private static final class Tally {
        final Key key;
        final long[] all = new long[SOURCES.length];

        /** The parts of {@link #all} that came from each cluster behind a link; null while there is none. */
        Map<String, long[]> byCluster;

        Tally(Key key) {
            this.key = key;
        }
    }

    LeafInterest(MemoryShare memory) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        this.memory = memory;
        this.loopSubject = LOOP_PREFIX
                + Long.toUnsignedString(random.nextLong(), 36)
                + Long.toUnsignedString(random.nextLong(), 36);
    }

    public String loopSubject() {
        return loopSubject;
    }

    /** Tells a link of all changes from now on, and returns the keys that there are. */
    public synchronized Iterator<Key> attach(LeafEndpoint link) {
        links.add(link);
        return tallies.keySet().iterator();
    }

    public synchronized void detach(LeafEndpoint link) {
        links.remove(link);
    }

    /** What a link is told: 0 for nobody, 1 for any number without a group, else the members of the group. */
    public synchronized int weight(Key key, LeafEndpoint link) {
        Tally tally = tallies.get(key);
        return tally == null ? 0 : (int) Math.min(count(tally, link), key.queue() == null ? 1 : MAX_WEIGHT);
    }

    /** Counts a subscription as it is now. Calls may repeat and come in any order. */
    synchronized void update(SubscriptionEntry sub) {
        int units = sub.isRemoved() ? 0 : sub.units();
        int change = units - sub.countedForLeaves;
        if (change != 0 && !Management.isInbox(sub.pattern()) && !StreamInterest.is(sub)) {
            sub.countedForLeaves = units;
            add(new Key(sub.pattern(), sub.queue()), sourceOf(sub), sub.leafCluster(), change);
        }
    }

    /** A server sends only what it was told of, so the sources of mappings count as interest. */
    public synchronized void setMappings(SubjectMappings mappings) {
        Set<String> before = mapped;
        mapped = mappings.definitions().stream()
                .map(SubjectMappings.Definition::source)
                .collect(Collectors.toSet());
        mapped.forEach(source -> add(new Key(source, null), Source.LOCAL, null, 1));
        before.forEach(source -> add(new Key(source, null), Source.LOCAL, null, -1));
    }

    private static Source sourceOf(SubscriptionEntry sub) {
        if (sub.isRemote()) {
            return sub.leafCluster() == null ? Source.ROUTED : Source.ROUTED_LEAF;
        }
        if (!sub.isImport() && sub.target() instanceof SubscriptionTarget.Leaf leaf) {
            return leaf.link().isSpoke() ? Source.HUB : Source.LEAF;
        }
        return Source.LOCAL;
    }

    private void add(Key key, Source source, String cluster, int change) {
        Tally tally = tallies.get(key);
        if (tally == null) {
            tally = new Tally(key);
            tallies.put(key, tally);
            memory.charge(TALLY_BYTES);
        }
        tally.all[source.slot] += change;
        if (cluster != null) {
            addFrom(cluster, tally, source, change);
        }
        if (isZero(tally.all)) {
            tallies.remove(key);
            memory.release(TALLY_BYTES);
        }
        for (LeafEndpoint link : links) {
            if (isTold(link, source, key) && !link.peerCluster().equals(cluster)) {
                long count = count(tally, link);
                if (key.queue() != null || count == 0 || count == change) {
                    link.interestChanged(tally.key);
                }
            }
        }
    }

    private static void addFrom(String cluster, Tally tally, Source source, int change) {
        if (tally.byCluster == null) {
            tally.byCluster = HashMap.newHashMap(1);
        }
        long[] counts = tally.byCluster.computeIfAbsent(cluster, _ -> new long[SOURCES.length]);
        counts[source.slot] += change;
        if (isZero(counts)) {
            tally.byCluster.remove(cluster);
        }
    }

    private static boolean isZero(long[] counts) {
        for (long count : counts) {
            if (count != 0) {
                return false;
            }
        }
        return true;
    }

    private static long count(Tally tally, LeafEndpoint link) {
        long[] own = tally.byCluster == null ? null : tally.byCluster.get(link.peerCluster());
        long count = 0;
        for (Source source : SOURCES) {
            if (isTold(link, source, tally.key)) {
                count += tally.all[source.slot] - (own == null ? 0 : own[source.slot]);
            }
        }
        return count;
    }

    private static boolean isTold(LeafEndpoint link, Source source, Key key) {
        return switch (source) {
            case LOCAL -> true;
            case ROUTED -> !link.isSpoke();
            case LEAF -> !link.isIsolated();
            case HUB, ROUTED_LEAF ->
                !link.isIsolated() && (!link.isSpoke() || key.pattern().startsWith(LOOP_PREFIX));
        };
    }
}
