package io.penstock.jetstream.cluster.membership;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Nodes that are linked but that placement does not know yet: they have not joined the metadata, or have not sent their
 * status. The metadata's leader lets requests wait for them, because it would refuse a stream for want of nodes that
 * are there a moment later. Owned by the loop.
 */
public final class JoiningNodes {
    /** A node that takes longer to join holds up nothing any more. */
    private static final long PATIENCE_NANOS = 4_000_000_000L;

    private final MetaMachine machine;
    private final StatusExchange statuses;
    private final PeerRpc rpc;
    private final GroupLoop loop;
    private final String self;

    /** When a request first waited for each node, by the steady clock. */
    private final Map<String, Long> since = new HashMap<>();

    public JoiningNodes(MetaMachine machine, StatusExchange statuses, PeerRpc rpc, GroupLoop loop, String self) {
        this.machine = machine;
        this.statuses = statuses;
        this.rpc = rpc;
        this.loop = loop;
        this.self = self;
    }

    /** Whether a node is about to become known. */
    public boolean expected() {
        Set<String> unknown = new HashSet<>(rpc.linked());
        unknown.add(self);
        unknown.removeIf(node -> machine.state().node(node) != null && statuses.of(node) != null);
        since.keySet().retainAll(unknown);
        long now = loop.steady();
        unknown.forEach(node -> since.putIfAbsent(node, now));
        return since.values().stream().anyMatch(begun -> now - begun < PATIENCE_NANOS);
    }
}
