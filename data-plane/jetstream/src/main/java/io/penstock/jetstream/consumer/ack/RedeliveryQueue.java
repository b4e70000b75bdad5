package io.penstock.jetstream.consumer.ack;

import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.state.consumer.PendingSet;
import io.penstock.jetstream.state.index.LongTable;

/** Pending messages that are to be handed out again, in the order in which they became due. Owned by the loop. */
final class RedeliveryQueue {
    /** Rows of a place in the queue and a sequence. Messages that were acknowledged meanwhile are dropped at the head. */
    private LongTable queue;

    private long nextPlace;

    void add(PendingSet pending, long sequence) {
        if (pending.queued() == 0) {
            clear();
        }
        if (pending.queue(sequence, true)) {
            if (queue == null) {
                queue = LongTable.ofWidth(2);
            }
            queue.set(queue.add(nextPlace++), 1, sequence);
        }
    }

    /** The first entry that is still queued, without taking it out; null when there is none or the allowance is used up. */
    PendingSet.Entry peek(PendingSet pending, Allowance allowance) {
        if (pending.queued() == 0) {
            clear();
        }
        while (queue != null && allowance.remains()) {
            PendingSet.Entry entry = pending.get(queue.get(queue.first(), 1));
            if (entry != null && entry.queued()) {
                return entry;
            }
            removeFirst();
            allowance.spend(1);
        }
        return null;
    }

    /** Takes out the entry that {@link #peek} answered. */
    void remove(PendingSet pending, PendingSet.Entry entry) {
        pending.queue(entry.streamSequence(), false);
        removeFirst();
    }

    private void removeFirst() {
        queue.remove(queue.first());
        if (queue.isEmpty()) {
            clear();
        }
    }

    void clear() {
        queue = null;
    }

    long memoryBytes() {
        return queue == null ? 0 : queue.memoryBytes();
    }
}
