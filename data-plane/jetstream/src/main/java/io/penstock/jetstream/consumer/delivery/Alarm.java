package io.penstock.jetstream.consumer.delivery;

import io.penstock.consensus.GroupLoop;

/** Wakes a consumer when a rate, the replay or the memory lets it go on. Owned by the loop. */
final class Alarm {
    private final GroupLoop loop;
    private final Runnable wake;
    private GroupLoop.Timer timer;
    private long timerAt;

    Alarm(GroupLoop loop, Runnable wake) {
        this.loop = loop;
        this.wake = wake;
    }

    /** An earlier time that is set already stays. */
    void wakeIn(long nanos) {
        long at = loop.steady() + nanos;
        if (timer != null && timerAt <= at) {
            return;
        }
        cancel();
        timerAt = at;
        timer = loop.schedule(nanos, () -> {
            timer = null;
            wake.run();
        });
    }

    void cancel() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
