package io.penstock.connectors.webhook;

import io.penstock.connectors.stream.MessageKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;

/**
 * Counts the failures that are a message's own, so that an outage makes no dead letters. A failure counts only if the
 * endpoint accepts other messages meanwhile. The counts are in memory, so a restart can only add attempts.
 */
final class Attempts {
    /** So many different messages that fail in a row mean an outage. */
    static final int OUTAGE = 10;

    /** The count of a further message begins when there is room. */
    static final int MAX_COUNTED = 10_000;

    /** Longer than any delay, so a message that has not come back by then has left the stream. */
    private static final Duration FORGET_AFTER = Duration.ofHours(3);

    private final int max;
    private final InstantSource clock;

    /** The first messages that have failed since the last success. */
    private final Set<MessageKey> inARow = new HashSet<>();

    /** Failed messages whose count begins once a later call succeeds. */
    private final Map<MessageKey, Doubt> doubts = new HashMap<>();

    /** The message that failed longest ago comes first. */
    private final SequencedMap<MessageKey, Count> counts = new LinkedHashMap<>();

    private long calls;

    /** @param lastCall the newest call that had begun at the failure */
    private record Doubt(long lastCall, boolean repeated) {}

    /**
     * @param isolated the message failed once amid successes, so its retries count also when nothing else is sent. Other
     *     messages may have met an outage, and need a success before each attempt.
     * @param lastCall the newest call that had begun when the endpoint was known to work. It may still fail of the outage.
     */
    private record Count(int attempts, boolean isolated, long lastCall, Instant failedAt) {}

    Attempts(int max, InstantSource clock) {
        this.max = max;
        this.clock = clock;
    }

    /** Numbers a call that begins now. */
    long begin() {
        return ++calls;
    }

    /** A call that began before a failure says nothing about it, because an outage may have begun in between. */
    void succeeded(MessageKey key, long call) {
        forget(key);
        for (var each = doubts.entrySet().iterator(); each.hasNext(); ) {
            Map.Entry<MessageKey, Doubt> doubt = each.next();
            if (doubt.getValue().lastCall() < call) {
                if (hasRoom()) {
                    boolean isolated = !doubt.getValue().repeated() && inARow.size() < OUTAGE;
                    counts.put(doubt.getKey(), new Count(isolated ? 1 : 0, isolated, calls, clock.instant()));
                }
                each.remove();
            }
        }
        inARow.clear();
    }

    /** Returns whether this was the message's last attempt. */
    boolean failed(MessageKey key, long call) {
        boolean repeated = inARow.contains(key);
        boolean amongFirst = repeated || (inARow.size() < OUTAGE && inARow.add(key));
        Count count = counts.remove(key);
        if (count == null) {
            if (amongFirst) {
                doubts.put(key, new Doubt(calls, repeated));
            }
            return false;
        }
        boolean own =
                amongFirst && call > count.lastCall() && (!repeated || (count.isolated() && inARow.size() < OUTAGE));
        int attempts = count.attempts() + (own ? 1 : 0);
        counts.put(key, new Count(attempts, count.isolated(), count.lastCall(), clock.instant()));
        return attempts >= max;
    }

    /** The message will not come again. */
    void forget(MessageKey key) {
        doubts.remove(key);
        counts.remove(key);
    }

    private boolean hasRoom() {
        if (counts.size() >= MAX_COUNTED
                && counts.firstEntry().getValue().failedAt().plus(FORGET_AFTER).isBefore(clock.instant())) {
            counts.pollFirstEntry();
        }
        return counts.size() < MAX_COUNTED;
    }
}
