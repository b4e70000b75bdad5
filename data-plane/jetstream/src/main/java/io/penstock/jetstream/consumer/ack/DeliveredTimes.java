package io.penstock.jetstream.consumer.ack;

import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.index.LongTable;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.storage.StorageException;

/**
 * Tells a consumer's acks from those for a consumer of the same names behind a leaf link, by the message time in the ack
 * subject. It keeps the times of pending messages, so that a check needs no read. Owned by the loop.
 */
final class DeliveredTimes {
    private final ConsumerContext context;

    /** Rows of a stream sequence and its message's time. */
    private final LongTable times = LongTable.ofWidth(2);

    DeliveredTimes(ConsumerContext context) {
        this.context = context;
    }

    void add(long sequence, long time) {
        times.set(times.add(sequence), 1, time);
    }

    void remove(long sequence) {
        times.removeKey(sequence);
    }

    /** Drops the oldest rows while their messages await no ack. */
    void trim(ConsumerState consumer) {
        while (!times.isEmpty() && !consumer.pending().contains(times.get(times.first(), 0))) {
            times.remove(times.first());
        }
    }

    /** Whether an ack would change the consumer although it does not name one of its messages. */
    boolean isForeign(ConsumerState consumer, AckSubject ack) {
        long sequence = ack.streamSequence();
        int at = times.find(sequence);
        if (at != LongTable.NONE) {
            return !ack.hasTime(times.get(at, 1));
        }
        boolean coversOthers = consumer.config().ackPolicy() == AckPolicy.ALL && sequence > consumer.ackFloorStream();
        if (!coversOthers && !consumer.needs(sequence)) {
            return false;
        }
        try {
            long time = context.store().timestampOf(sequence);
            return time < 0 ? coversOthers : !ack.hasTime(time);
        } catch (StorageException e) {
            return true;
        }
    }

    long memoryBytes() {
        return times.memoryBytes();
    }
}
