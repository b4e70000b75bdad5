package io.penstock.jetstream.consumer.delivery;

import io.penstock.jetstream.consumer.ack.AckProcessor;
import io.penstock.jetstream.consumer.ack.KeyOrder;
import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.protocol.jetstream.ReplayPolicy;
import io.penstock.storage.StreamStore;

/**
 * Looks through the new messages of one consumer for a key that has not had its turn. The messages that it passes over become
 * waiting ones, and it reads only their subjects. Such a key gets every second delivery. Owned by the loop.
 */
final class KeySearch {
    /** A key that is ready waits for a look at so many messages at most. */
    private static final int GLANCE = 32;

    /** What became of a new message. */
    enum Step {
        /** It is next, to be delivered or skipped. */
        FOUND,
        PASSED_OVER,
        /** It may not go, and may not wait either. */
        BLOCKED
    }

    private final StreamStore store;
    private final ProgressWriter progress;
    private final AckProcessor acks;
    private final MessageCursor cursor;
    private final PendingCount undelivered;
    private final MovedJobs moved;
    private final Room room;

    /** Whether the next delivery is for a new key, if there is one. */
    private boolean turnOfNewKey;

    KeySearch(
            StreamStore store,
            ProgressWriter progress,
            AckProcessor acks,
            MessageCursor cursor,
            PendingCount undelivered,
            MovedJobs moved,
            Room room) {
        this.store = store;
        this.progress = progress;
        this.acks = acks;
        this.cursor = cursor;
        this.undelivered = undelivered;
        this.moved = moved;
        this.room = room;
    }

    /** Whether a new message goes before the waiting ones now. */
    boolean takesTurn(KeyOrder order, Allowance allowance) {
        turnOfNewKey = turnOfNewKey && advance(order, GLANCE, allowance);
        return turnOfNewKey;
    }

    /** @param fresh whether it was a new message, not a waiting one or a retry */
    void delivered(boolean fresh) {
        turnOfNewKey = !fresh;
    }

    /** Passes over at most so many messages; answers whether it has found one that may go. */
    boolean advance(KeyOrder order, int most, Allowance allowance) {
        if (!order.hasKeys() || keepsTimes() || !undelivered.advance(progress.live(), allowance)) {
            return false;
        }
        for (int passed = 0; passed < most && allowance.remains(); passed++) {
            long sequence = cursor.next(allowance);
            if (sequence == 0 && allowance.remains()) {
                order.endRound();
            }
            Step step = sequence == 0 || moved.isWithFormer(sequence) ? Step.BLOCKED : step(order, sequence, allowance);
            if (step != Step.PASSED_OVER) {
                return step == Step.FOUND;
            }
        }
        return false;
    }

    /** Looks at the next new message. The undelivered messages must be counted. */
    Step step(KeyOrder order, long sequence, Allowance allowance) {
        String subject = store.subjectOf(sequence);
        if (subject == null || !order.hadTurn(subject) || undelivered.hides(progress.live(), sequence)) {
            return Step.FOUND;
        }
        boolean mayWait = room.mayWait(1);
        if ((!mayWait || keepsTimes()) && !order.mustWait(subject)) {
            return Step.FOUND;
        }
        if (!mayWait) {
            return Step.BLOCKED;
        }
        allowance.spend(KeyOrder.LOOKUP_UNITS);
        acks.passOver(sequence, subject);
        undelivered.delivered();
        return Step.PASSED_OVER;
    }

    /** A replay at the original pace passes over only what it must, because waiting messages go at once. */
    private boolean keepsTimes() {
        return progress.live().config().replayPolicy() == ReplayPolicy.ORIGINAL;
    }
}
