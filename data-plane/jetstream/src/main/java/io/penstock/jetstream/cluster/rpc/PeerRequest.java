package io.penstock.jetstream.cluster.rpc;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.cluster.meta.MetaStore;
import io.penstock.jetstream.quota.QuotaKey;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A request from one node to another. Field names are the wire format, which nodes of the last release read too;
 * {@link Verb} has the name of each.
 *
 * @param <R> the reply
 */
public sealed interface PeerRequest<R> {
    /** A request whose reply says nothing. */
    sealed interface Notice extends PeerRequest<Empty>
            permits Found,
                    Join,
                    Rename,
                    GivenUp,
                    Removed,
                    Lost,
                    Cleared,
                    Moved,
                    Transfer,
                    Release,
                    StatusUpdate,
                    FullStatusWanted,
                    AccountsEnabled {}

    /** The reply to a {@link Notice}. */
    record Empty() {}

    // --- forming and joining --------------------------------------------------------------------------------------

    /** Asks a node who it is and whether it knows of a cluster. */
    record Hello() implements PeerRequest<HelloReply> {}

    /** @param founding null while the node knows of no cluster */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record HelloReply(String incarnation, List<String> linked, MetaStore.Founding founding) {}

    /** The sender has formed the cluster. */
    record Found(MetaStore.Founding founding) implements Notice {}

    /** Asks the metadata leader to admit the sender, or to record its new tags. */
    record Join(String incarnation, List<String> tags) implements Notice {}

    /** As {@link Join}, for a node that has adopted another node's store and takes that node's place. */
    record Rename(Join join, String previous, String previousIncarnation) implements Notice {}

    /** This incarnation of the receiver was removed from the cluster. */
    record Removed(String incarnation) implements Notice {}

    /** The sender's process has started, which ends its evacuation. */
    record Restarted(String incarnation) implements PeerRequest<RestartedReply> {}

    /** @param known whether the metadata has the sender as an ordinary member */
    record RestartedReply(boolean known) {}

    // --- stores and recovery --------------------------------------------------------------------------------------

    /** Asks what the receiver remembers of the sender's store. */
    record Seen(String incarnation) implements PeerRequest<SeenReply> {}

    /**
     * @param origin of the receiver's cluster; 0 while it has none
     * @param confirmed whether the receiver runs as a member of that cluster
     * @param start and {@code counter} are the sender's last {@link Progress}; 0 when there was none
     * @param successor the last start of another store that has run under the sender's name since; 0 for none
     */
    record SeenReply(
            long origin,
            boolean confirmed,
            long start,
            long counter,
            boolean givenUp,
            boolean removed,
            long successor) {}

    /** How far the sender's store has got; the receiver remembers it. */
    record Progress(String incarnation, long start, long counter) implements PeerRequest<Empty> {}

    /** A recovery goes on without the earlier stores of these nodes, so they must not return as they are. */
    record GivenUp(List<String> nodes) implements Notice {}

    /** Asks for the receiver's replicas of these groups. */
    record Replicas(List<String> groups, boolean withStreams) implements PeerRequest<ReplicasReply> {}

    /** @param unopened groups that the node has on its disk and opens once it has joined */
    record ReplicasReply(Map<String, ReplicaReport> replicas, List<String> unopened) {}

    /**
     * Makes the receiver the only voter of a group, if it has no leader and its log still ends at this index.
     *
     * @param term above that of every replica
     */
    record ForceVoter(String group, long lastIndex, long term) implements PeerRequest<Empty> {}

    /**
     * Asks the metadata leader to assign a new generation of a stream to a group.
     *
     * @param replaces the generation that is deleted for it; 0 if the name must be free
     */
    record Assign(String account, StreamConfig config, String group, long replaces, long created)
            implements PeerRequest<AdoptReply> {}

    // --- groups ---------------------------------------------------------------------------------------------------

    /** The sender lost its replica of a group. */
    record Lost(String group) implements Notice {}

