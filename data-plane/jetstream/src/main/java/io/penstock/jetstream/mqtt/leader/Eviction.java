package io.penstock.jetstream.mqtt.leader;

import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.state.mqtt.EvictionOrder;
import io.penstock.jetstream.state.mqtt.MqttRecord;
import io.penstock.storage.StreamStore;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongSupplier;

/** Drops what a queue held too much when this began, in the {@link EvictionOrder}. Owned by the loop. */
final class Eviction extends QueueTask {

    private static final int MAX_DROPPED_PER_RECORD = 1_000;

    private final QueueContext queue;
    private final LongSupplier excess;
    private final Runnable done;

    private EvictionOrder order;
    private long chargedBytes;

    /** @param excess the bytes that have to go; they may shrink meanwhile */
    Eviction(QueueContext queue, LongSupplier excess, Runnable done) {
        super(queue.stream());
        this.queue = queue;
        this.excess = excess;
        this.done = done;
    }

    void start() {
        if (queue.stream().group().supports(ClusterFeature.SAFE_DEFAULTS)) {
            order = queue.table().evictionOrder(excess.getAsLong());
            wake();
        } else {
            dropUpTo(queue.store().rangeEnd(queue.store().state().firstSequence(), excess.getAsLong()));
        }
    }

    @Override
    public void run(Allowance allowance) {
        if (!queue.isOpen()) {
            return;
        }
        while (allowance.remains() && !order.isComplete()) {
            allowance.spend(1 + order.step() / 4);
        }
        queue.charge(order.memoryBytes() - chargedBytes);
        chargedBytes = order.memoryBytes();
        if (order.isComplete()) {
            drop(order.result());
        } else {
            wake();
        }
    }

    private void drop(Iterator<EvictionOrder.Candidate> candidates) {
        List<Long> sequences = new ArrayList<>();
        for (long left = excess.getAsLong();
                left > 0 && candidates.hasNext() && sequences.size() < MAX_DROPPED_PER_RECORD; ) {
            EvictionOrder.Candidate next = candidates.next();
            sequences.add(next.sequence());
            left -= next.bytes();
        }
        if (sequences.isEmpty()) {
            queue.charge(-chargedBytes);
            done.run();
        } else {
            queue.propose(new MqttRecord.Evict(sequences), _ -> drop(candidates));
        }
    }

    /** Nodes of 0.6.0 can drop only the queue's oldest messages. */
    private void dropUpTo(long last) {
        StreamStore store = queue.store();
        long first = store.state().firstSequence();
        if (excess.getAsLong() <= 0 || first > last) {
            done.run();
        } else {
            long end = Math.min(last, store.sliceEnd(first, MAX_DROPPED_PER_RECORD));
            queue.propose(new MqttRecord.Discard(end), _ -> dropUpTo(last));
        }
    }
}
