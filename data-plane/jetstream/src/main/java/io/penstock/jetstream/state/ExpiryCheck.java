package io.penstock.jetstream.state;

import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.CorruptRecordException;

/**
 * Lets the leader of a replicated stream read the messages that a tick will read, before it proposes the tick.
 *
 * <p>A replica that cannot apply a tick stops until it has a copy from another. If the same message were damaged on all
 * replicas, all would stop. With this check the tick waits until the message is repaired or recorded as lost.
 */
public final class ExpiryCheck {
    /** The tick gets a later time than the check. */
    private static final long MARGIN_NANOS = 100_000_000L;

    /** Well above what one tick reads. */
    private static final int MOST = 2 * StreamMachine.EXPIRED_PER_TICK;

    private final StreamMessages stream;

    /** Messages below this sequence have been read. */
    private long next;

    public ExpiryCheck(StreamMachine stream) {
        this.stream = stream.messages();
    }

    /** Whether a tick may be proposed now. The store reports the damage when it may not. */
    public boolean passes(long now) {
        try {
            stream.expiry().peek(now + MARGIN_NANOS, MOST, stream.store()::timestampOf);
            if (stream.config().maxAge() > 0) {
                readOldest(now + MARGIN_NANOS - stream.config().maxAge(), MOST);
            }
            return true;
        } catch (CorruptRecordException e) {
            return false;
        }
    }

    private void readOldest(long horizon, int most) {
        for (int left = most; left > 0; ) {
            long sequence = stream.store().nextSequence(SubjectFilter.ALL, next);
            if (sequence == 0 || stream.store().timestampOf(sequence) > horizon) {
                return;
            }
            next = sequence + 1;
            if (!stream.expiry().isEndless(sequence)) {
                left--;
            }
        }
    }
}
