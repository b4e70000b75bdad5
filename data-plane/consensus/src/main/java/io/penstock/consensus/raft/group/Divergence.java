package io.penstock.consensus.raft.group;

import io.penstock.consensus.RaftGroup.DivergenceListener;
import io.penstock.consensus.ReplicatedLog.Role;

/** Stops a replica whose leader lacks its committed entries, so that the state machine can keep them aside. */
final class Divergence {
    private final RaftLog log;
    private final ReplicaState state;
    private final GroupEngine engine;
    private final ApplyQueue delivery;
    private volatile DivergenceListener listener;

    /** Owned by the group's loop. */
    private boolean stopped;

    Divergence(RaftLog log, ReplicaState state, GroupEngine engine, ApplyQueue delivery) {
        this.log = log;
        this.state = state;
        this.engine = engine;
        this.delivery = delivery;
        this.listener = (reason, applyLog) -> log.close();
    }

    void listen(DivergenceListener next) {
        listener = next;
    }

    /** Any thread. */
    void found(String reason) {
        log.endpoint().shut();
        engine.end(() -> delivery.event(() -> {
            if (log.role() != Role.STOPPED && !stopped) {
                stopped = true;
                listener.diverged(reason, this::applyLog);
            }
        }));
    }

    boolean stopped() {
        return stopped;
    }

    private void applyLog() {
        state.replay(log.appliedIndex() + 1, Long.MAX_VALUE, log);
    }
}
