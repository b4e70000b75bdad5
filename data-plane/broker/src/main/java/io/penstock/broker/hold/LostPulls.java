package io.penstock.broker.hold;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Tells a client to pull again when a stream that lost its pull request has a leader again. Otherwise the client would
 * idle until it misses two heartbeats. Owned by the connection's loop.
 */
public final class LostPulls {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

    /** Client libraries pull again by themselves within this time. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private final ScheduledExecutorService loop;
    private final Predicate<String> hasLeader;
    private final Consumer<String> notify;
    private final Map<String, Long> lostAt = new HashMap<>();
    private boolean scheduled;

    /** Both callbacks take a consumer as {@code stream.consumer}. */
    public LostPulls(ScheduledExecutorService loop, Predicate<String> hasLeader, Consumer<String> notify) {
        this.loop = loop;
        this.hasLeader = hasLeader;
        this.notify = notify;
    }

    public void add(String consumer) {
        lostAt.put(consumer, System.nanoTime());
        schedule();
    }

    /** A new pull replaces the lost one, unless the stream still has no leader. */
    public void pulledAgain(String consumer) {
        if (lostAt.containsKey(consumer) && hasLeader.test(consumer)) {
            remove(consumer);
        }
    }

    public void remove(String consumer) {
        lostAt.remove(consumer);
    }

    private void schedule() {
        if (!scheduled && !lostAt.isEmpty()) {
            scheduled = true;
            var _ = loop.schedule(this::check, CHECK_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void check() {
        scheduled = false;
        long now = System.nanoTime();
        lostAt.values().removeIf(since -> now - since > MAX_WAIT.toNanos());
        for (String consumer : lostAt.keySet().stream().filter(hasLeader).toList()) {
            remove(consumer);
            notify.accept(consumer);
        }
        schedule();
    }
}
