package io.penstock.jetstream.cluster.balance;

import io.penstock.jetstream.cluster.rpc.NodeLoad.Size;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Evens out the nodes' weights, and then their leaders. Every move lowers the sum of the squared weights or leader counts,
 * so spreading comes to an end.
 */
final class Spreading {
    /** Two nodes are even while the lighter is within this share of the heavier. */
    private static final double TOLERANCE = 0.2;

    private static final long MIN_GAP_BYTES = 4 * Node.STREAM_WEIGHT;

    private final Layout layout;
    private final Planner planner;
    private final List<Node> nodes;

    Spreading(Layout layout, Planner planner) {
        this.layout = layout;
        this.planner = planner;
        this.nodes =
                new ArrayList<>(layout.nodes().stream().filter(Node::settled).toList());
    }

    void plan() {
        nodes.sort(Comparator.comparingDouble(Node::weight));
        for (Node from : List.copyOf(nodes.reversed())) {
            for (int i = 0; i < CopySlots.MAX_COPIES && !from.receiving && moveFrom(from); i++) {
                nodes.sort(Comparator.comparingDouble(Node::weight));
            }
        }
        layout.groups().stream().filter(Spreading::counts).forEach(this::moveLeader);
    }

    private boolean moveFrom(Node from) {
        for (Node to : nodes) {
            double gap = from.weight() - to.weight();
            if (gap <= from.weight() * TOLERANCE) {
                return false;
            }
            if (gap * from.capacity < MIN_GAP_BYTES) {
                continue;
            }
            // Clients notice a stream's move more than a replica's, so streams move only if they cause most of the gap.
            double soloGap = from.weightOf(layout.solo(from).size) - to.weightOf(layout.solo(to).size);
            if ((soloGap > gap / 2 && moveStream(from, to)) || moveReplica(from, to)) {
                return true;
            }
        }
        return false;
    }

    private boolean moveReplica(Node from, Node to) {
        Optional<Group> best = from.groups.stream()
                .filter(group -> narrows(group.size, from, to)
                        && layout.mayMove(group, from, to)
                        && to.busiestLoop() + group.busyOn(from) < Node.WARM
                        && !layout.rests(Move.Kind.REPLICA, group, from))
                .min(Comparator.comparingDouble(group -> Math.abs(gapAfter(group.size, from, to))));
        best.ifPresent(group -> planner.moveReplica(Move.Reason.SPREAD, group, from, to));
        return best.isPresent();
    }

    private boolean moveStream(Node from, Node to) {
        Group solo = layout.solo(from);
        Optional<Group.Listed> best = solo.listed.stream()
                .filter(stream -> narrows(stream.size(), from, to)
                        && layout.mayMove(stream, solo, layout.solo(to))
                        && to.busiestLoop() + stream.busy() < Node.WARM
                        && !layout.rests(stream))
                .min(Comparator.comparingDouble(stream -> Math.abs(gapAfter(stream.size(), from, to))));
        best.ifPresent(stream -> planner.moveStream(Move.Reason.SPREAD, stream, solo, layout.solo(to)));
        return best.isPresent();
    }

    /** A move may reverse the gap, but to no more than half its size. */
    private static boolean narrows(Size size, Node from, Node to) {
        return size.streams() > 0 && gapAfter(size, from, to) >= (to.weight() - from.weight()) / 2;
    }

    private static double gapAfter(Size size, Node from, Node to) {
        return from.weight() - from.weightOf(size) - to.weight() - to.weightOf(size);
    }

    private void moveLeader(Group group) {
        Node from = group.preferredLeader;
        if (!group.stable() || from.leavingBytes > 0 || layout.rests(Move.Kind.LEADER, group, from)) {
            return;
        }
        double remaining = leadersPerLoop(from, -1);
        group.target.stream()
                .filter(to -> leadersPerLoop(to, 1) <= remaining && layout.mayLead(group, to))
                .min(Comparator.comparingDouble(to -> leadersPerLoop(to, 1)))
                .ifPresent(to -> planner.moveLeader(Move.Reason.SPREAD, group, to));
    }

    private static double leadersPerLoop(Node node, int added) {
        long led = node.groups.stream()
                .filter(group -> group.preferredLeader == node && counts(group))
                .count();
        return (double) (led + added) / node.loops.length;
    }

    private static boolean counts(Group group) {
        return !group.solo() && group.streamCount > 0;
    }
}
