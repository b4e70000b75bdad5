package io.penstock.jetstream.group;

import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.Replica;
import io.penstock.consensus.ReplicatedLog;
import io.penstock.consensus.ReplicatedLog.Role;
import io.penstock.jetstream.loop.OnLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Whether a replica is close enough to its leader to answer reads. A follower finds out by asking the leader for its
 * commit index again and again, and applying that much. Without a majority in reach it stays {@link #current}, but
 * only for the readers that accept an old value. Owned by the loop.
 */
public final class Freshness {
    private static final long PAUSE_NANOS = 2_000_000_000L;

    /** The pause of a follower that waits to answer reads. */
    private static final long SHORT_PAUSE_NANOS = 100_000_000L;

    /** A follower that has not caught up with the leader for so long answers no ordinary reads. */
    public static final long MOST_BEHIND_NANOS = 10_000_000_000L;

    /** Longer than a follower takes to notice that its leader is gone. */
    private static final long STUCK_NANOS = 2_500_000_000L;

    private final boolean replicated;
    private final BooleanSupplier expelled;
    private final GroupLoop loop;
    private final ReplicatedLog log;
    private final Runnable changed;
    private final List<Consumer<Boolean>> waiters = new ArrayList<>();
    private Role role = Role.STOPPED;

    /** Read by other threads too. */
    private volatile boolean current;

    private boolean asking;
    private GroupLoop.Timer timer;

    /** Everything acknowledged before this moment of the steady clock is applied here. */
    private long caughtUpAt;

    /** When there was last no majority in reach. */
    private long withoutQuorumAt;

    /** @param changed hears that {@link #current} has changed */
    Freshness(GroupLoop loop, ReplicatedLog log, boolean replicated, BooleanSupplier expelled, Runnable changed) {
        this.loop = loop;
        this.log = log;
        this.replicated = replicated;
        this.expelled = expelled;
        this.changed = changed;
        this.caughtUpAt = loop.steady() - MOST_BEHIND_NANOS;
        this.withoutQuorumAt = caughtUpAt;
    }

    public boolean current() {
        return current;
    }

    /** Whether everything acknowledged before this moment of the steady clock is known to be applied here. */
    public boolean hasAllUntil(long moment) {
        return (current && caughtUpAt >= moment) || (role == Role.LEADER && log.holdsLease());
    }

    /** Asks the leader now, or joins the question under way. {@code done} hears whether this follower caught up. */
    public void refresh(Consumer<Boolean> done) {
        if (role == Role.FOLLOWER && log instanceof RaftGroup group) {
            waiters.add(done);
            ask(group, loop.steady());
        } else {
            done.accept(false);
        }
    }

    public void roleChanged(Role next) {
        role = next;
        if (next != Role.CANDIDATE && next != Role.FOLLOWER) {
            set(next == Role.LEADER);
        }
        if (replicated && log instanceof RaftGroup group) {
            look(group);
        }
    }

    private void look(RaftGroup group) {
        long now = loop.steady();
        switch (role) {
            case LEADER -> caughtUpAt = log.holdsLease() ? now : caughtUpAt;
            case FOLLOWER -> {
                set(current && now - caughtUpAt < MOST_BEHIND_NANOS);
                ask(group, now);
            }
            case CANDIDATE -> {
                withoutQuorumAt = lacksQuorum(group) ? now : withoutQuorumAt;
                // With a majority in reach and no leader for so long, the others most likely go on without this one.
                set(current && Math.min(now - caughtUpAt, now - withoutQuorumAt) < MOST_BEHIND_NANOS);
            }
            case LEARNER, STOPPED -> {}
        }
        if (timer != null) {
            timer.cancel();
        }
        long pause = role == Role.FOLLOWER && !current ? SHORT_PAUSE_NANOS : PAUSE_NANOS;
        timer = role == Role.STOPPED ? null : loop.schedule(pause, () -> look(group));
    }

    private void ask(RaftGroup group, long now) {
        if (asking) {
            return;
        }
        asking = true;
        String leader = log.leader();
        var _ = group.readIndex().whenComplete((index, failure) -> {
            assert OnLoop.check(loop);
            asking = false;
            if (failure == null && role == Role.FOLLOWER) {
                caughtUpAt = now;
                set(loop.steady() - now < MOST_BEHIND_NANOS);
            } else if (role == Role.FOLLOWER
                    && !waiters.isEmpty()
                    && leader.equals(log.leader())
                    && loop.steady() - now > STUCK_NANOS) {
                // The leader lives and this replica is stuck, so the others take the waiting gets.
                set(false);
            }
            List<Consumer<Boolean>> waited = List.copyOf(waiters);
            waiters.clear();
            waited.forEach(done -> done.accept(failure == null));
        });
    }

    private boolean lacksQuorum(RaftGroup group) {
        if (expelled.getAsBoolean()) {
            // The members it knows are those of the past.
            return false;
        }
        List<Replica> voters = group.replicas().stream().filter(Replica::voter).toList();
        return voters.stream().filter(voter -> !voter.offline()).count() <= voters.size() / 2;
    }

    private void set(boolean now) {
        if (current != now) {
            current = now;
            changed.run();
        }
    }
}
