package io.penstock.jetstream.stream;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.config.Supersession;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.loop.clock.NodeClock;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.ExpiryCheck;
import io.penstock.jetstream.state.Phase;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StorageException;
import io.penstock.storage.StreamStore;
import java.util.function.LongPredicate;

/** Lets the messages of a stream that is at work here expire when their time has come. Owned by the loop. */
final class ExpiryTimer {
    /** Expiry is looked at no more often than this. */
    private static final long PAUSE = 20_000_000L;

    private static final long LONGEST_WAIT = 60_000_000_000L;

    /** How long expiry waits when it would read a damaged message. */
    private static final long DAMAGE_PAUSE = 5_000_000_000L;

    /** How long expiry waits when the time cannot be relied on, or under a legal hold. */
    private static final long CLOCK_PAUSE = 1_000_000_000L;

    /** After a step forward, the longest wait for messages with a TTL whose time may be too early. */
    private static final long LONGEST_TTL_PAUSE = 3_600_000_000_000L;

    /** The least backlog that is purged from a stream with consumers. */
    private static final int BACKLOG_WITH_CONSUMERS = 10_000;

    private final ExpiryCheck check;
    private final GroupContext group;
    private final AccountContext account;
    private final StreamMachine machine;
    private final LongPredicate preceded;
    private boolean running;
    private boolean purging;
    private GroupLoop.Timer timer;
    private long timerAt = Long.MAX_VALUE;

    /** @param preceded whether other work must come before the expiry of a time */
    ExpiryTimer(GroupContext group, AccountContext account, StreamMachine machine, LongPredicate preceded) {
        this.account = account;
        this.preceded = preceded;
        this.group = group;
        this.machine = machine;
        this.check = new ExpiryCheck(machine);
    }

    void start() {
        running = true;
        schedule();
    }

    void stop() {
        running = false;
        cancel();
    }

    /** A message came. */
    void stored() {
        if (timer == null || machine.config().allowMsgTtl()) {
            schedule();
        }
    }

    /** What was to expire is gone, or no outcome of that is to be waited for any more. */
    void expired() {
        cancel();
        schedule();
    }

    private void schedule() {
        if (!running || (machine.config().maxAge() <= 0 && !machine.config().allowMsgTtl())) {
            return;
        }
        long at = machine.nextExpiry();
        if (at == Long.MAX_VALUE || (timer != null && at >= timerAt)) {
            return;
        }
        cancel();
        timerAt = at;
        // Not for longer: the node's time may step meanwhile.
        long left = at - group.loop().now();
        timer = left > LONGEST_WAIT
                ? group.loop().schedule(LONGEST_WAIT, this::expired)
                : group.loop().schedule(Math.max(PAUSE, left), this::expire);
    }

