package io.penstock.jetstream.cluster.balance;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Moves data away from nodes that are nearly full, and leadership before they have to refuse publishes. */
final class DiskRelief {
    private record Option(long bytes, Runnable plan) {}

    private final Layout layout;
    private final Planner planner;

    DiskRelief(Layout layout, Planner planner) {
        this.layout = layout;
        this.planner = planner;
    }

    void plan() {
        layout.nodes().stream()
                .filter(node -> node.settled() && (!node.receiving || node.use() > Node.CRITICAL))
                .sorted(Comparator.comparingDouble(Node::use).reversed())
                .forEachOrdered(node -> {
                    if (node.size.bytes() + node.leavingBytes > node.capacity * Node.CRITICAL) {
                        moveLeaders(node);
                    }
                    moveData(node);
                });
    }

    private void moveLeaders(Node node) {
        for (Group group : node.groups) {
            if (group.leader == node && group.streamCount > 0) {
                group.target.stream()
                        .filter(to -> layout.mayLead(group, to))
                        .min(Comparator.comparingDouble(Node::use))
                        .ifPresent(to -> planner.moveLeader(Move.Reason.DISK_FULL, group, to));
            }
        }
    }

    private void moveData(Node node) {
        while (node.use() > Node.FULL) {
            // The best move is the smallest that is enough, or else the largest.
            double excess = node.size.bytes() - node.capacity * Node.TARGET;
            Comparator<Option> best = Comparator.comparing((Option option) -> option.bytes() < excess)
                    .thenComparingDouble(option -> Math.abs(option.bytes() - excess));
            boolean changing = node.groups.stream().anyMatch(group -> group.changing);
            // A replicated stream is copied to every node of its new group, so that is the last resort.
            Optional<Option> next = node.groups.stream()
                    .flatMap(group -> group.solo() ? streamMoves(group, node) : replicaMove(group, node).stream())
                    .min(best)
                    .or(() -> node.groups.stream()
                            .filter(group -> !changing)
                            .flatMap(group -> streamMoves(group, node))
                            .min(best));
            if (next.isEmpty()) {
                if (!changing) {
                    planner.blocked(
                            Obstacle.Kind.DISK_FULL,
                            node,
                            "%s is over 80%% full, and no suitable node has room for its data. Add a node or disk space."
                                    .formatted(node.name));
                }
                return;
            }
            next.get().plan().run();
        }
    }

    private Optional<Option> replicaMove(Group group, Node from) {
        return layout.nodes().stream()
                .filter(to -> group.size.bytes() > 0 && layout.mayMove(group, from, to))
                .min(Comparator.comparingDouble(Node::use))
                .map(to -> new Option(
                        group.size.bytes(), () -> planner.moveReplica(Move.Reason.DISK_FULL, group, from, to)));
    }

    private Stream<Option> streamMoves(Group group, Node from) {
        List<Group> others = layout.groups().stream()
                .filter(to -> to.replicas == group.replicas && !to.target.contains(from) && fullest(to) < Node.TARGET)
                .sorted(Comparator.comparingDouble(DiskRelief::fullest))
                .toList();
        return group.listed.stream()
                .filter(stream -> stream.size().bytes() > 0)
                .flatMap(stream -> others.stream()
                        .filter(to -> layout.mayMove(stream, group, to))
                        .limit(1)
                        .map(to -> new Option(
                                stream.size().bytes(),
                                () -> planner.moveStream(Move.Reason.DISK_FULL, stream, group, to))));
    }

    private static double fullest(Group group) {
        double most = 0;
        for (Node node : group.target) {
            most = Math.max(most, node.use());
        }
        return most;
    }
}
