package io.penstock.jetstream.cluster.placement;

import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.membership.ClusterSettings;
import io.penstock.jetstream.cluster.membership.StatusExchange;
import io.penstock.jetstream.cluster.meta.GroupEntry;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.MetaState;
import io.penstock.jetstream.cluster.meta.NodeEntry;
import io.penstock.jetstream.cluster.rpc.NodeStatus;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.protocol.jetstream.StorageType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/** The nodes of the cluster as placement sees them: metadata, links and what they told last. */
public final class PlacementCandidates {
    /** A node never heard of counts as offline and is the last to be taken. Its room is no reason to refuse a stream. */
    private static final long UNKNOWN_ROOM = Long.MAX_VALUE / 4;

    private final MetaMachine machine;
    private final StatusExchange board;
    private final PeerRpc peers;
    private final ClusterSettings settings;

    public PlacementCandidates(MetaMachine machine, StatusExchange board, PeerRpc peers, ClusterSettings settings) {
        this.machine = machine;
        this.board = board;
        this.peers = peers;
        this.settings = settings;
    }

    /** Whether a node can be reached from here. */
    public boolean online(String node) {
        return node.equals(settings.name()) || peers.up(node);
    }

    /** What a node told last of itself; null when it never did. */
    public NodeStatus status(String node) {
        return board.of(node);
    }

    /**
     * Every node that was not removed.
     *
     * @param memory whether memory storage is wanted, not files
     */
    public List<Placement.Candidate> candidates(boolean memory) {
        Map<String, Integer> streams = streams();
        List<Placement.Candidate> all = new ArrayList<>();
        for (NodeEntry node : machine.state().nodes().values()) {
            if (node.state() == NodeEntry.State.REMOVED) {
                continue;
            }
            NodeStatus status = board.of(node.name());
            all.add(new Placement.Candidate(
                    node.name(),
                    settings.cluster(),
                    node.tags(),
                    online(node.name()) && status != null,
                    node.state() == NodeEntry.State.DRAINING,
                    Placement.zone(node.tags(), settings.uniqueTag()),
                    status == null ? UNKNOWN_ROOM : memory ? status.freeMemory() : status.free(),
                    status == null ? 0 : status.capacity(),
                    haAssets(node.name(), status),
                    streams.getOrDefault(node.name(), 0)));
        }
        return all;
    }

    /** What a node told is a second old: good enough to spread by, while a limit needs what was made since. */
    private int haAssets(String node, NodeStatus status) {
        if (settings.maxHaAssets() <= 0) {
            return status == null ? 0 : status.haAssets();
        }
        int assets = 0;
        for (GroupEntry group : machine.state().groups().values()) {
            if (group.target().contains(node)) {
                assets +=
                        machine.state().streamsIn(group.name()) + board.usage().haConsumers(group.name());
            }
        }
        return assets;
    }

    /** Whether every node of a group may carry one more replicated consumer, beside those on their way to it. */
    public boolean takesHaAsset(String group, ToIntFunction<String> coming) {
        return settings.maxHaAssets() <= 0
                || machine.state().replicas(group).stream()
                        .allMatch(node ->
                                haAssets(node, status(node)) + coming.applyAsInt(node) < settings.maxHaAssets());
    }

    /** Whether every node of a group can reserve so many bytes beyond the {@code max_bytes} of all its streams. */
    boolean canReserve(String group, boolean memory, long bytes) {
        for (String node : machine.state().replicas(group)) {
            NodeStatus status = status(node);
            if (status != null
                    && bytes > (memory ? status.memoryCapacity() : status.capacity()) - reserved(node, memory)) {
                return false;
            }
        }
        return true;
    }

    private long reserved(String node, boolean memory) {
        MetaState state = machine.state();
        long bytes = 0;
        for (StreamAssignment stream : state.inGroup(GroupPlacer.solo(node))) {
            if ((stream.config().storage() == StorageType.MEMORY) == memory) {
                bytes += Math.max(0, stream.config().maxBytes());
            }
        }
        for (GroupEntry group : state.groups().values()) {
            if (!memory && group.target().contains(node)) {
                for (StreamAssignment stream : state.inGroup(group.name())) {
                    bytes += Math.max(0, stream.config().maxBytes());
                }
            }
        }
        return bytes;
    }

    /** Streams assigned to each node. */
    private Map<String, Integer> streams() {
        MetaState state = machine.state();
        Map<String, Integer> count = new HashMap<>();
        for (NodeEntry node : state.nodes().values()) {
            count.put(node.name(), state.streamsIn(GroupPlacer.solo(node.name())));
        }
        for (GroupEntry group : state.groups().values()) {
            int streams = state.streamsIn(group.name());
            group.target().forEach(node -> count.merge(node, streams, Integer::sum));
        }
        return count;
    }

    /** Replicas of a group that is to hold any stream, one of them on a certain node. */
    Placement.Wanted even(int replicas, String first) {
        return new Placement.Wanted(replicas, "", List.of(), 0, settings.uniqueTag(), 0, List.of(first));
    }

    Placement.Wanted wanted(int replicas, String cluster, List<String> tags, long maxBytes, List<String> preferred) {
        return new Placement.Wanted(
                replicas, cluster, tags, maxBytes, settings.uniqueTag(), settings.maxHaAssets(), preferred);
    }
}
