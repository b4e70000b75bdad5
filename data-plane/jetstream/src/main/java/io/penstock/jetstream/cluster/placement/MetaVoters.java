package io.penstock.jetstream.cluster.placement;

import io.penstock.consensus.Replica;
import io.penstock.jetstream.cluster.meta.MetaState;
import io.penstock.jetstream.cluster.meta.NodeEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Chooses the metadata's voters: the present ones, and others up to an odd number, at most five, spread over zones. */
public final class MetaVoters {
    private static final int MAX_VOTERS = 5;

    /** The replicas that the metadata group should have. */
    public record Seats(List<String> voters, List<String> learners) {}

    private final MetaState state;
    private final String uniqueTag;
    private final List<String> voters = new ArrayList<>();

    private MetaVoters(MetaState state, String uniqueTag) {
        this.state = state;
        this.uniqueTag = uniqueTag;
    }

    /**
     * Chooses them.
     *
     * @param replicas of the metadata's log
     * @param uniqueTag what a zone's tag begins with
     * @param lost nodes that lose their vote, unless the successor would give one zone a majority
     */
    public static Seats of(
            MetaState state, List<Replica> replicas, String uniqueTag, Predicate<String> online, Set<String> lost) {
        return new MetaVoters(state, uniqueTag).choose(replicas, online, lost);
    }

    private Seats choose(List<Replica> replicas, Predicate<String> online, Set<String> lost) {
        List<String> members = state.members();
        List<String> lostVoters = new ArrayList<>();
        for (Replica replica : replicas) {
            NodeEntry node = state.node(replica.node());
            // Founders vote before they have told of themselves.
            if (replica.voter() && (node == null || node.state() != NodeEntry.State.REMOVED)) {
                (lost.contains(replica.node()) ? lostVoters : voters).add(replica.node());
            }
        }
        // Lost members add no seats, or replacements would leave dead voters behind.
        int staying =
                (int) members.stream().filter(node -> !lost.contains(node)).count();
        int counted = Math.min(members.size(), Math.max(Math.max(3, staying), voters.size() | 1));
        int wanted = Math.min(MAX_VOTERS, counted % 2 == 0 ? counted - 1 : counted);
        List<String> candidates = members.stream()
                .filter(node -> online.test(node) && !lost.contains(node))
                .toList();
        fill(candidates, wanted, wanted / 2);
        fill(lostVoters, wanted, wanted);
        fill(candidates, wanted, wanted);
        // A voter becomes a learner by leaving the group. An offline node cannot be added, and would delay other
        // changes.
        Set<String> present = replicas.stream().map(Replica::node).collect(Collectors.toSet());
        List<String> learners = members.stream()
                .filter(node -> !voters.contains(node) && !lostVoters.contains(node))
                .filter(node -> present.contains(node) || online.test(node))
                .toList();
        return new Seats(voters, learners);
    }

    private void fill(List<String> candidates, int wanted, int maxPerZone) {
        for (int seat = voters.size(); seat < wanted; seat++) {
            candidates.stream()
                    .filter(node ->
                            !voters.contains(node) && (zone(node).isEmpty() || votersInZoneOf(node) < maxPerZone))
                    .min(Comparator.comparingLong(this::votersInZoneOf))
                    .ifPresent(voters::add);
        }
    }

    private long votersInZoneOf(String node) {
        return voters.stream().map(this::zone).filter(zone(node)::equals).count();
    }

    private String zone(String name) {
        NodeEntry node = state.node(name);
        return node == null ? "" : Placement.zone(node.tags(), uniqueTag);
    }
}
