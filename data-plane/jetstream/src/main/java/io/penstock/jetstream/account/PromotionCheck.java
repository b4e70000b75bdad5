package io.penstock.jetstream.account;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.time.PauseClock;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds back a stream's work while its node checks whether a standby was promoted. The successor would not get what the stream
 * stored, delivered or confirmed in that time. Owned by the loop of the stream's leader.
 */
public final class PromotionCheck {
    private static final long PAUSE_CHECK_NANOS = 100_000_000L;

    /** What a waiting request counts for, besides its own bytes. */
    private static final int REQUEST_BYTES = 512;

    private final AccountContext account;
    private final StreamMachine machine;
    private final PauseClock clock;
    private final Runnable afterPause;

    /** Null unless the check is pending. */
    private List<Runnable> waiting;

    private long pausedNanosSeen;
    private boolean pauseCheckDue;
    private boolean closed;

    /** @param afterPause must call {@link #update} */
    public PromotionCheck(AccountContext account, StreamMachine machine, Runnable afterPause) {
        this.account = account;
        this.machine = machine;
        this.afterPause = afterPause;
        this.clock = account.node().regionClock();
        this.pausedNanosSeen = clock.pausedNanos();
    }

    /** After a pause of this node, queued work and due timers can run before the control loop puts the stream in doubt. */
    public boolean isPending() {
        // Only a stream that has had a standby or mirror records its deletions.
        if (waiting == null && !closed && machine.features().deletions().exists()) {
            GroupLoop loop = account.loopContext().loop();
            boolean paused = clock.isPaused(loop.steady());
            if (paused || clock.pausedNanos() != pausedNanosSeen) {
                waiting = new ArrayList<>();
                pauseCheckDue = true;
                var _ = loop.schedule(paused ? PAUSE_CHECK_NANOS : 0, this::checkPause);
            }
        }
        return waiting != null;
    }

    private void checkPause() {
        pausedNanosSeen = clock.pausedNanos();
        pauseCheckDue = false;
        if (!closed) {
            afterPause.run();
        }
    }

    /** Runs an action when the pending check ends. The caller bounds how many wait. */
    public void await(Runnable action) {
        waiting.add(action);
    }

    /** As {@link #await}, charged to the account. Returns false, and never runs the action, if the account lacks the memory. */
    public boolean tryAwait(int bytes, Runnable action) {
        long charged = (long) REQUEST_BYTES + bytes;
        if (account.memoryRefusal(charged) != null) {
            return false;
        }
        account.shared().memory().charge(charged);
        await(() -> {
            account.shared().memory().charge(-charged);
            action.run();
        });
        return true;
    }

    /**
     * Returns whether the check has ended. Call it when the stream's other parts know of the change, because what has waited
     * runs at once.
     */
    public boolean update(Standing standing) {
        boolean pending = !closed && (standing.inDoubt() || pauseCheckDue);
        if (pending == (waiting != null)) {
            return false;
        }
        if (pending) {
            waiting = new ArrayList<>();
        } else {
            release();
        }
        return !pending;
    }

    /** The stream has left this leader. */
    public void close() {
        closed = true;
        release();
    }

    private void release() {
        List<Runnable> released = waiting;
        waiting = null;
        if (released != null) {
            released.forEach(Runnable::run);
        }
    }
}
