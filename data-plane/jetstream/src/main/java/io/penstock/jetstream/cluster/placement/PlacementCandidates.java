package io.penstock.jetstream.cluster.placement;

import io.penstock.jetstream.account.PlanRoom;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.membership.ClusterSettings;
import io.penstock.jetstream.cluster.membership.StatusExchange;
import io.penstock.jetstream.cluster.meta.GroupEntry;
import io.penstock.jetstream.cluster.meta.GroupIndex;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.MetaState;
import io.penstock.jetstream.cluster.meta.NodeEntry;
import io.penstock.jetstream.cluster.meta.SoloNames;
import io.penstock.jetstream.cluster.rpc.NodeStatus;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.jetstream.quota.QuotaKey;
import io.penstock.protocol.jetstream.StorageType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The nodes of the cluster as placement sees them: metadata, links and what they told last. */
public final class PlacementCandidates {
    /** A node never heard of counts as offline and is the last to be taken. Its room is no reason to refuse a stream. */
    private static final long UNKNOWN_ROOM = Long.MAX_VALUE / 4;

    private final MetaMachine machine;
    private final StatusExchange statuses;
    private final PeerRpc rpc;
    private final HaAssetLimit haAssets;
    private final ClusterSettings settings;
    private final PlanRoom plans;

    public PlacementCandidates(
            MetaMachine machine,
            StatusExchange statuses,
            PeerRpc rpc,
            HaAssetLimit haAssets,
            ClusterSettings settings,
            PlanRoom plans) {
        this.plans = plans;
        this.haAssets = haAssets;
        this.machine = machine;
        this.statuses = statuses;
        this.rpc = rpc;
        this.settings = settings;
    }

    /** Whether a node can be reached from here. */
    public boolean online(String node) {
        return rpc.online(node);
    }

    /** What a node told last of itself; null when it never did. */
    public NodeStatus status(String node) {
        return statuses.of(node);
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
            NodeStatus status = statuses.of(node.name());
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
        return haAssets.on(node);
    }

    /** How many default groups a node is to lead: one for each of its loops. */
    int groupsToLead(String node) {
        NodeStatus status = status(node);
        return status == null ? 1 : Math.clamp(status.loops(), 1, settings.maxGroupsLed());
    }

    /** Whether every node of a group can reserve so many bytes beyond what paying accounts reserve and free ones store. */
    boolean canReserve(String group, boolean memory, long bytes) {
        for (String node : machine.state().replicas(group)) {
            NodeStatus status = status(node);
            if (status == null) {
                continue;
            }
            long room = (memory ? status.memoryCapacity() : status.capacity())
                    - status.freePlan(memory).used();
            // The running totals include free accounts, so the streams are walked only when the totals leave no room.
            if (bytes > room - reserved(node, memory)
                    && (!plans.inUse() || bytes > room - reservedByPaying(node, memory))) {
                return false;
            }
        }
        return true;
    }

    /** Whether a node's memory has room for a stream of this size, and a tenth of it stays free. */
    boolean hasMemory(String node, long bytes) {
        NodeStatus status = status(node);
        return status == null || bytes == 0 || bytes <= status.freeMemory() - status.memoryCapacity() / 10;
    }

    private long reserved(String node, boolean memory) {
        MetaState state = machine.state();
        long bytes = state.groupStreams(SoloNames.group(node)).reserved(memory ? StorageType.MEMORY : StorageType.FILE);
        for (GroupEntry group : state.groups().values()) {
            if (!memory && group.target().contains(node)) {
                // A replicated memory stream is stored in files.
                GroupIndex streams = state.groupStreams(group.name());
                bytes = QuotaKey.plus(bytes, streams.reserved(StorageType.FILE) + streams.reserved(StorageType.MEMORY));
            }
        }
        return bytes;
    }

    private long reservedByPaying(String node, boolean memory) {
        MetaState state = machine.state();
        Stream<StreamAssignment> solo = state.groupStreams(SoloNames.group(node)).all().stream()
                .filter(stream -> (stream.config().storage() == StorageType.MEMORY) == memory);
        Stream<StreamAssignment> replicated = state.groups().values().stream()
                .filter(group -> !memory && group.target().contains(node))
                .flatMap(group -> state.groupStreams(group.name()).all().stream());
        return Stream.concat(solo, replicated)
                .mapToLong(stream ->
                        plans.reservedOfNode(stream.account(), stream.config().reservedBytes()))
                .map(bytes -> Math.min(bytes, QuotaKey.MAX_AMOUNT))
                .reduce(0, QuotaKey::plus);
    }

    /** Streams assigned to each node. */
    private Map<String, Integer> streams() {
        MetaState state = machine.state();
        Map<String, Integer> count = new HashMap<>();
        for (NodeEntry node : state.nodes().values()) {
            count.put(
                    node.name(),
                    state.groupStreams(SoloNames.group(node.name())).size());
        }
        for (GroupEntry group : state.groups().values()) {
            int streams = state.groupStreams(group.name()).size();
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
