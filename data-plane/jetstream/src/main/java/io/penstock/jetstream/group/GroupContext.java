package io.penstock.jetstream.group;

import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.ReplicatedLog;
import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.assignment.Assignments;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.loop.LoopContext;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamCopy;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.StreamSet;
import java.util.Random;

/** What streams, consumers and a leader's tasks may use of their group. Called on the group's loop. */
public interface GroupContext {
    /** The group's name on this node, as the API shows it. */
    String name();

    /** The group's name in the metadata, where all solo logs of a node are one group. */
    String assignedName();

    LoopContext loopContext();

    default GroupLoop loop() {
        return loopContext().loop();
    }

    default JetStreamOptions options() {
        return loopContext().options();
    }

    /** For names and samples; nothing in the log depends on it. */
    default Random random() {
        return loopContext().random();
    }

    /** Whether the node is a member of a cluster. */
    default boolean clustered() {
        return loopContext().clustered();
    }

    /** What the metadata says; null on a node alone. */
    Assignments assignments();

    ReplicatedLog log();

    StreamSet streams();

    /** Whether other nodes have the same log. */
    boolean replicated();

    /** Whether this node answers for the group. */
    boolean leading();

    /** Whether the log takes entries. */
    boolean writable();

    /** Whether this node holds the lease, so that what it has is the present state. */
    boolean sure();

    /** Whether this replica is close enough to the leader to answer reads. */
    boolean current();

    Freshness freshness();

    /** Any thread. */
    Withdrawal withdrawal();

    /** Whether every node has a feature; see {@link Assignments#supports}. A node alone has all. */
    default boolean supports(ClusterFeature feature) {
        return !clustered() || assignments().supports(feature);
    }

    /** Whether this node has an object store. */
    default boolean canArchive() {
        return options().archive() != null;
    }

    /** Whether a stream has too much state to start a move. */
    default boolean tooLargeToMove(StreamMachine stream) {
        return StreamCopy.mustWait(stream, options().stateLimits().maxMoveBytes());
    }

    boolean isStopped();

    /** Whether the node has room for more messages. */
    DiskSpace room();

    /** The time that the next entry would get. */
    long logTime();

    /**
     * Whether records may remove or fire things by their time. They may not while the node's time is in doubt.
     */
    default boolean mayExpire() {
        return !loopContext().clock().expiryPaused();
    }

    /** When the present leader was first heard of here, nanoseconds since the epoch; 0 when there is none. */
    long leaderSince();

    /** For how long the present leader is known here, whatever the wall clock did; 0 when there is none. */
    long ledNanos();

    /** Puts a record into the log. The body of {@code STREAM_CREATE} begins with the account's name. */
    void propose(RecordType type, long stream, byte[] body, Waiter waiter);

    /** Puts an encoded record of an account into the log. */
    void propose(String account, byte[] record, Waiter waiter);

    /**
     * Runs this when everything that the account proposed before has its outcome: who publishes without asking for an
     * acknowledgement and then reads finds what was published.
     */
    void afterPending(String account, Runnable action);

    /** Reads here, leader or not, when everything this node has in its log by now is applied, or in a moment. */
    void read(Runnable read);
}
