package io.penstock.jetstream.consumer.delivery;

import io.penstock.storage.MessageView;

/**
 * With replay policy original, messages that were there when the consumer began keep the distances in time at which they
 * were stored. Owned by the loop.
 */
final class ReplayPace {
    /** Distances shorter than this are not worth a timer. */
    private static final long SHORTEST = 1_000_000L;

    private long lastOld;
    private long previousStored;
    private long free;

    /** Begins: messages up to this sequence are old. */
    void begin(long lastSequence) {
        lastOld = lastSequence;
    }

    /** How long the message that waits for its time still has to, nanoseconds; 0 when none waits. */
    long remaining(long now) {
        return free > now ? free - now : 0;
    }

    /** How long this message has to wait, nanoseconds; 0 when it may go. */
    long delay(MessageView message, long now) {
        if (message.sequence() > lastOld || previousStored == 0) {
            return 0;
        }
        long distance = message.timestampNanos() - previousStored;
        if (free == 0 && distance > SHORTEST) {
            free = now + distance;
        }
        return Math.max(0, free - now);
    }

    /** This message went out. */
    void sent(MessageView message) {
        previousStored = message.timestampNanos();
        free = 0;
    }
}
