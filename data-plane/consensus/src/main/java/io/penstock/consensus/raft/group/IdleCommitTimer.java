package io.penstock.consensus.raft.group;

import io.penstock.consensus.GroupLoop;
import java.util.function.BooleanSupplier;

/**
 * When a leader with nothing on its way tells its followers what is committed. The next append tells it anyway, so a
 * group at work waits a moment for that one; a group that was quiet tells at once, for whoever reads from a follower.
 *
 * <p>With distance, a publisher that waits for each answer makes the group look quiet. Once proposals have kept following
 * commits within a round trip, the leader waits that long.
 */
final class IdleCommitTimer {
    /** How long the next append is waited for. */
    private static final long PATIENCE_NANOS = 1_000_000;

    /** After a commit so long ago the next one is not expected soon. */
    private static final long QUIET_NANOS = 3_000_000;

    private static final long MAX_PATIENCE_NANOS = 5_000_000;

    /** The leader delays commit heartbeats after this many prompt proposals. A late proposal subtracts as many. */
    private static final int STREAK = 32;

    private final GroupLoop loop;
    private final BooleanSupplier idleLeader;
    private final Runnable tell;

    /** When something was committed with nothing behind it; owned by the loop. */
    private long lastCommit = -QUIET_NANOS;

    /** Owned by the loop, as the next two. */
    private long lastProposal = -QUIET_NANOS;

    private long roundTripNanos;
    private int promptProposals;

    /** Written by the loop, as {@link #planned}. */
    private volatile boolean steady;

    private volatile boolean planned;

    /**
     * @param idleLeader whether this replica leads and nothing is on its way to the followers
     * @param tell tells those who have everything that is committed; on the loop
     */
    IdleCommitTimer(GroupLoop loop, BooleanSupplier idleLeader, Runnable tell) {
        this.loop = loop;
        this.idleLeader = idleLeader;
        this.tell = tell;
    }

    /** An entry was proposed; on the loop. */
    void proposed() {
        long now = loop.steady();
        if (lastProposal < lastCommit) {
            count(now - lastCommit < roundTripNanos ? 1 : -STREAK);
        }
        lastProposal = now;
    }

    private void count(int change) {
        promptProposals = Math.clamp((long) promptProposals + change, 0, 4 * STREAK);
        steady = promptProposals >= STREAK;
    }

    /** Something was committed, and nothing is on its way; on the loop. */
    void committed() {
        long now = loop.steady();
        boolean quiet = now - lastCommit >= QUIET_NANOS;
        lastCommit = now;
        roundTripNanos = Math.clamp(now - lastProposal, PATIENCE_NANOS, MAX_PATIENCE_NANOS);
        if (planned) {
            return;
        }
        if (quiet && !steady) {
            tell.run();
        } else {
            planned = true;
            var _ = loop.schedule(steady ? roundTripNanos : PATIENCE_NANOS, this::onTime);
        }
    }

    private void onTime() {
        long left = lastCommit + roundTripNanos - loop.steady();
        if (steady && left > 0) {
            var _ = loop.schedule(left, this::onTime);
            return;
        }
        planned = false;
        if (idleLeader.getAsBoolean()) {
            steady = false;
            tell.run();
        }
    }

    /** Whether a follower that has caught up this moment must be told apart: nobody else is about to. Any thread. */
    boolean wanted() {
        return !planned && !steady && idleLeader.getAsBoolean();
    }
}