    private void cancel() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        timerAt = Long.MAX_VALUE;
    }

    /**
     * The end of the next slice of a backlog of messages past their age; 0 when a tick should remove them. A tick reads
     * each message. A purge reads none, but it leaves no markers and makes consumers count their pending messages
     * again.
     */
    private long backlogSliceEnd(long now) {
        StreamConfig config = machine.config();
        if (!expiresByAgeAlone()) {
            return 0;
        }
        try {
            StreamStore store = machine.store();
            int slice = PurgeRecord.slice(store);
            long firstAlive = store.sequenceAt(now - config.maxAge());
            int least = purging || machine.consumers().isEmpty() ? slice : BACKLOG_WITH_CONSUMERS;
            return store.sliceEnd(1, least) + 1 < firstAlive ? store.sliceEnd(1, slice) : 0;
        } catch (StorageException e) {
            // The tick deals with the damage.
            return 0;
        }
    }

    private boolean expiresByAgeAlone() {
        StreamConfig config = machine.config();
        return config.maxAge() > 0 && !config.allowMsgTtl() && config.subjectDeleteMarkerTtl() <= 0;
    }

    /** Whether a tick could remove a message early, because the node's time was behind when the message came. */
    private boolean tickWouldBeEarly(NodeClock.Step step, long now) {
        StreamConfig config = machine.config();
        long maxAge = config.maxAge() > 0 ? config.maxAge() : Long.MAX_VALUE;
        boolean byAge = config.maxAge() > 0 && step.correct(now - maxAge) < now - maxAge;
        long ttlPause = Math.min(Math.min(step.nanos(), maxAge), LONGEST_TTL_PAUSE);
        if (!byAge && !(config.allowMsgTtl() && now - step.at() < ttlPause)) {
            return false;
        }
        return machine.store().sequenceAt(step.lateSince() + 1)
                < machine.store().sequenceAt(step.at());
    }

    /** Takes the place of a tick that would be early: purges what is surely past its age, or waits. */
    private boolean expireAfterStep(NodeClock.Step step, long now) {
        long below = 0;
        try {
            if (!tickWouldBeEarly(step, now)) {
                return false;
            }
            StreamStore store = machine.store();
            if (expiresByAgeAlone()) {
                long firstAlive =
                        store.sequenceAt(step.correct(now - machine.config().maxAge()));
                below = Math.min(firstAlive, store.sliceEnd(1, PurgeRecord.slice(store)) + 1);
            }
        } catch (StorageException e) {
            // The times are unknown, so expiry waits.
        }
        if (below > machine.store().state().firstSequence()) {
            new PurgeRecord(SubjectFilter.ALL, below, 0, 0).propose(group, machine, this::purged);
        } else {
            waitForClock();
        }
        return true;
    }

    private void waitForClock() {
        timer = group.loop().schedule(CLOCK_PAUSE, this::expired);
    }

    private void purged(ApplyResult result) {
        if (!(result instanceof ApplyResult.Refused)) {
            expireAtOnce();
        }
    }

    private void expireAtOnce() {
        if (running) {
            cancel();
            timer = group.loop().schedule(0, this::expire);
            timerAt = 0;
        }
    }

    /** A tick that stopped at its limit is followed by the next without a pause. */
    private void ticked(long time) {
        long next = machine.nextExpiry();
        // The next expiry is 0 while its message is damaged, and a fenced stream takes no ticks.
        if (next > 0 && next <= time && machine.phase() == Phase.SERVING) {
            expireAtOnce();
        } else {
            expired();
        }
    }

    private void expire() {
        long now = group.loop().now();
        NodeClock.Step step = group.loopContext().clock().lastStep();
        if (machine.features().standby().takesCuts()) {
            expired();
        } else if (!group.mayExpire() || account.keepsData() || wouldMarkAfterHandover()) {
            waitForClock();
        } else if (preceded.test(machine.nextExpiry())) {
            timer = group.loop().schedule(PAUSE, this::expired);
        } else if (step == null || !expireAfterStep(step, now)) {
            expire(now);
        }
    }

    /** Ticks leave markers until the stream has recorded that it is superseded. */
    private boolean wouldMarkAfterHandover() {
        StreamConfig config = machine.config();
        StreamLeader leader = StreamLeader.of(machine);
        return config.subjectDeleteMarkerTtl() > 0
                && Supersession.of(config) == null
                && leader != null
                && (leader.promotionCheck().isPending()
                        || leader.account().role(config).yields());
    }

    private void expire(long now) {
        long sliceEnd = backlogSliceEnd(now);
        purging = sliceEnd > 0;
        if (purging) {
            new PurgeRecord(SubjectFilter.ALL, sliceEnd + 1, 0, 0).propose(group, machine, this::purged);
        } else if (machine.isVolatile()) {
            machine.expire(now);
            ticked(now);
        } else if (group.replicated() && !check.passes(now)) {
            timer = group.loop().schedule(DAMAGE_PAUSE, this::expired);
        } else {
            // The timer stays set until the tick is applied: one tick at a time.
            RecordType tick = machine.config().subjectDeleteMarkerTtl() > 0 ? RecordType.TICK_V2 : RecordType.TICK;
            byte[] limit =
                    new ByteWriter(2).varint(StreamMachine.EXPIRED_PER_TICK).toBytes();
            group.propose(tick, machine.id(), limit, result -> {
                // While the log takes nothing, nothing expires; a tick without outcome is seen to by resync.
                if (!(result instanceof ApplyResult.Refused)) {
                    ticked(now);
                }
            });
        }
    }
}
