package io.penstock.jetstream.consumer.ack;

import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.state.consumer.PendingSet;
import io.penstock.jetstream.state.index.LongTable;

/** Pending messages that are to be handed out again, in the order in which they became due. Owned by the loop. */
final class RedeliveryQueue {
    /** Rows of a place in the queue and a sequence. Messages that were acknowledged meanwhile are dropped at the head. */
    private LongTable queue;

    private long nextPlace;
    /** Queued messages that left the queue to wait for their keys; null when there are none. */
    private LongTable parked;
    /** Whether all of them are on their way back into the queue. */
    private boolean unparking;

    void add(PendingSet pending, long sequence) {
        if (pending.queued() == 0) {
            clear();
        }
        if (pending.queue(sequence, true)) {
            forget(sequence);
            append(sequence);
        }
    }

    /** Adds a message that counts as queued already. */
    void append(long sequence) {
        if (queue == null) {
            queue = LongTable.ofWidth(2);
        }
        queue.set(queue.add(nextPlace++), 1, sequence);
    }

    /** Sets the entry that {@link #peek} answered aside. It still counts as queued. */
    void park(PendingSet.Entry entry) {
        removeFirst();
        if (parked == null) {
            parked = LongTable.ofWidth(1);
        }
        parked.add(entry.streamSequence());
    }

    /** Puts a message back into the queue if it is parked. */
    private void unpark(long sequence) {
        if (forget(sequence)) {
            append(sequence);
        }
    }

    void unparkAll() {
        unparking = parked != null;
    }

    /** Answers whether the message was parked. */
    boolean forget(long sequence) {
        if (parked == null || !parked.removeKey(sequence)) {
            return false;
        }
        if (parked.isEmpty()) {
            parked = null;
            unparking = false;
        }
        return true;
    }

    /** The first entry that is still queued, without taking it out; null when there is none or the allowance is used up. */
    PendingSet.Entry peek(PendingSet pending, Allowance allowance) {
        if (pending.queued() == 0) {
            clear();
        }
        while (unparking && allowance.remains()) {
            unpark(parked.get(parked.first(), 0));
            allowance.spend(1);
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

    /** Takes out a parked entry, or the one that {@link #peek} answered. */
    void remove(PendingSet pending, PendingSet.Entry entry) {
        pending.queue(entry.streamSequence(), false);
        if (!forget(entry.streamSequence())) {
            removeFirst();
        }
    }

    /** Takes out the entry that {@link #peek} answered, which still counts as queued. */
    void removeFirst() {
        queue.remove(queue.first());
        if (queue.isEmpty()) {
            queue = null;
        }
    }

    void clear() {
        queue = null;
        parked = null;
        unparking = false;
    }

    long memoryBytes() {
        return (queue == null ? 0 : queue.memoryBytes()) + (parked == null ? 0 : parked.memoryBytes());
    }
}
