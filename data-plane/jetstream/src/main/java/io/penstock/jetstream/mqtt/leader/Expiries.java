package io.penstock.jetstream.mqtt.leader;

import io.penstock.jetstream.state.mqtt.MqttRecord;

/** Logs the end of session expiries and will delays, with one timer and one record in flight. */
final class Expiries {
    /** The wall clock may be set meanwhile. */
    private static final long MAX_WAIT_NANOS = 60_000_000_000L;

    private static final long CLOCK_PAUSE_NANOS = 1_000_000_000L;

    private final QueueContext queue;
    private final Wills wills;
    private Runnable cancel = () -> {};
    private long scheduled = Long.MAX_VALUE;

    Expiries(QueueContext queue, Wills wills) {
        this.queue = queue;
        this.wills = wills;
    }

    /** Call after a record that may have set an earlier deadline. */
    void schedule() {
        long due = queue.table().nextDeadline();
        if (due < scheduled) {
            cancel.run();
            scheduled = due;
            cancel = queue.later(
                    Math.min(MAX_WAIT_NANOS, due - queue.stream().group().logTime()), this::expire);
        }
    }

    private void expire() {
        if (queue.table().nextDeadline() > queue.stream().group().logTime()) {
            reschedule();
            return;
        }
        if (!queue.stream().mayExpire()) {
            cancel = queue.later(CLOCK_PAUSE_NANOS, this::reschedule);
            return;
        }
        queue.propose(new MqttRecord.Expire(), _ -> {
            wills.wake();
            reschedule();
        });
    }

    private void reschedule() {
        scheduled = Long.MAX_VALUE;
        schedule();
    }
}
