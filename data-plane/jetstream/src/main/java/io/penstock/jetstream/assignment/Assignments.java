package io.penstock.jetstream.assignment;

import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.jetstream.DesiredCluster;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/** What the cluster's metadata says of streams, as far as one loop has heard. Asked on that loop. */
public interface Assignments {
    /** The assignment of a stream, or null. */
    StreamAssignment get(String account, String stream);

    /** The streams of a group, and those on their way to it. Later changes do not affect the result. */
    Collection<StreamAssignment> inGroup(String group);

    /** An account's streams in the order of their names. Later changes do not affect the result. */
    Iterable<StreamAssignment> ofAccount(String account);

    /** The stream whose subjects match this literal UTF-8 subject, or null. */
    StreamAssignment taking(String account, String subject);

    /** The sorted names of the account's streams whose mirror has this name. */
    List<String> mirrorsOf(String account, String origin);

    /**
     * The last entry of the metadata's log this node has applied, as a generation.
     */
    long appliedIndex();

    /** Whether a stream that has no assignment was deleted by a record of this metadata. */
    default boolean wasDeleted(String account, String stream, long generation) {
        return true;
    }

    /** Whether the metadata has deleted a stream that has no assignment. */
    default boolean wasDeleted(StreamMachine stream) {
        return stream.generation() > origin()
                && stream.generation() <= appliedIndex()
                && wasDeleted(stream.account(), stream.config().name(), stream.generation());
    }

    /** The version at which this node's present store joined. Earlier assignments were made for another store. */
    default long joinedAt() {
        return 0;
    }

    /** Whether a stream is the one that has its name in the metadata, or is too new for this loop to know. */
    default boolean knows(StreamMachine stream) {
        StreamAssignment assignment = get(stream.account(), stream.config().name());
        return stream.generation() > appliedIndex()
                || (assignment != null && assignment.generation() == stream.generation());
    }

    /** Whether every node of the cluster has been seen with a feature. It stays true while nodes are down. */
    boolean supports(ClusterFeature feature);

    /**
     * Asks whoever leads the metadata how far it is.
     *
     * @param done hears on the loop: true once this node has applied everything that was committed before the call, false
     *     when nobody could be asked or this node is no confirmed member
     */
    void catchUp(Consumer<Boolean> done);

    /**
     * What was asked for of a stream that does not have it yet.
     *
     * @param cluster where it is on its way to; null once it has arrived
     */
    record Desired(StreamConfig config, DesiredCluster cluster) {}

    /** Null when the stream is as the metadata wants it. */
    default Desired desired(StreamMachine stream, boolean tooLargeToMove) {
        return null;
    }

    /** How many nodes the cluster has, online or not. */
    default int nodes() {
        return 1;
    }

    /** The nodes that have a replica of a group. */
    default List<String> replicas(String group) {
        return List.of();
    }

    /**
     * Takes a place under {@code max_ha_assets} for one more replicated consumer, on every node of a group.
     *
     * @return false when one of the nodes has none left
     */
    default boolean admitHaAsset(String group) {
        return true;
    }

    /** Gives the place back, once the consumer's record has its outcome: if it was applied, the group counts it by then. */
    default void releaseHaAsset(String group) {}

    /** Whether this node was removed from the cluster: what it knows of it is of the past. */
    default boolean expelled() {
        return false;
    }

    /** The tags of a node, empty when it is not known. */
    default List<String> tags(String node) {
        return List.of();
    }

    /**
     * A stream has arrived whole in the group it is on its way to, and waits there: the metadata is to make that its group,
     * unless it has changed its mind since. Told again every second until it has one way or the other.
     *
     * @param version of the assignment that sent it on its way
     */
    default void moved(String account, String stream, long generation, long version) {}

    /**
     * Generations up to here belong to an earlier life of the cluster, of which this metadata knows nothing: their
     * streams are left as they are.
     */
    default long origin() {
        return 0;
    }
}
