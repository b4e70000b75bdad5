package io.penstock.jetstream.config;

import io.penstock.jetstream.state.StreamCopy;

/**
 * Bounds on a stream's encoded state: its consumers, message ids, expiry times, schedules and MQTT sessions. A node holds
 * several copies of that state while the stream moves, so most bounds follow its memory.
 *
 * @param memoryBudget the node's heap for JetStream
 */
public record StateLimits(long memoryBudget) {
    /** A state is encoded into one array. */
    private static final int MAX_COPY_BYTES = 1 << 30;

    /** No stream grows beyond this, on any node. */
    public static final int MAX_STATE_BYTES = MAX_COPY_BYTES / 4 * 3;

    /** A stream with more state does not move. */
    public int maxMoveBytes() {
        return share(6);
    }

    /** An MQTT queue refuses what would add to its state here, so that it can still move. */
    public int maxQueueBytes() {
        return Math.min(MAX_STATE_BYTES, maxMoveBytes() / 8 * 7);
    }

    /** New sessions and subscriptions stop here, which leaves room for the traffic of the existing ones. */
    public int maxSessionBytes() {
        return maxQueueBytes() / 7 * 6;
    }

    /** Covers all sessions that fit into the budget, since each is charged at least twice its encoding. */
    public int maxRestoredSessionBytes() {
        return share(2);
    }

    /** Bounds one JSON entry of a backup, whose parsed form takes several times its length. */
    public int maxRestoredJsonBytes() {
        return share(12);
    }

    private int share(int divisor) {
        return Math.clamp(memoryBudget / divisor, StreamCopy.MAX_REST_BYTES, MAX_COPY_BYTES);
    }
}
