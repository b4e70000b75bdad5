package io.penstock.jetstream.cluster.meta;

import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.pcollections.TreePMap;

/**
 * One version of the cluster's nodes, groups and streams. Immutable, so any thread may read it: a change makes a new
 * version that shares all unchanged parts.
 */
public final class MetaState {
    static final MetaState EMPTY = new MetaState(
            0,
            0,
            false,
            DeletedStreams.UNLISTED,
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty());

    /**
     * A stream's move to another group.
     *
     * @param desired the configuration it has once it is there
     * @param since when the move began, nanoseconds since the epoch
     */
    public record Move(StreamConfig desired, long since) {}

    private final long origin;
    private final int clusterVersion;
    private final boolean balancerPaused;
    private final DeletedStreams deleted;
    private final TreePMap<String, NodeEntry> nodes;
    private final TreePMap<String, GroupEntry> groups;
    private final TreePMap<String, AccountIndex> byAccount;
    private final TreePMap<String, GroupIndex> byGroup;

    private MetaState(
            long origin,
            int clusterVersion,
            boolean balancerPaused,
            DeletedStreams deleted,
            TreePMap<String, NodeEntry> nodes,
            TreePMap<String, GroupEntry> groups,
            TreePMap<String, AccountIndex> byAccount,
            TreePMap<String, GroupIndex> byGroup) {
        this.origin = origin;
        this.clusterVersion = clusterVersion;
        this.balancerPaused = balancerPaused;
        this.deleted = deleted;
        this.nodes = nodes;
        this.groups = groups;
        this.byAccount = byAccount;
        this.byGroup = byGroup;
    }

    // --- changes --------------------------------------------------------------------------------------------------

    MetaState withOrigin(long founded) {
        return new MetaState(founded, clusterVersion, balancerPaused, deleted, nodes, groups, byAccount, byGroup);
    }

    MetaState withClusterVersion(int version) {
        return new MetaState(origin, version, balancerPaused, deleted, nodes, groups, byAccount, byGroup);
    }

    MetaState withBalancerPaused(boolean paused) {
        return new MetaState(origin, clusterVersion, paused, deleted, nodes, groups, byAccount, byGroup);
    }

    MetaState with(DeletedStreams next) {
        return new MetaState(origin, clusterVersion, balancerPaused, next, nodes, groups, byAccount, byGroup);
    }

    MetaState with(NodeEntry node) {
        return new MetaState(
                origin,
                clusterVersion,
                balancerPaused,
                deleted,
                nodes.plus(node.name(), node),
                groups,
                byAccount,
                byGroup);
    }

    MetaState with(GroupEntry group) {
        return new MetaState(
                origin,
                clusterVersion,
                balancerPaused,
                deleted,
                nodes,
                groups.plus(group.name(), group),
                byAccount,
                byGroup);
    }

    /** Adds a stream, or replaces the one of its name. */
    MetaState with(StreamEntry stream) {
        StreamAssignment assignment = stream.assignment();
        MetaState rest = without(assignment.account(), assignment.stream());
        TreePMap<String, GroupIndex> inGroups = rest.byGroup;
        for (String group : stream.groups()) {
            inGroups = inGroups.plus(group, rest.groupStreams(group).plus(stream, group));
        }
        AccountIndex inAccount = rest.accountStreams(assignment.account()).plus(stream);
        return new MetaState(
                origin,
                clusterVersion,
                balancerPaused,
                deleted,
                nodes,
                groups,
                rest.byAccount.plus(assignment.account(), inAccount),
                inGroups);
    }

    MetaState without(String account, String name) {
        StreamEntry stream = accountStreams(account).get(name);
        if (stream == null) {
            return this;
        }
        TreePMap<String, GroupIndex> inGroups = byGroup;
        for (String group : stream.groups()) {
            inGroups = inGroups.plus(group, groupStreams(group).minus(stream, group));
        }
        AccountIndex left = accountStreams(account).minus(stream);
        return new MetaState(
                origin,
                clusterVersion,
                balancerPaused,
                deleted,
                nodes,
                groups,
                left.size() == 0 ? byAccount.minus(account) : byAccount.plus(account, left),
                inGroups);
    }

    // --- nodes and groups -----------------------------------------------------------------------------------------

    /** Lies below every generation of this cluster and above those of any earlier one; 0 until it is formed. */
    public long origin() {
        return origin;
    }

    /** The version of the peer protocol that every node has reached; 0 until one is recorded. */
    public int clusterVersion() {
        return clusterVersion;
    }

    public boolean supports(ClusterFeature feature) {
        return feature.isSupportedBy(clusterVersion);
    }

    public boolean balancerPaused() {
        return balancerPaused;
    }

    public Map<String, NodeEntry> nodes() {
        return nodes;
    }

    /** The node, or null. */
    public NodeEntry node(String name) {
        return nodes.get(name);
    }

    /** The node that first joined with this incarnation, or null. */
    public NodeEntry firstWith(String incarnation) {
        return nodes.values().stream()
                .filter(node -> node.incarnation().equals(incarnation))
                .min(Comparator.comparingLong(NodeEntry::joined))
                .orElse(null);
    }

    /** Names of the nodes that were not removed. */
    public List<String> members() {
        return nodes.values().stream()
                .filter(node -> node.state() != NodeEntry.State.REMOVED)
                .map(NodeEntry::name)
                .toList();
    }

    public Map<String, GroupEntry> groups() {
        return groups;
    }

    /** The group, or null. */
    public GroupEntry group(String name) {
        return groups.get(name);
    }

    /** The nodes that have, or are to have, a replica of a group. */
    public List<String> replicas(String group) {
        String solo = SoloNames.node(group);
        GroupEntry entry = groups.get(group);
        return solo != null ? List.of(solo) : entry == null ? List.of() : entry.target();
    }

    // --- streams --------------------------------------------------------------------------------------------------

    /** The stream, or null. */
    public StreamAssignment stream(String account, String stream) {
        StreamEntry entry = accountStreams(account).get(stream);
        return entry == null ? null : entry.assignment();
    }

    DeletedStreams deleted() {
        return deleted;
    }

    /** Whether a stream that has no assignment was deleted by a record of this metadata. */
    public boolean wasDeleted(String account, String stream, long generation) {
        return deleted.contains(account, stream, generation);
    }

    /** The move of a stream of this version; null when it stays. */
    public Move move(StreamAssignment stream) {
        return stream.target().isEmpty()
                ? null
                : accountStreams(stream.account()).get(stream.stream()).move();
    }

    /** The configuration last asked for, of a stream of this version. */
    public StreamConfig desired(StreamAssignment stream) {
        Move move = move(stream);
        return move == null ? stream.config() : move.desired();
    }

    /** The accounts that have streams. */
    public Collection<String> accounts() {
        return byAccount.keySet();
    }

    public AccountIndex accountStreams(String account) {
        return byAccount.getOrDefault(account, AccountIndex.NONE);
    }

    public GroupIndex groupStreams(String group) {
        return byGroup.getOrDefault(group, GroupIndex.NONE);
    }

    // --- snapshots ------------------------------------------------------------------------------------------------

    /** Costs all streams: not for a loop. */
    public byte[] encode() {
        return MetaSnapshots.encode(this);
    }

    static MetaState decode(byte[] bytes) {
        return MetaSnapshots.decode(bytes);
    }
}
