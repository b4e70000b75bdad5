package io.penstock.jetstream.consumer.ack;

import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.PendingSet;
import io.penstock.protocol.jetstream.ConsumerConfig;
import java.util.function.ObjLongConsumer;

/**
 * Applies a consumer's new {@code ack_wait}, {@code backoff}, deliver subject or hold to the messages in flight, a
 * slice in each turn. The consumer delivers nothing meanwhile. Owned by the loop.
 */
final class DeadlineUpdate {
    /** How far an earlier leader's deadlines may be off. */
    private static final long CLOCK_SLACK_NANOS = 1_000_000_000L;

    private final ProgressWriter progress;
    /** The configuration that the deadlines from {@link #cursor} on follow. */
    private ConsumerConfig before;
    /** The configuration that the deadlines below it follow. */
    private ConsumerConfig after;
    /** The hold of {@link #after}. */
    private long hold;
    /** 0 between passes. */
    private long cursor;
    /** The hold of {@link #before}. */
    private long holdBefore;

    DeadlineUpdate(ProgressWriter progress) {
        this.progress = progress;
        reset();
    }

    /** The deadlines follow the present configuration. */
    void reset() {
        after = progress.live().config();
        before = after;
        hold = progress.live().features().holdNanos();
        cursor = 0;
    }

    /** The wait that a pending message's deadline is based on. */
    long waitOf(PendingSet.Entry entry) {
        boolean updated = cursor == 0 || entry.streamSequence() < cursor;
        return ConsumerRules.ackWait(updated ? after : before, entry.deliveries());
    }

    /**
     * Whether a message is due later than any delivery in flight can be, so that it waits for the delay of a nak. Consumers
     * without keys, backups and release 0.6.0 lack the log's mark for that.
     */
    boolean isPutOff(PendingSet.Entry entry, long now) {
        return entry.awaitsAck() && entry.deadline() - now - CLOCK_SLACK_NANOS > waitOf(entry);
    }

    /** The time that a message has left, if this pass changes the hold. */
    long withinHold(PendingSet.Entry entry, long leftNanos, long heldNanos) {
        if (!changesHold()) {
            return leftNanos;
        }
        if (hold > 0 && hold < holdBefore) {
            return Math.clamp(hold - heldNanos, 0, leftNanos);
        }
        if (leftNanos < holdBefore - heldNanos || !before.deliverSubject().equals(after.deliverSubject())) {
            return leftNanos;
        }
        // The earlier hold may have cut the wait short, and the node's next progress ack would then be too late.
        long wait = ConsumerRules.ackWait(after, entry.deliveries());
        return Math.max(leftNanos, hold == 0 ? wait : Math.min(wait, hold - heldNanos));
    }

    private boolean changesHold() {
        return holdBefore > 0 && hold != holdBefore;
    }

    /** @param move gets a message in flight, and the nanoseconds from now to its new deadline */
    void advance(Allowance allowance, long now, ObjLongConsumer<PendingSet.Entry> move) {
        while (allowance.remains() && (cursor > 0 || begin())) {
            PendingSet.Entry entry = progress.live().pending().from(cursor);
            if (entry != null && entry.awaitsAck() && !entry.queued()) {
                long left = entry.deadline() - waitOf(entry) - now + ConsumerRules.ackWait(after, entry.deliveries());
                // The earlier deliver subject has no subscriber who could answer.
                move.accept(entry, before.deliverSubject().equals(after.deliverSubject()) ? Math.max(0, left) : 0);
            }
            cursor = entry == null ? 0 : entry.streamSequence() + 1;
            allowance.spend(1);
        }
    }

    /** Begins a pass if the configuration has changed in a way that needs one. */
    private boolean begin() {
        before = after;
        after = progress.live().config();
        holdBefore = hold;
        hold = progress.live().features().holdNanos();
        boolean changed = changesHold()
                || before.ackWait() != after.ackWait()
                || !before.backoff().equals(after.backoff())
                || !before.deliverSubject().equals(after.deliverSubject());
        cursor = changed && ConsumerRules.takesAcks(after) ? 1 : 0;
        return cursor > 0;
    }
}
