package io.penstock.jetstream.move;

import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.Replica;
import io.penstock.consensus.ReplicatedLog;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.GroupName;
import io.penstock.jetstream.group.PeerRequests;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** Where the leader of a group may be found, as far as is known here. Owned by the loop. */
final class LeaderLocator {
    private final GroupContext own;
    private final PeerRequests peers;
    private final ArrayDeque<String> candidates = new ArrayDeque<>();

    LeaderLocator(GroupContext own, PeerRequests peers) {
        this.own = own;
        this.peers = peers;
    }

    /** The node that leads the group; when nobody here knows, one replica after the other. */
    String leader(String group) {
        ReplicatedLog here = peers.localLog(group);
        String leader = here == null ? "" : here.leader();
        if (!leader.isEmpty()) {
            return leader;
        }
        if (group.startsWith(GroupName.SOLO + ":")) {
            return group.substring(GroupName.SOLO.length() + 1);
        }
        if (candidates.isEmpty()) {
            candidates.addAll(nodes(group, here));
        }
        return candidates.isEmpty() ? own.options().serverName() : candidates.peek();
    }

    /** The one that was named does not lead the group, or does not answer. */
    void wrong() {
        candidates.poll();
    }

    private List<String> nodes(String group, ReplicatedLog here) {
        List<String> nodes = new ArrayList<>(own.assignments().replicas(group));
        if (nodes.isEmpty() && here instanceof RaftGroup log) {
            log.replicas().stream().map(Replica::node).forEach(nodes::add);
        }
        return nodes;
    }
}
