package io.penstock.jetstream.consumer.ack;

import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.index.LongTable;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.storage.StorageException;

/**
 * Tells a consumer's acks from those for another message with the same names and sequence, by the message time in the ack
 * subject. That message was in an earlier stream of this name, or is behind a leaf link. It keeps the times of pending messages, so that a check needs no read. Owned by the loop.
 */
final class DeliveredTimes {
    private static final long CLOCK_READ_NANOS = 1_000_000_000L;

    private final ConsumerContext context;

    /** Rows of a stream sequence and its message's time; null until there is one. */
    private LongTable times;

    /** The time of day less the steady clock, so that an ack reads no second clock. */
    private long clockOffset;

    private long offsetValidUntil = Long.MIN_VALUE;

    DeliveredTimes(ConsumerContext context) {
        this.context = context;
    }

    void add(long sequence, long time) {
        if (times == null) {
            times = LongTable.ofWidth(2);
        }
        times.set(times.add(sequence), 1, time);
    }

    void remove(long sequence) {
        if (times != null) {
            times.removeKey(sequence);
        }
    }

    void clear() {
        times = null;
    }

    /** Drops the oldest rows while their messages await no ack. */
    void trim(ConsumerState consumer) {
        while (times != null && !times.isEmpty() && !consumer.pending().contains(times.get(times.first(), 0))) {
            times.remove(times.first());
        }
    }

    /**
     * Whether an ack would change the consumer although it does not name one of its messages.
     *
     * @param strict whether an ack that cannot be checked counts as foreign
     */
    boolean isForeign(ConsumerState consumer, AckSubject ack, boolean strict) {
        if (!strict && ack.isHandMade()) {
            return false;
        }
        long sequence = ack.streamSequence();
        int at = times == null ? LongTable.NONE : times.find(sequence);
        if (at != LongTable.NONE) {
            return !ack.hasTime(times.get(at, 1));
        }
        boolean coversOthers = consumer.config().ackPolicy() == AckPolicy.ALL && sequence > consumer.ackFloorStream();
        if (!coversOthers && !consumer.needs(sequence)) {
            return false;
        }
        try {
            long time = context.store().timestampOf(sequence);
            return time < 0 ? strict && coversOthers : !ack.hasTime(time);
        } catch (StorageException e) {
            return strict;
        }
    }

    /**
     * How long ago the message of an ack that is not foreign was stored; negative when the ack does not show it.
     *
     * @param now by the steady clock
     */
    long ageOf(AckSubject ack, long now) {
        if (ack.time() < 0 || ack.isHandMade()) {
            return -1;
        }
        if (now >= offsetValidUntil) {
            clockOffset = context.loop().now() - context.loop().steady();
            offsetValidUntil = now + CLOCK_READ_NANOS;
        }
        return Math.max(0, now + clockOffset - ack.time());
    }

    long memoryBytes() {
        return times == null ? 0 : times.memoryBytes();
    }
}
