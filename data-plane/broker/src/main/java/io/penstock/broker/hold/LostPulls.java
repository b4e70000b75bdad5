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
public final class LostPulls<P> {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

    /** Client libraries pull again by themselves within this time; the Java client takes 90 s. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(2);

    private final ScheduledExecutorService loop;
    private final Predicate<P> hasLeader;
    private final Consumer<P> notify;
    private final Map<P, Long> lostAt = new HashMap<>();
    private boolean scheduled;

    public LostPulls(ScheduledExecutorService loop, Predicate<P> hasLeader, Consumer<P> notify) {
        this.loop = loop;
        this.hasLeader = hasLeader;
        this.notify = notify;
    }

    public void add(P pull) {
        lostAt.put(pull, System.nanoTime());
        schedule();
    }

    /** A new pull replaces the lost one, unless the stream still has no leader. */
    public void pulledAgain(P pull) {
        if (lostAt.containsKey(pull) && hasLeader.test(pull)) {
            remove(pull);
        }
    }

    public void remove(P pull) {
        lostAt.remove(pull);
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
        for (P pull : lostAt.keySet().stream().filter(hasLeader).toList()) {
            remove(pull);
            notify.accept(pull);
        }
        schedule();
    }
}
