package io.penstock.jetstream.cluster.placement;

import io.penstock.jetstream.account.FreePlanUse;
import io.penstock.jetstream.account.PlanRoom;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.MetaState;
import io.penstock.jetstream.cluster.meta.SoloNames;
import io.penstock.jetstream.cluster.rpc.NodeStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the nodes that have room for a stream of an account on a free plan. Owned by the control loop. */
final class FreePlanPlacement {
    private final MetaMachine machine;
    private final PlacementCandidates nodes;
    private final MoveRoom moves;
    private final PlanRoom plans;

    FreePlanPlacement(MetaMachine machine, PlacementCandidates nodes, MoveRoom moves, PlanRoom plans) {
        this.machine = machine;
        this.nodes = nodes;
        this.moves = moves;
        this.plans = plans;
    }

    /**
     * Marks the candidates that free accounts have filled too far for so many bytes.
     *
     * @param group where the stream is now, empty for a new one
     */
    List<Placement.Candidate> narrow(
            List<Placement.Candidate> candidates, boolean memory, String group, long generation, long bytes) {
        List<String> holders = machine.state().replicas(group);
        Map<String, Long> arriving = memory || bytes == 0 ? Map.of() : arriving(generation);
        return candidates.stream()
                .map(node -> {
                    NodeStatus status = nodes.status(node.name());
                    FreePlanUse use = status == null ? null : status.freePlan(memory);
                    boolean fits = use == null
                            || holders.contains(node.name())
                            || fits(use.plus(arriving.getOrDefault(node.name(), 0L)), bytes);
                    return fits ? node : node.withoutRoom();
                })
                .toList();
    }

    /** An empty stream fits a node on which free accounts have filled less than four fifths of their limit. */
    private static boolean fits(FreePlanUse use, long bytes) {
        return bytes == 0 ? use.used() < use.limit() - use.limit() / 5 : use.admits(0, bytes);
    }

    /** The bytes that other moves are bringing to each node. Nodes count a copy only once it serves. */
    private Map<String, Long> arriving(long generation) {
        MetaState state = machine.state();
        Map<Long, MoveRoom.Copy> copies = new HashMap<>(moves.admitted());
        List<StreamAssignment> moving = Stream.concat(
                        state.groups().keySet().stream(),
                        state.nodes().keySet().stream().map(SoloNames::group))
                .flatMap(group -> state.groupStreams(group).leaving().stream())
                .filter(stream -> plans.isFree(stream.account()))
                .toList();
        for (StreamAssignment stream : moving) {
            copies.putIfAbsent(
                    stream.generation(),
                    new MoveRoom.Copy(
                            moves.bytes(stream.generation()),
                            state.replicas(stream.group()),
                            state.replicas(stream.target())));
        }
        copies.remove(generation);
        Map<String, Long> bytes = new HashMap<>();
        for (MoveRoom.Copy copy : copies.values()) {
            copy.to().stream()
                    .filter(node -> !copy.from().contains(node))
                    .forEach(node -> bytes.merge(node, copy.bytes(), Long::sum));
        }
        return bytes;
    }
}
