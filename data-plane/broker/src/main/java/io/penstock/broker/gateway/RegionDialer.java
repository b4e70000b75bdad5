package io.penstock.broker.gateway;

import io.netty.util.concurrent.ScheduledFuture;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.transport.Connector;
import io.penstock.broker.transport.LoopLane;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one connection to one region. A round tries each of its addresses in random order; a pause follows a round that
 * fails. On the gateways' home loop.
 */
final class RegionDialer {
    private static final Logger LOG = LoggerFactory.getLogger(RegionDialer.class);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    private static final long PAUSE_MILLIS = 1000;
    private static final long LONGEST_PAUSE_MILLIS = 30_000;

    /** The pause after a connection has ended, so that one which the other side closes at once is no busy loop. */
    private static final long REDIAL_MILLIS = 20;

    /** Rounds between two lines in the log for the same failure. */
    private static final int REPORT_EVERY = 60;

    private final GatewayContext context;
    private final GatewayEvents events;
    private final Supplier<GatewayAccess> access;
    private final Region region;
    private final ArrayDeque<Outbound.Target> round = new ArrayDeque<>();

    /** The failure that was logged last, by address. */
    private final Map<String, String> reported = new HashMap<>();

    private volatile Set<String> learnt = Set.of();

    /** An open connection that takes over when it has told its interest, or null. */
    private Outbound successor;

    /** Null unless a pause is under way. */
    private ScheduledFuture<?> pause;

    private int failedRounds;
    private boolean dialling;
    private boolean stopped;

    RegionDialer(GatewayContext context, GatewayEvents events, Supplier<GatewayAccess> access, Region region) {
        this.context = context;
        this.events = events;
        this.access = access;
        this.region = region;
    }

    /** Takes the addresses that others know now. A new one ends the pause. */
    void learn(Set<String> urls) {
        if (!learnt.containsAll(urls)) {
            hurry();
        }
        learnt = Set.copyOf(urls);
    }

    /** The region has shown that it is there. */
    void hurry() {
        failedRounds = 0;
        if (pause != null) {
            pause.cancel(false);
            pause = null;
        }
    }

    /** From any thread. */
    List<Outbound.Target> targets() {
        return access.get().targets(region.serverName(), learnt);
    }

    /** Whether it has used up {@code connect_retries}, which counts only for a region that is not configured. */
    boolean isExhausted() {
        return region.link() == null && failedRounds > context.options().connectRetries();
    }

    /** Does what the state of the connections calls for. */
    void attend() {
        if (stopped) {
            return;
        }
        if (region.link() != null && region.link().isClosing()) {
            region.setLink(null);
            pause(REDIAL_MILLIS);
        }
        if (successor != null) {
            takeOver();
        }
        Outbound link = region.link();
        if (!dialling
                && pause == null
                && successor == null
                && (link == null || link.remote().lameDuck())) {
            dialNext();
        }
    }

    /** The new connection sends no message before the old one has sent its last. */
    private void takeOver() {
        Outbound next = successor;
        Outbound old = region.link();
        if (next.isClosing()) {
            successor = null;
            pause(REDIAL_MILLIS);
        } else if (old == null) {
            successor = null;
            region.setLink(next);
        } else if (next.hasTold()) {
            successor = null;
            next.onLoop(() -> next.outbound.holdFlows(true));
            region.setLink(next);
            old.retire();
            old.channel().closeFuture().addListener(_ -> next.onLoop(() -> next.outbound.holdFlows(false)));
        }
    }

    private void dialNext() {
        if (round.isEmpty()) {
            List<Outbound.Target> all = targets();
            Collections.shuffle(all);
            round.addAll(all);
        }
        Outbound.Target target = round.poll();
        if (target == null) {
            roundFailed();
            return;
        }
        dialling = true;
        List<LoopLane> loops = context.lanes().loops();
        LoopLane lane = loops.get(ThreadLocalRandom.current().nextInt(loops.size()));
        // Looking a name up may block.
        Thread.startVirtualThread(() -> Connector.connect(
                context.vertx(),
                lane,
                InetSocketAddress.createUnresolved(
                        target.address().host(), target.address().port()),
                CONNECT_TIMEOUT,
                channel -> {
                    Outbound connection = new Outbound(context, events, lane, channel, target);
                    var _ = connection
                            .start()
                            .thenAcceptAsync(problem -> ended(target, connection, problem), context.home());
                },
                cause -> context.home().execute(() -> ended(target, null, String.valueOf(cause.getMessage())))));
    }

    /** @param problem null when the connection is open */
    private void ended(Outbound.Target target, Outbound connection, String problem) {
        dialling = false;
        if (problem != null) {
            report(target, problem);
        } else if (stopped) {
            connection.close(ClosedReason.ROUTE_REMOVED);
        } else {
            successor = connection;
            failedRounds = 0;
            round.clear();
            reported.clear();
        }
        if (successor == null && round.isEmpty()) {
            roundFailed();
        }
        attend();
        events.changed();
    }

    /** Failures are no errors while the connection to a node in lame duck mode still works. */
    private void report(Outbound.Target target, String problem) {
        String address = target.address().hostPort();
        if (region.isClosing() && !problem.equals(reported.put(address, problem))) {
            LOG.error(
                    "Error connecting to gateway \"{}\" at {} (attempt {}): {}",
                    region.serverName(),
                    address,
                    failedRounds + 1,
                    problem);
        }
    }

    private void roundFailed() {
        if (++failedRounds % REPORT_EVERY == 0) {
            reported.clear();
        }
        int doublings = context.options().connectBackoff() ? Math.min(5, failedRounds - 1) : 0;
        pause(Math.min(LONGEST_PAUSE_MILLIS, PAUSE_MILLIS << doublings)
                + ThreadLocalRandom.current().nextLong(100));
    }

    private void pause(long millis) {
        if (pause == null && !stopped) {
            pause = context.home()
                    .schedule(
                            () -> {
                                pause = null;
                                events.changed();
                            },
                            millis,
                            TimeUnit.MILLISECONDS);
        }
    }

    /** Dials no more. */
    void stop() {
        stopped = true;
        region.setLink(null);
    }
}
