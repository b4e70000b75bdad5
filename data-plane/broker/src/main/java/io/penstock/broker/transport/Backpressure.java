package io.penstock.broker.transport;

import io.netty.util.concurrent.ScheduledFuture;
import io.penstock.broker.internal.ReadPause;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * Keeps publishers from running away from receivers, without ever blocking a loop: a publisher that is too fast is not
 * read for a moment. One for each connection, which may be either side, and for each {@link AccountFlow}.
 *
 * <pre>
 *   waiting bytes of the receiver
 *   up to 1 MiB          nothing happens
 *   up to 75 % of max    publishers wait until it has caught up, 10 ms at most, and not again before it has
 *   up to max            publishers are stalled after each burst, see {@link Stall}
 *   above max            the receiver is a slow consumer and is closed
 * </pre>
 *
 * <p>Above 1 MiB publishers are also stalled while the receiver's account holds most of a crowded node's output.
 */
public final class Backpressure {
    /** Small enough for the processor's caches, large enough to keep a socket busy. */
    private static final long SOFT_PENDING = 1024 * 1024;

    /** A full socket is writable again only when a third of its buffer is free, which takes a fast reader several ms. */
    private static final long SOFT_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long LONG_STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final SocketConnection connection;
    private final ReadHolds holds;
    private final Backlog backlog;
    private volatile long maxPending;
    private volatile long stallFrom;
    private volatile long softFrom;
    private volatile boolean dropsWhenLate;

    /** Publishers that wait until this receiver has caught up. */
    private final Queue<SocketConnection> waiting = new ConcurrentLinkedQueue<>();

    /** Whether waiting for this receiver did not help, so that nobody does until it has caught up. */
    private volatile boolean lagging;

    /** Runs when this receiver has caught up, or is null; on the loop. */
    private Runnable onCaughtUp;

    /** As a publisher; on the loop. */
    private ScheduledFuture<?> stallTimer;

    private ScheduledFuture<?> waitTimer;

    /** The pause of parsing that ends with the stall; null when there is none. */
    private ReadPause stalledInput;

    Backpressure(SocketConnection connection, ReadHolds holds, Backlog backlog) {
        this.backlog = backlog;
        this.connection = connection;
        this.holds = holds;
    }

    /**
     * @param bytes that may wait before the receiver is closed
     * @param drops whether a receiver that lags loses messages instead of stalling their publisher
     */
    public void apply(long bytes, boolean drops) {
        dropsWhenLate = drops;
        maxPending = bytes;
        stallFrom = maxPending / 4 * 3;
        softFrom = Math.min(SOFT_PENDING, maxPending / 4);
    }

    public long maxPending() {
        return maxPending;
    }

    boolean isOverflowing() {
        return backlog.pending() > maxPending;
    }

    // As a receiver.

    /** Whether one more message may be added for this receiver. Called for every delivery, from any lane. */
    boolean admits(Lane from, SocketConnection publisher) {
        long pending = backlog.pending();
        return pending <= softFrom || press(from, publisher, pending);
    }

    private boolean press(Lane from, SocketConnection publisher, long pending) {
        boolean late = pending > stallFrom;
        if (late && dropsWhenLate) {
            return false;
        }

        if (publisher == null || publisher == connection || publisher.lane != from) {
            return true;
        }
        boolean crowded = !dropsWhenLate && backlog.share().isUnderPressure();
        if (late || crowded) {
            publisher.backpressure.stall(
                    backlog, pending, crowded || pending >= maxPending ? LONG_STALL_NANOS : STALL_NANOS);
        } else if (!lagging) {
            publisher.backpressure.waitFor(this);
        }
        return true;
    }

    private boolean hasCaughtUp() {
        return backlog.pending() <= softFrom / 2;
    }

    /** Some of what waited was written; on the loop. */
    void written() {
        if ((lagging || !waiting.isEmpty()) && hasCaughtUp()) {
            lagging = false;
            releaseAll();
        }
        if (onCaughtUp != null && hasCaughtUp()) {
            connection.lane.loop.execute(onCaughtUp);
            onCaughtUp = null;
        }
    }

    /** Runs an action once little output waits, in place of an earlier one; on the loop. */
    public void whenCaughtUp(Runnable action) {
        onCaughtUp = hasCaughtUp() ? null : action;
        if (onCaughtUp == null) {
            action.run();
        }
    }

    /** Lets go of everybody who waits for this receiver. */
    void releaseAll() {
        SocketConnection publisher;
        while ((publisher = waiting.poll()) != null) {
            publisher.onLoop(publisher.backpressure::stopWaiting);
        }
    }

    // As a publisher, on the loop.

    private void waitFor(Backpressure receiver) {
        if (!holds.add(ReadHolds.RECEIVER)) {
            return;
        }
        waitTimer = connection.lane.loop.schedule(
                () -> {
                    receiver.lagging = true;
                    stopWaiting();
                },
                SOFT_WAIT_NANOS,
                TimeUnit.NANOSECONDS);
        receiver.waiting.add(connection);
        if (receiver.hasCaughtUp()) {
            receiver.releaseAll();
        }
    }

    private void stopWaiting() {
        assert connection.lane.checkCurrent();
        waitTimer.cancel(false);
        holds.remove(ReadHolds.RECEIVER);
    }

    private void stall(Backlog receiver, long pending, long stepNanos) {
        if (stallTimer == null) {
            connection.stalled();
            holds.add(ReadHolds.STALLED);
            waitStep(receiver, receiver.isPatient() ? Stall.patient(pending) : new Stall(pending), stepNanos);
        }
    }

    void pauseWhileStalled() {
        if (stallTimer != null && stalledInput == null) {
            stalledInput = connection.input().pause();
        }
    }

    private void waitStep(Backlog receiver, Stall stall, long stepNanos) {
        stallTimer = connection.lane.loop.schedule(
                () -> {
                    if (stall.continues(stepNanos, receiver.pending())) {
                        waitStep(receiver, stall, stepNanos);
                    } else {
                        stallTimer = null;
                        holds.remove(ReadHolds.STALLED);
                        if (stalledInput != null) {
                            stalledInput.resume();
                            stalledInput = null;
                        }
                    }
                },
                stepNanos,
                TimeUnit.NANOSECONDS);
    }

    /** Waits until the inbox of another loop is short again. */
    void pauseFor(LoopLane full) {
        if (holds.add(ReadHolds.INBOX)) {
            full.pauseUntilDrained(connection);
        }
    }

    /** The inbox is short again; from any thread. */
    void resume() {
        connection.lane.loop.execute(() -> holds.remove(ReadHolds.INBOX));
    }
}
