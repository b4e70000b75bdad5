package io.penstock.jetstream.consumer.ack;

import java.util.LinkedHashSet;

/**
 * The lanes that have a message to go, in the order of their turns. Lanes with a retry have a queue of their own, because
 * only retries may go while the pending set must not grow. Owned by the loop.
 */
final class Turns {
    private final KeyRules rules;
    private final LinkedHashSet<Lane> retrying = new LinkedHashSet<>();
    private final LinkedHashSet<Lane> starting = new LinkedHashSet<>();
    private long tickets;

    Turns(KeyRules rules) {
        this.rules = rules;
    }

    /** Follows a change of a lane. It keeps its place while it stays in the same queue. */
    void update(Lane lane) {
        boolean retries = lane.nextRetry(rules) != 0;
        if (!retries && !(lane.waiting.size() > 0 && lane.mayStart(rules))) {
            leave(lane);
        } else if ((retries ? retrying : starting).add(lane)) {
            (retries ? starting : retrying).remove(lane);
            lane.ticket = ++tickets;
        }
    }

    void leave(Lane lane) {
        if (lane.ticket != 0 && !starting.remove(lane)) {
            retrying.remove(lane);
        }
        lane.ticket = 0;
    }

    /** The message whose turn it is, or 0. */
    long next(boolean onlyRetries) {
        Lane retry = retrying.isEmpty() ? null : retrying.getFirst();
        Lane start = onlyRetries || starting.isEmpty() ? null : starting.getFirst();
        if (retry != null && (start == null || retry.ticket < start.ticket)) {
            return retry.nextRetry(rules);
        }
        return start == null ? 0 : start.nextWaiting();
    }
}
