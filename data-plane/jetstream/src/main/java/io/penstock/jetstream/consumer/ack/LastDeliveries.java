package io.penstock.jetstream.consumer.ack;

import io.penstock.jetstream.consumer.ack.Deferrals.State;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.state.consumer.PendingSet;
import io.penstock.jetstream.state.index.LongTable;
import java.util.function.Predicate;

/**
 * Keeps a job that crashes its worker from taking the rest of the batch along. Under a hold, messages that came back without
 * an answer get their last delivery one at a time. Earlier deliveries are not slowed, because every restart of a worker
 * returns its batch. Owned by the loop.
 */
final class LastDeliveries {
    private final ProgressWriter progress;
    private final Deferrals deferrals;
    private final Predicate<PendingSet.Entry> inherited;

    /** Queued messages that wait for their turn; null when there are none. */
    private LongTable waiting;

    /** The message whose turn came last, or 0. */
    private long current;

    /** The message that {@link #takeNext} returned last. */
    private long taken;

    /** @param inherited whether a delivery is older than this leader, so that the word of the worker's node may be lost */
    LastDeliveries(ProgressWriter progress, Deferrals deferrals, Predicate<PendingSet.Entry> inherited) {
        this.inherited = inherited;
        this.progress = progress;
        this.deferrals = deferrals;
    }

    /**
     * Whether a message that its worker may not have begun can pass max_deliver. A limit of 1 promises no repeat. Twice the limit
     * is the end, because a worker with several threads may have begun the message after all.
     */
    private boolean maySpare(PendingSet.Entry entry) {
        long limit = progress.live().config().maxDeliver();
        return limit > 1 && entry.deliveries() < 2 * limit;
    }

    boolean isExhausted(PendingSet.Entry entry) {
        return progress.live().exhausts(entry.deliveries())
                && switch (deferrals.state(entry.streamSequence())) {
                    case NAKED, RETURNED -> true;
                    case UNSENT -> false;
                    case WITHHELD -> progress.features().hasDeadLetters();
                    case PREFETCHED -> !maySpare(entry);
                    case IN_FLIGHT -> !(progress.features().holds() && maySpare(entry) && inherited.test(entry));
                };
    }

    /** Takes a queued message that must wait for its turn; returns false if it may go now. */
    boolean postpone(PendingSet.Entry entry) {
        boolean justHadTurn = entry.streamSequence() == current && taken != current;
        if (!goesAlone(entry) || !(isBusy() || justHadTurn)) {
            return false;
        }
        if (waiting == null) {
            waiting = LongTable.ofWidth(1);
        }
        waiting.add(entry.streamSequence());
        return true;
    }

    /** Removes and returns the message whose turn has come, or 0. */
    long takeNext() {
        if (waiting == null || isBusy()) {
            return 0;
        }
        // The turns go round, so that a hung worker does not use up the deliveries of one message after another.
        int next = waiting.ceiling(current + 1);
        taken = waiting.get(next == LongTable.NONE ? waiting.first() : next, 0);
        forget(taken);
        return taken;
    }

    void redelivering(PendingSet.Entry entry) {
        if (goesAlone(entry)) {
            current = entry.streamSequence();
        }
    }

    private boolean goesAlone(PendingSet.Entry entry) {
        return progress.live().exhausts(entry.deliveries() + 1)
                && progress.features().holds()
                && deferrals.state(entry.streamSequence()) != State.NAKED;
    }

    private boolean isBusy() {
        PendingSet.Entry entry = progress.live().pending().get(current);
        return entry != null && goesAlone(entry) && entry.awaitsAck() && !entry.queued();
    }

    void forget(long sequence) {
        if (waiting != null && waiting.removeKey(sequence) && waiting.isEmpty()) {
            waiting = null;
        }
    }

    void clear() {
        waiting = null;
        current = 0;
    }

    long memoryBytes() {
        return waiting == null ? 0 : waiting.memoryBytes();
    }
}
