package io.penstock.consensus;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * A replicated log with several replicas. As with {@link ReplicatedLog}, every method is called on the group's loop and
 * every answer arrives there, unless it says otherwise.
 */
public interface RaftGroup extends ReplicatedLog {
    String name();

    /**
     * The replicas as this node knows them, in the order of their names. Only the leader knows of the others' lag and
     * of when they were last heard. Any thread.
     */
    List<Replica> replicas();

    /**
     * This replica's part in elections.
     *
     * @param votedFor the node it voted for in its present term, empty for none
     * @param sure false while it withholds its vote because it may have forgotten what it promised or acknowledged
     */
    record Ballot(String votedFor, boolean sure) {}

    /** Any thread. */
    Ballot ballot();

    /**
     * What a replica's log holds.
     *
     * @param term the replica's current term
     * @param quorums the sets of voters that each need a majority: two while voters change, none in an empty log
     * @param waiting whether the replica may have lost state, and has no vote until a leader adds it again
     */
    record LogState(long lastIndex, long lastTerm, long term, List<List<String>> quorums, boolean waiting) {}

    /** Null while the log is being appended to. Any thread. */
    LogState logState();

    /**
     * Makes this replica the only voter without asking the others, and commits its whole log. Entries that only other
     * replicas have are lost.
     *
     * @param checkpointIndex the highest index in the state machine's checkpoints; the log continues above it
     * @param term must be above the term of every other replica
     */
    CompletionStage<Void> forceSoleVoter(long checkpointIndex, long term);

    /** Applies the entries that this replica had applied before its restart, without a leader. On the group's loop. */
    default void replayCommitted() {}

    /** Hears that a leader lacks entries which this replica knows to be committed. */
    interface DivergenceListener {
        /**
         * The replica has stopped voting and replicating. It can still take a checkpoint, and must then be closed.
         *
         * @param applyLog applies the rest of this replica's log to the state machine
         */
        void diverged(String reason, Runnable applyLog);
    }

    /** A term this far above a replica's last entry shows that the group was recovered without that replica. */
    long RECOVERY_TERM_STEP = 1 << 20;

    /** Stops this replica and tells the {@link DivergenceListener}. Any thread. */
    default void diverged(String reason) {}

    /** Sets the listener, before {@link #start}. */
    default void onDivergence(DivergenceListener listener) {}

    /**
     * Like {@link #appliedIndex}, but includes the entries that the state machine never sees, such as a new leader's first.
     * Current replicas agree on it. Any thread.
     */
    default long processedIndex() {
        return appliedIndex();
    }

    /** Null unless this replica is fetching a snapshot. Any thread. */
    default SnapshotProgress fetching() {
        return null;
    }

    /** Index of the last entry that is in this replica's log, committed or not. Any thread. */
    long lastIndex();

    /**
     * Hands leadership to another voter, which is brought up to date first; entries proposed meanwhile wait. Fails when
     * this node does not lead or the other does not take over within an election time-out.
     *
     * @param node the voter, or empty for whoever ranks first among those that are up to date
     */
    CompletionStage<Void> transferLeadership(String node);

    /** Adds a replica that receives entries and does not vote. Leader only. */
    CompletionStage<Void> addLearner(String node);

    /** Makes a learner a voter. Leader only; fails unless it catches up within ten election timeouts. */
    CompletionStage<Void> promote(String node);

    /** Removes a replica, voter or learner; a leader that removes itself steps down. Leader only. */
    CompletionStage<Void> removeReplica(String node);

    /**
     * Goes to this set of voters in one step, through a joint majority of old and new; learners named become voters,
     * voters not named leave. Leader only, one change at a time. New voters must catch up as for {@link #promote}.
     */
    CompletionStage<Void> changeVoters(List<String> nodes);

    /**
     * A point such that whoever has applied up to it has seen everything acknowledged before the call; asked of the
     * leader by a follower. It completes once this replica has applied that much, with the index, and fails when that
     * takes more than 3 s.
     */
    CompletionStage<Long> readIndex();

    /**
     * Who should lead, best first. When the leader's process is gone the first of those still here calls an election at
     * once. It places nobody by itself: that is the balancer's, with {@link #transferLeadership}.
     */
    void preferLeaders(List<String> ranked);

    /**
     * Has this replica leave a disk's reserve free: there it refuses the entries that the group can commit without it.
     * Called before {@link #start}.
     *
     * @return tells on any thread whether messages must be refused here; a leader refuses them when no majority has room
     */
    default BooleanSupplier keepReserve(DiskReserve reserve) {
        return () -> false;
    }
}