    /** A group has removed a node that lost its replica, and may add it again. */
    record Cleared(String group, String node) implements Notice {}

    /** Asks what the receiver knows of a group. */
    record Member(String group) implements PeerRequest<MemberReply> {}

    /**
     * @param open whether the receiver has opened the group
     * @param member whether the sender is one of its replicas; null unless the receiver leads it
     * @param term null unless the receiver leads it
     * @param voter whether the sender votes; null unless the receiver leads the group
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record MemberReply(Boolean open, Boolean member, Long term, Boolean voter) {}

    /** Asks a group's leader to transfer leadership to a node. */
    record Transfer(String group, String node) implements Notice {}

    /** Asks the receiver to pause its clients' messages to a group; answered once the earlier ones have arrived. */
    record Pause(String group) implements PeerRequest<Empty> {}

    /** Ends the sender's {@link Pause}. */
    record Release(String group) implements Notice {}

    /** Asks a group's new leader to answer once all nodes know its subscriptions. */
    record Serving(String group) implements PeerRequest<ServingReply> {}

    record ServingReply(boolean serving) {}

    /** Asks the metadata leader where its log ends. */
    record LastIndex() implements PeerRequest<LastIndexReply> {}

    /** @param lease whether the node holds the lease, so that no later entry can be committed */
    record LastIndexReply(boolean lease, long index) {}

    // --- streams --------------------------------------------------------------------------------------------------

    /** A stream has arrived in the group it moves to. */
    record Moved(String account, String stream, long generation, long version) implements Notice {}

    /** Offers the metadata leader a stream that the sender had before it joined. */
    record Adopt(String account, StreamConfig config, long created) implements PeerRequest<AdoptReply> {}

    /** Both fields are null when the receiver does not lead the metadata. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record AdoptReply(Boolean taken, String refused) {}

    /** Asks for the info of those streams that the receiver leads; the reply has one field for each. */
    record StreamInfos(String account, List<String> streams) implements PeerRequest<ObjectNode> {}

    /**
     * Asks which API requests the receiver heard and neither ran nor answered.
     *
     * @param requests their fingerprints
     * @param witnesses the sender and all nodes that it asks
     */
    record Skipped(String account, List<Long> requests, List<String> witnesses) implements PeerRequest<SkippedReply> {}

    record SkippedReply(Set<Long> requests) {}

    // --- usage ----------------------------------------------------------------------------------------------------

    /** The balancer asks for a node's load. */
    record Load() implements PeerRequest<NodeLoad> {}

    /**
     * A node's status. Unless it is full, it lists only the accounts and usage that differ from the last full one, so a lost
     * update needs no repeat.
     *
     * @param base identifies the last full status, which may be this one
     */
    record StatusUpdate(long base, boolean full, NodeStatus status) implements Notice {}

    /** The sender lacks the base of the receiver's updates. */
    record FullStatusWanted() implements Notice {}

    /** These accounts have just come into use on the sender. */
    record AccountsEnabled(List<String> accounts) implements Notice {}

    /** Asks what one account uses in the groups that the receiver leads. */
    record AccountUsage(String account) implements PeerRequest<AccountUsageReply> {}

    /** @param groups usage by group and number of replicas; has every group that the receiver leads */
    record AccountUsageReply(Map<String, Map<Integer, NodeStatus.Usage>> groups) {}

    /** @param reclaim whether the receiver is to give up the quota that it has set aside */
    record QuotaCount(String account, QuotaKey.Resource resource, int tier, boolean reclaim)
            implements PeerRequest<QuotaCountReply> {}

    /**
     * @param led amounts of the streams led there, by generation
     * @param followed amounts of the other streams there, by generation
     * @param groups the groups led there
     * @param metadata the last entry of the metadata log applied there
     */
    record QuotaCountReply(
            Map<Long, Long> led,
            Map<Long, Long> followed,
            List<String> groups,
            long metadata,
            long held,
            long unused) {}
}
