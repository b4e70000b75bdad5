package io.penstock.jetstream.cluster.balance;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Relieves loops that stay busy: moves a group's leadership, or else the active neighbours of the busiest stream. */
final class LoopRelief {
    /** A move must take at least this share of the loop's time away. */
    private static final double MIN_RELIEF = 0.01;

    private final Layout layout;
    private final Planner planner;

    LoopRelief(Layout layout, Planner planner) {
        this.layout = layout;
        this.planner = planner;
    }

    void plan() {
        for (Node node : layout.nodes()) {
            for (int loop = 0; loop < node.loops.length; loop++) {
                if (node.settled()
                        && node.loops[loop] >= Node.HOT
                        && layout.seen.hot().contains(new Observation.LoopId(node.name, loop))) {
                    relieve(node, loop);
                }
            }
        }
    }

    private void relieve(Node node, int loop) {
        List<Group> led = node.groups.stream()
                .filter(group -> group.leader == node
                        && (group.solo() || group.reports.get(node).loop() == loop))
                .sorted(Comparator.comparingDouble(group -> -group.busyOn(node)))
                .toList();
        // The effect of one change is measured before the next is made.
        if (node.receiving
                || led.stream()
                        .anyMatch(group -> group.changing || group.exchanging || group.preferredLeader != node)) {
            return;
        }
        if (!moveLeader(node, led) && !moveNeighbours(node, loop, led)) {
            planner.blocked(
                    Obstacle.Kind.HOT_LOOP,
                    node,
                    "A loop of %s stays over 70%% busy, and no move would relieve it. Add nodes or cores, or split its busiest stream."
                            .formatted(node.name));
        }
    }

    private boolean moveLeader(Node node, List<Group> led) {
        for (Group group : led) {
            Optional<Node> next = group.target.stream()
                    .filter(to -> layout.mayLead(group, to) && group.busyOn(node) - group.busyOn(to) >= MIN_RELIEF)
                    .min(Comparator.comparingDouble(group::loopBusyOn));
            if (next.isPresent() && !layout.rests(Move.Kind.LEADER, group, node)) {
                planner.moveLeader(Move.Reason.HOT_LOOP, group, next.get());
                return true;
            }
        }
        return false;
    }

    private boolean moveNeighbours(Node node, int loop, List<Group> led) {
        List<Group.Listed> neighbours = led.stream()
                .flatMap(group -> group.listed.stream())
                .filter(stream -> stream.loop() == loop && stream.busy() >= MIN_RELIEF)
                .sorted(Comparator.comparingDouble(Group.Listed::busy).reversed())
                .skip(1)
                .filter(stream -> !layout.rests(stream))
                .toList();
        boolean moved = false;
        for (Group.Listed stream : neighbours) {
            Group from = layout.group(stream.assignment().group());
            Optional<Group> coolest = layout.groups().stream()
                    .filter(to -> layout.mayMove(stream, from, to) && busiestLoop(to) + stream.busy() < Node.WARM)
                    .min(Comparator.comparingDouble(LoopRelief::busiestLoop));
            if (coolest.isPresent() && node.loops[loop] >= Node.WARM) {
                planner.moveStream(Move.Reason.HOT_LOOP, stream, from, coolest.get());
                moved = true;
            }
        }
        return moved;
    }

    private static double busiestLoop(Group group) {
        return group.target.stream().mapToDouble(group::loopBusyOn).max().orElseThrow();
    }
}
