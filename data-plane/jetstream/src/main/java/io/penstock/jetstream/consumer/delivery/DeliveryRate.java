package io.penstock.jetstream.consumer.delivery;

import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.state.consumer.ConsumerState;

/**
 * Spaces the deliveries of a consumer that has a rate. A delivery may be up to 10 ms later than its slot, because timers are
 * late. The slots are 1 % wider to make up for that, so no span of a second or more exceeds the rate. Owned by the loop.
 */
final class DeliveryRate {
    private static final long SLACK_NANOS = 10_000_000L;
    private static final long UNKNOWN = Long.MIN_VALUE;

    /** The longest gap, which keeps the arithmetic within a long. */
    private static final long LONG_AGO_NANOS = 86_400_000_000_000L;

    private final ConsumerContext context;
    private final ProgressWriter progress;

    /** The slot of the last delivery, by the steady clock. */
    private long lastSlot = UNKNOWN;

    private boolean held;

    DeliveryRate(ConsumerContext context, ProgressWriter progress) {
        this.context = context;
        this.progress = progress;
    }

    /** How long a message that is ready has to wait, nanoseconds; 0 when it may go. */
    long delay() {
        if (gap() == 0) {
            lastSlot = UNKNOWN;
            return 0;
        }
        long now = context.loop().steady();
        if (lastSlot == UNKNOWN) {
            lastSlot = now - Math.clamp(context.loop().now() - lastPossibleDelivery(), 0, LONG_AGO_NANOS);
        }
        long delay = Math.max(0, lastSlot + gap() - now);
        held = delay > 0;
        return delay;
    }

    /** An earlier leader may have delivered until its end without telling the log. */
    private long lastPossibleDelivery() {
        ConsumerState live = progress.live();
        long since = context.group().leaderSince();
        return Math.max(live.deliveredAt(), live.created() < since ? since : 0);
    }

    /** The message for which {@link #delay} answered 0 went out. */
    void sent(long now) {
        if (lastSlot != UNKNOWN) {
            lastSlot = Math.max(lastSlot + gap(), now - SLACK_NANOS);
        }
    }

    boolean isHolding() {
        return held && gap() > 0 && lastSlot != UNKNOWN && context.loop().steady() <= lastSlot + gap() + SLACK_NANOS;
    }

    private long gap() {
        long nanos = progress.features().rateGapNanos();
        return nanos + Math.ceilDiv(nanos, 100);
    }
}
