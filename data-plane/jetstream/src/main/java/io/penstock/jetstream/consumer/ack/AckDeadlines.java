package io.penstock.jetstream.consumer.ack;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.PendingSet;
import java.util.function.LongConsumer;
import org.agrona.collections.LongArrayList;

/**
 * Finds the deliveries of one consumer that were not acknowledged in time. When the earliest deadline has come, it passes
 * over the pending set, one slice for each turn. Owned by the loop.
 */
public final class AckDeadlines {
    /** Deadlines closer than this are seen to together. */
    private static final long GRAIN = 1_000_000L;

    /** How soon to look again while it is not sure that this node leads. */
    private static final long UNSURE_PAUSE = 20_000_000L;

    /** Bounds the work for one late ack. */
    private static final int MOST_OVERRUNS = 64;

    private static final int SCANNED_PER_SLICE = 16_384;
    private static final int OVERDUE_PER_SLICE = 1_024;

    /** Few of many waiting messages or retries are due at once, so a pass is followed by so long a rest for each message. */
    private static final long REST_NANOS = 500;

    private static final long LONGEST_REST_NANOS = 200_000_000L;

    private final ConsumerContext context;
    private final ProgressWriter progress;
    private final LongConsumer overdue;
    private boolean running;
    private GroupLoop.Timer timer;
    private long timerAt = Long.MAX_VALUE;

    /** Where the pass goes on; 0 between passes. */
    private long cursor;

    /** The earliest deadline that the pass has seen or was told of. */
    private long earliest = Long.MAX_VALUE;

    /** No pass begins before this time. */
    private long restsUntil = Long.MIN_VALUE;

    /** @param overdue is told the sequence of each such delivery */
    AckDeadlines(ConsumerContext context, ProgressWriter progress, LongConsumer overdue) {
        this.context = context;
        this.progress = progress;
        this.overdue = overdue;
    }

    /** Sets the timer from the pending set as it is now. */
    public void start() {
        stop();
        running = true;
        boolean more = progress.live().pending().scan(0, OVERDUE_PER_SLICE, this::note) != 0;
        endPass(more ? context.loop().steady() : earliest);
    }

    public void stop() {
        running = false;
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        timerAt = Long.MAX_VALUE;
        cursor = 0;
        earliest = Long.MAX_VALUE;
    }

    /** A delivery is to be acknowledged by this time. */
    void watch(long at) {
        if (cursor != 0) {
            earliest = Math.min(earliest, at);
        } else if (running && Math.max(at, restsUntil) < timerAt) {
            long begin = Math.max(at, restsUntil);
            schedule(begin, Math.max(GRAIN, begin - context.loop().steady()));
        }
    }

    /** The waits that ran out between the delivery that an ack answers and the latest one. */
    static long overrun(ConsumerState consumer, PendingSet.Entry entry, long answered) {
        long nanos = 0;
        int missed = Math.clamp(entry.deliveries() - Math.max(1, answered), 0, MOST_OVERRUNS);
        for (int delivery = entry.deliveries() - missed; delivery < entry.deliveries(); delivery++) {
            nanos += Math.min(consumer.ackWait(delivery), Long.MAX_VALUE / (2 * MOST_OVERRUNS));
        }
        return nanos;
    }

    private void schedule(long at, long delay) {
        if (timer != null) {
            timer.cancel();
        }
        timerAt = at;
        timer = context.loop().schedule(delay, this::slice);
    }

    private boolean note(long sequence, int deliveries, long deadline, boolean queued) {
        if (matters(deliveries, queued)) {
            earliest = Math.min(earliest, queued ? context.loop().steady() : deadline);
        }
        return true;
    }

    /** A message that is queued already matters only if it is to be given up, as after max_deliver was lowered. */
    private boolean matters(int deliveries, boolean queued) {
        return !queued || progress.live().exhausts(deliveries);
    }

    private void slice() {
        timer = null;
        timerAt = Long.MAX_VALUE;
        long now = context.loop().steady();
        if (!context.group().sure()) {
            // Another may lead and see to them.
            schedule(now + UNSURE_PAUSE, UNSURE_PAUSE);
            return;
        }
        LongArrayList due = new LongArrayList();
        cursor = progress.live().pending().scan(cursor, SCANNED_PER_SLICE, (sequence, deliveries, deadline, queued) -> {
            if (deadline > now && !queued) {
                return note(sequence, deliveries, deadline, queued);
            }
            if (matters(deliveries, queued)) {
                due.addLong(sequence);
            }
            return due.size() < OVERDUE_PER_SLICE;
        });
        if (cursor == 0) {
            restsUntil = now + Math.min(progress.live().pending().size() * REST_NANOS, LONGEST_REST_NANOS);
        }
        due.forEachOrderedLong(overdue);
        if (cursor == 0) {
            endPass(earliest);
        } else {
            schedule(now, GRAIN);
        }
    }

    private void endPass(long next) {
        earliest = Long.MAX_VALUE;
        watch(next);
    }
}
