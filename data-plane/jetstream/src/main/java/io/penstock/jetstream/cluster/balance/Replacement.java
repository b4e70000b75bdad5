package io.penstock.jetstream.cluster.balance;

import io.penstock.jetstream.cluster.meta.NodeEntry;
import io.penstock.jetstream.cluster.rpc.NodeLoad.Size;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Plans the required moves: away from nodes that are lost, removed or draining, and for groups that lack a replica. */
final class Replacement {
    private static final int MAX_NAMED_STREAMS = 3;

    private final Layout layout;
    private final Planner planner;

    Replacement(Layout layout, Planner planner) {
        this.layout = layout;
        this.planner = planner;
    }

    void plan() {
        // Groups with the fewest working replicas get the slots first, and large groups get the room first.
        layout.groups().stream()
                .filter(group -> !group.solo())
                .sorted(Comparator.<Group>comparingLong(group ->
                                group.target.stream().filter(Node::online).count() - group.replicas)
                        .thenComparingLong(group -> -group.size.bytes()))
                .forEachOrdered(this::replace);
        for (Node node : layout.nodes()) {
            Group solo = layout.solo(node);
            if (solo.streamCount == 0 || node.is(NodeEntry.State.REMOVED)) {
                continue;
            }
            if (node.presence == Plan.Presence.LOST) {
                reportSingleReplicas(node, solo);
            } else if (node.is(NodeEntry.State.DRAINING) && node.online()) {
                drainStreams(node, solo);
            }
        }
    }

    /** Why a node must leave a group, or null. A node that the group's leader still reaches is not lost. */
    private static Move.Reason reasonToLeave(Group group, Node node) {
        return switch (node.entry.state()) {
            case REMOVED -> Move.Reason.NODE_REMOVED;
            case DRAINING -> Move.Reason.DRAIN;
            case MEMBER ->
                node.presence == Plan.Presence.LOST && !group.current.contains(node.name)
                        ? Move.Reason.NODE_LOST
                        : null;
        };
    }

    private void replace(Group group) {
        List<Node> leaving = group.target.stream()
                .filter(node -> reasonToLeave(group, node) != null)
                .sorted(Comparator.comparing((Node node) -> !node.is(NodeEntry.State.REMOVED))
                        .thenComparing(node -> planner.paused && !node.is(NodeEntry.State.DRAINING))
                        .thenComparing(Node::online))
                .toList();
        boolean copying = group.leader != null
                && group.target.stream()
                        .anyMatch(
                                node -> node.online() && !leaving.contains(node) && !group.voters.contains(node.name));
        if (copying) {
            return;
        }
        boolean planned = group.target.size() < group.replicas && replace(group, null, Move.Reason.NODE_REMOVED);
        for (Node node : leaving) {
            planned = planned || replace(group, node, reasonToLeave(group, node));
        }
        if (planned) {
            planner.stuck.remove(group.name);
        } else if (leaving.isEmpty() && group.streamCount > 0) {
            reportSharedZone(group);
        }
    }

    /** A node's zone tag may change after its groups were placed. */
    private void reportSharedZone(Group group) {
        Map<String, Node> byZone = new HashMap<>();
        for (Node node : group.target.stream()
                .sorted(Comparator.comparing(each -> each.name))
                .toList()) {
            Node other = node.zone.isEmpty() ? null : byZone.put(node.zone, node);
            if (other != null) {
                planner.blocked(
                        Obstacle.Kind.NO_NODE,
                        node,
                        "%s and %s hold replicas of the same streams in zone %s. Correct the tags, or drain one of them."
                                .formatted(other.name, node.name, node.zone));
            }
        }
    }

