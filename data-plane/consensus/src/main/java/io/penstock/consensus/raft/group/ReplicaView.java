package io.penstock.consensus.raft.group;

import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.Replica;
import io.penstock.consensus.ReplicatedLog.Role;
import io.penstock.consensus.raft.membership.Members;
import io.penstock.consensus.raft.rpc.FollowerProgress;
import java.util.ArrayList;
import java.util.List;

/** The replicas of a group as a node sees them. Any thread. */
final class ReplicaView {
    private final NodeContext node;
    private final RaftGroup group;
    private final ReplicaState state;
    private final EngineHandle engine;

    ReplicaView(NodeContext node, RaftGroup group, ReplicaState state, EngineHandle engine) {
        this.node = node;
        this.group = group;
        this.state = state;
        this.engine = engine;
    }

    List<Replica> replicas() {
        Members members = state.members();
        List<Replica> replicas = new ArrayList<>();
        for (String replica : members.all()) {
            replicas.add(describe(replica, members.voters().contains(replica)));
        }
        return replicas;
    }

    /** The first in rank of the other voters that are up to date and well; empty when there is none. */
    String successor(List<String> order) {
        List<Replica> candidates =
                replicas().stream().filter(Replica::canTakeOver).toList();
        return order.stream()
                .filter(rankedNode ->
                        candidates.stream().anyMatch(replica -> replica.node().equals(rankedNode)))
                .findFirst()
                .orElse(candidates.isEmpty() ? "" : candidates.getFirst().node());
    }

    /** As {@link #successor}, or else a voter that was sick lately: it is a better leader than one with a full disk. */
    String successorWithRoom(List<String> order) {
        String well = successor(order);
        return !well.isEmpty()
                ? well
                : replicas().stream()
                        .filter(replica -> replica.onlineFollower() && replica.current())
                        .map(Replica::node)
                        .filter(replica -> !state.room().isFull(replica))
                        .findFirst()
                        .orElse("");
    }

    private Replica describe(String replica, boolean voter) {
        boolean leads = replica.equals(group.leader());
        boolean avoided = state.isAvoided(replica) || state.room().avoids(replica);
        if (replica.equals(node.name())) {
            boolean current = group.role() == Role.LEADER || !group.leader().isEmpty();
            return new Replica(replica, voter, leads, current, 0, 0, false, null, avoided);
        }
        boolean offline = !node.links().up(replica);
        FollowerProgress follower = group.role() == Role.LEADER ? engine.follower(replica) : null;
        if (follower == null || follower.lastIndex() < 0) {
            long age = follower == null ? -1 : follower.silentNanos(System.nanoTime());
            return new Replica(
                    replica,
                    voter,
                    leads,
                    leads && !offline,
                    -1,
                    age,
                    offline,
                    follower == null ? null : follower.snapshot(),
                    avoided);
        }
        long age = follower.silentNanos(System.nanoTime());
        long lag = Math.max(0, group.lastIndex() - follower.lastIndex());
        boolean heard = age >= 0 && age < node.timing().electionNanos();
        // Commits do not wait for a learner, so under steady writes it may never have the very last one.
        boolean caughtUp = follower.lastIndex() >= engine.committedIndex() || (!voter && follower.keepsUp());
        return new Replica(
                replica, voter, leads, heard && !offline && caughtUp, lag, age, offline, follower.snapshot(), avoided);
    }
}
