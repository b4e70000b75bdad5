package io.penstock.consensus.raft.rpc;

import java.util.concurrent.Executor;

/** Where a group overrules SOFAJRaft's own handling of silence and terms. Any thread; no method waits. */
public interface ElectionRules {
    /** The silence after which a follower forgets its leader and grants pre-votes. */
    int electionMillis();

    /** The time without a majority after which a leader steps down. */
    int stepDownMillis();

    /** Whether a leader's lease may rest on this replica, which therefore must not stand. */
    boolean boundToLeader();

    /** Runs the group's tasks that may wait for its lock or the disk, one at a time. */
    Executor blocking();
}