    /** Returns false if an obstacle prevents the replacement. */
    private boolean replace(Group group, Node from, Move.Reason reason) {
        List<Node> suitable = layout.nodes().stream()
                .filter(node -> layout.suits(group, from, node))
                .toList();
        List<Node> roomy = suitable.stream()
                .filter(node -> group.reports.containsKey(node) || node.hasRoom(group.size, Node.CRITICAL))
                .toList();
        boolean removed = from != null && from.is(NodeEntry.State.REMOVED);
        if (!roomy.isEmpty() && (group.leader != null || removed)) {
            // A node that was dropped from the group deletes its old replica before it can get a new one.
            roomy.stream()
                    .filter(node -> group.voters.contains(node.name) || !group.reports.containsKey(node))
                    .min(Comparator.comparing((Node node) -> !group.voters.contains(node.name))
                            .thenComparing(preference(group, group.size)))
                    .ifPresent(to -> planner.moveReplica(reason, group, from, to));
            return true;
        }
        if (removed && group.target.size() > 1) {
            planner.moveReplica(reason, group, from, null);
            return true;
        }
        if (group.streamCount > 0) {
            report(group, from, suitable.isEmpty());
        }
        return false;
    }

    private Comparator<Node> preference(Group source, Size size) {
        return Comparator.comparing((Node node) -> !node.hasRoom(size, Node.TARGET))
                .thenComparing(node -> node.size.plus(size).committed() > node.maxFile)
                .thenComparing(node -> !planner.hasSlots(source, List.of(node), size.bytes()))
                .thenComparingDouble(node -> size.streams() == 0 ? 0 : node.weight() + node.weightOf(size))
                .thenComparingInt(node -> node.groups.size());
    }

    private void report(Group group, Node from, boolean noNode) {
        String what = from == null ? "the replicas of a removed node" : "the replicas of " + from.name;
        if (group.leader == null) {
            if (group.target.stream().filter(Node::online).count() * 2 <= group.target.size()) {
                planner.blocked(
                        Obstacle.Kind.NO_QUORUM,
                        from,
                        "Groups without a majority cannot rebuild %s. Start their offline nodes with their stores."
                                .formatted(what));
            }
        } else if (noNode) {
            planner.stuck.add(group.name);
            String zone = from == null || from.zone.isEmpty() ? "" : " in zone " + from.zone;
            String tags = group.tags.isEmpty() ? "" : " that matches the tags " + String.join(", ", group.tags);
            planner.blocked(
                    Obstacle.Kind.NO_NODE, from, "No node can take %s. Add a node%s%s.".formatted(what, zone, tags));
        } else {
            reportNoRoom(from, what);
        }
    }

    private void reportNoRoom(Node from, String what) {
        planner.blocked(
                Obstacle.Kind.NO_ROOM,
                from,
                "No suitable node has room for %s. Add a node or disk space.".formatted(what));
    }

    private void drainStreams(Node from, Group solo) {
        boolean placeable = false;
        for (Group.Listed stream : List.copyOf(solo.listed)) {
            List<Node> suitable = layout.nodes().stream()
                    .filter(node -> node.accepts(stream.tags()))
                    .toList();
            if (!suitable.isEmpty()) {
                placeable = true;
                suitable.stream()
                        .filter(node -> node.hasRoom(stream.size(), Node.CRITICAL)
                                && node.size.plus(stream.size()).committed() <= node.maxFile)
                        .min(preference(solo, stream.size()))
                        .ifPresentOrElse(
                                to -> planner.moveStream(Move.Reason.DRAIN, stream, solo, layout.solo(to)),
                                () -> reportNoRoom(from, "the streams that only " + from.name + " has"));
            }
        }
        if (!placeable) {
            // Reports list neither memory streams nor more than a few file streams.
            planner.stuck.add(solo.name);
        }
    }

    private void reportSingleReplicas(Node node, Group solo) {
        String names = layout.seen.state().groupStreams(solo.name).all().stream()
                .limit(MAX_NAMED_STREAMS)
                .map(stream -> stream.account() + " > " + stream.stream())
                .collect(Collectors.joining(", "));
        String more =
                solo.streamCount > MAX_NAMED_STREAMS ? " and " + (solo.streamCount - MAX_NAMED_STREAMS) + " more" : "";
        planner.blocked(
                Obstacle.Kind.SINGLE_REPLICA,
                node,
                "%s has the only replica of %s%s. Start it with its store, or remove it and restore from a backup."
                        .formatted(node.name, names, more));
    }
}
