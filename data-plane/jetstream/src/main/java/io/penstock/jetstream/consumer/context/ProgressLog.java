package io.penstock.jetstream.consumer.context;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.state.StreamMachine;
import java.util.LinkedHashSet;

/**
 * What consumers of a group have done that its log does not have yet: deliveries, and acknowledgements nobody waits to see
 * answered. It is gathered for a moment, so that one record carries much of it. Owned by the loop.
 */
public final class ProgressLog {
    /** How long progress nobody waits for may stay out of the log. */
    private static final long LAZY_NANOS = 10_000_000L;

    /** The same for ordered consumers, whose clients notice a repeated delivery and create their consumer again. */
    private static final long ORDERED_LAZY_NANOS = 1_000_000_000L;

    private final GroupLoop loop;

    /** Ends the loop's turn soon. */
    private final Runnable soon;

    private final LinkedHashSet<ProgressWriter> unlogged = new LinkedHashSet<>();
    private boolean urgent;
    private GroupLoop.Timer timer;
    private long timerNanos;

    public ProgressLog(GroupLoop loop, Runnable soon) {
        this.loop = loop;
        this.soon = soon;
    }

    /** A consumer has progress that is not in the log; {@code waitedFor} when somebody waits for it to be. */
    public void of(ProgressWriter consumer, boolean waitedFor) {
        unlogged.add(consumer);
        urgent |= waitedFor;
        if (waitedFor) {
            soon.run();
        } else {
            dueWithin(consumer.isOrdered() ? ORDERED_LAZY_NANOS : LAZY_NANOS);
        }
    }

    private void dueWithin(long nanos) {
        if (timer != null) {
            if (timerNanos <= nanos) {
                return;
            }
            timer.cancel();
        }
        timerNanos = nanos;
        timer = loop.schedule(nanos, () -> {
            timer = null;
            urgent = true;
            soon.run();
        });
    }

    /** Whether it is time to put it into the log. */
    public boolean isDue() {
        return urgent;
    }

    public boolean isEmpty() {
        return unlogged.isEmpty();
    }

    /** Whether a consumer of this stream may have acks that are not in the log. */
    public boolean hasAcksOf(StreamMachine stream) {
        return unlogged.stream().anyMatch(consumer -> consumer.isOf(stream) && !consumer.isOrdered());
    }

    /** Puts it into the log, as far as the log takes entries. */
    public void log(boolean writable) {
        urgent = false;
        if (unlogged.isEmpty() || !writable) {
            return;
        }
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        ProgressWriter[] now = unlogged.toArray(ProgressWriter[]::new);
        unlogged.clear();
        for (ProgressWriter consumer : now) {
            consumer.log();
        }
    }

    public void forget(ProgressWriter consumer) {
        unlogged.remove(consumer);
    }

    public void clear() {
        unlogged.clear();
    }
}
