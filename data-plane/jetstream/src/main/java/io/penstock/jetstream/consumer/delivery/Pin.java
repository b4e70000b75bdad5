package io.penstock.jetstream.consumer.delivery;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.Advisories;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.protocol.jetstream.GoTime;

/**
 * The pinned client of a consumer with priority policy pinned_client. As in nats-server, only the leader knows it, and a
 * new leader begins without one. Owned by the loop.
 */
public final class Pin {
    private final ConsumerContext context;
    private final ProgressWriter progress;
    private final Runnable wake;

    private String id = "";
    private long since;
    private GroupLoop.Timer timer;

    Pin(ConsumerContext context, ProgressWriter progress, Runnable wake) {
        this.context = context;
        this.progress = progress;
        this.wake = wake;
    }

    /** Empty while no client is pinned. */
    public String id() {
        return id;
    }

    /** Nanoseconds since the epoch. */
    public long since() {
        return since;
    }

    /** Pins a client, and answers its id. */
    String assign(String group) {
        id = Advisories.id(context.group().random());
        since = context.loop().now();
        renew(group);
        context.account()
                .advisories()
                .pinned(context.streamName(), progress.live().name(), group, id);
        return id;
    }

    /** The pinned client has asked again. */
    void renew(String group) {
        cancelTimer();
        long timeout = Math.min(progress.live().config().priorityTimeout(), GoTime.LONGEST_WAIT);
        timer = context.loop().schedule(timeout, () -> {
            release();
            context.account()
                    .advisories()
                    .unpinned(context.streamName(), progress.live().name(), group, "timeout");
            wake.run();
        });
    }

    public void release() {
        id = "";
        cancelTimer();
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
