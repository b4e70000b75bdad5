package io.penstock.jetstream.consumer;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.state.consumer.PendingSet;
import java.util.ArrayList;
import java.util.List;

/**
 * What time brings to a consumer: deliveries that were not acknowledged in time, the end of a pause, the end of a consumer
 * nobody uses. Owned by the loop.
 */
final class ConsumerTimers {
    /** Deadlines closer than this are seen to together. */
    private static final long GRAIN = 1_000_000L;

    /** How soon to look again while it is not sure that this node leads. */
    private static final long UNSURE_PAUSE = 20_000_000L;

    /** The inactivity timer is set no further ahead, so that sums of times cannot overflow. */
    private static final long LONGEST_WAIT = 86_400_000_000_000L;

    private final ConsumerLeader consumer;
    private final AccountContext account;
    private final GroupLoop loop;
    private boolean running;
    private GroupLoop.Timer deadline;
    private long deadlineAt = Long.MAX_VALUE;
    private GroupLoop.Timer inactivity;
    private GroupLoop.Timer pause;

    /** When the last request or acknowledgement came. */
    private long lastUsed;

    /** Whether the inactivity timer waits for pending messages, and must be set again when one is acknowledged. */
    private boolean waitsForAcks;

    ConsumerTimers(ConsumerLeader consumer, AccountContext account) {
        this.consumer = consumer;
        this.account = account;
        this.loop = account.loopContext().loop();
    }

    /** Sets every timer from the consumer's state and configuration. None runs while the account is suspended. */
    void start() {
        if (account.suspended()) {
            stop();
            return;
        }
        running = true;
        rescan();
        watchPause();
        watchActivity();
    }

    void stop() {
        running = false;
        cancel(deadline);
        cancel(inactivity);
        cancel(pause);
        deadline = null;
        deadlineAt = Long.MAX_VALUE;
    }

    private static void cancel(GroupLoop.Timer timer) {
        if (timer != null) {
            timer.cancel();
        }
    }

    /** A delivery is to be acknowledged by this time. */
    void watch(long at) {
        if (at >= deadlineAt || !running) {
            return;
        }
        cancel(deadline);
        deadlineAt = at;
        deadline = loop.schedule(Math.max(GRAIN, at - loop.steady()), this::onDeadline);
    }

    /** Looks for the next deadline among all pending deliveries. */
    void rescan() {
        long next = Long.MAX_VALUE;
        for (PendingSet.Entry e = consumer.live().pending().first(); e != null; e = e.next()) {
            if (!e.queued() || consumer.exhausted(e)) {
                next = Math.min(next, e.deadline());
            }
        }
        if (next != Long.MAX_VALUE) {
            watch(next);
        }
    }

    private void onDeadline() {
        deadline = null;
        deadlineAt = Long.MAX_VALUE;
        long now = loop.steady();
        if (!consumer.sure()) {
            // Another may lead and see to them.
            watch(now + UNSURE_PAUSE);
            return;
        }
        List<PendingSet.Entry> due = new ArrayList<>();
        for (PendingSet.Entry e = consumer.live().pending().first(); e != null; e = e.next()) {
            if (e.deadline() <= now) {
                due.add(e);
            }
        }
        due.forEach(consumer::overdue);
        rescan();
        consumer.wake();
    }

    private void watchPause() {
        cancel(pause);
        pause = null;
        long left = consumer.pauseRemaining();
        if (left > 0) {
            pause = loop.schedule(left, () -> {
                pause = null;
                consumer.pauseEnded();
            });
        }
    }

    /** A request or an acknowledgement came. */
    void used() {
        lastUsed = loop.steady();
        if (waitsForAcks) {
            watchActivity();
        }
    }

    /** Begins to count inactivity anew. */
    void watchActivity() {
        cancel(inactivity);
        inactivity = null;
        waitsForAcks = false;
        long threshold = consumer.config().inactiveThreshold();
        if (running && threshold > 0) {
            inactivity = loop.schedule(Math.min(threshold, LONGEST_WAIT), this::checkActivity);
        }
    }

    private void checkActivity() {
        inactivity = null;
        long now = loop.steady();
        long threshold = consumer.config().inactiveThreshold();
        long left = threshold - (now - Math.max(lastUsed, consumer.activeUntil(now)));
        waitsForAcks = left <= 0 && consumer.config().deliverSubject().isEmpty();
        if (waitsForAcks) {
            left = leftForAcks(now, threshold);
        }
        if (left > 0) {
            inactivity = loop.schedule(Math.min(left, LONGEST_WAIT), this::checkActivity);
        } else {
            waitsForAcks = false;
            consumer.abandoned();
        }
    }

    /**
     * A worker that pulls is silent while it works, so the threshold counts from the last deadline of a pending message.
     * Deadlines include backoff, progress reports and delayed naks.
     */
    private long leftForAcks(long now, long threshold) {
        long left = 0;
        for (PendingSet.Entry e = consumer.live().pending().first(); e != null; e = e.next()) {
            left = Math.max(left, Math.min(e.deadline() - now, LONGEST_WAIT) + threshold);
        }
        return left;
    }
}
