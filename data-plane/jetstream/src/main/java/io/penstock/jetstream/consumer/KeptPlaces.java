package io.penstock.jetstream.consumer;

import io.penstock.consensus.GroupLoop;
import java.util.ArrayDeque;

/** Places under the limits of consumers that one stream's deleted watchers keep for their replacements. Owned by the loop. */
public final class KeptPlaces {
    private static final long KEPT_NANOS = 2_000_000_000L;

    private final GroupLoop loop;

    /** The timer of each place that nobody has claimed, the oldest first. */
    private final ArrayDeque<GroupLoop.Timer> unclaimed = new ArrayDeque<>(0);

    private int claimed;

    KeptPlaces(GroupLoop loop) {
        this.loop = loop;
    }

    public void keep() {
        unclaimed.add(loop.schedule(KEPT_NANOS, unclaimed::poll));
    }

    /** Takes a place if there is one. It counts until {@link #release}. */
    public boolean claim() {
        if (unclaimed.isEmpty()) {
            return false;
        }
        unclaimed.remove().cancel();
        claimed++;
        return true;
    }

    public void release() {
        claimed--;
    }

    public int count() {
        return unclaimed.size() + claimed;
    }
}
