package io.penstock.jetstream.cluster.health;

import io.penstock.protocol.time.ClusterTimeouts;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tells a broken link from a node that is away: a third node hears both ends of a broken link. Times are milliseconds. Pure, and
 * not thread-safe.
 */
final class BrokenLinks {
    /** A node that starts or wakes links to its peers one after the other. */
    static final long RETURN_MILLIS = 5_000;

    /**
     * This node's links at one moment.
     *
     * @param hears the peers whose links are up and not quiet
     * @param cut the running peers that do not hear this node, or that it does not hear
     */
    record Reach(Set<String> hears, Set<String> cut) {}

    private final String self;

    /** The peers whose link has worked since they were last away. */
    private final Set<String> linked = new HashSet<>();

    private final Map<String, Long> brokenSince = new HashMap<>();

    BrokenLinks(String self) {
        this.self = self;
    }

    /** @param peersHear for each peer that this node hears, the nodes that the peer hears; none if it does not say */
    Reach judge(long now, Set<String> peers, Set<String> hears, Map<String, Set<String>> peersHear) {
        linked.retainAll(peers);
        brokenSince.keySet().retainAll(peers);
        Set<String> cut = new TreeSet<>();
        for (String peer : peers) {
            Set<String> itHears = peersHear.getOrDefault(peer, Set.of());
            if (hears.contains(peer) && (itHears.isEmpty() || itHears.contains(self))) {
                linked.add(peer);
                brokenSince.remove(peer);
            } else if (peersHear.values().stream().noneMatch(third -> third.contains(self) && third.contains(peer))) {
                linked.remove(peer);
                brokenSince.remove(peer);
            } else if (now - brokenSince.computeIfAbsent(peer, _ -> now)
                    >= (linked.contains(peer) ? ClusterTimeouts.LINK_CUT_MILLIS : RETURN_MILLIS)) {
                cut.add(peer);
            }
        }
        return new Reach(hears, cut);
    }
}
