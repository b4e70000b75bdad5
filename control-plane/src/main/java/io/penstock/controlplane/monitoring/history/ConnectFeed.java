package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.platform.web.Ids;
import io.quarkus.scheduler.Scheduled;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import org.jboss.logging.Logger;

/** Wakes the idle accounts that had traffic or a new client. One call to account-service covers all accounts. */
@ApplicationScoped
class ConnectFeed {
    private static final Logger LOG = Logger.getLogger(ConnectFeed.class);

    /** Covers the second for which account-service collects events, and a difference of the clocks. */
    private static final Duration OVERLAP = Duration.ofSeconds(5);

    /** After so long without a complete list of traffic, idle accounts are sampled again. */
    private static final Duration MAX_UNCOVERED = Duration.ofMinutes(2);

    private final AccountService accountService;
    private final SampleQueue queue;
    private final Ids ids;
    private final Clock clock;
    private final Duration interval;
    private volatile Instant since;
    private volatile boolean coversTraffic;

    /** When traffic was last covered; null before that, and once the idle accounts were woken. */
    private volatile Instant coveredAt;

    ConnectFeed(AccountService accountService, SampleQueue queue, Ids ids, HistoryConfig config, Clock clock) {
        this.accountService = accountService;
        this.queue = queue;
        this.ids = ids;
        this.clock = clock;
        this.interval = config.interval();
        this.since = clock.instant().minus(config.idleInterval());
    }

    @Scheduled(every = "${penstock.history.wake-every:5s}", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    @RunOnVirtualThread
    void round() {
        Instant asked = clock.instant();
        try {
            AccountService.ConnectedAccounts active = accountService.connectedAccounts(
                    new AccountService.Reason("system:history", "connected_accounts.read", ids.next("req")), since);
            if (!active.accountIds().isEmpty()) {
                queue.connected(active.accountIds(), since, asked.plus(interval));
            }
            since = asked.minus(OVERLAP);
            coversTraffic = active.coversTraffic();
        } catch (RuntimeException failed) {
            coversTraffic = false;
            LOG.debugf("cannot ask who connected, will retry: %s", failed.toString());
        }
        if (coversTraffic) {
            coveredAt = asked;
        } else if (coveredAt != null && asked.isAfter(coveredAt.plus(MAX_UNCOVERED))) {
            queue.wakeAll(asked.plus(interval));
            coveredAt = null;
        }
    }

    /** Whether the traffic of a client that is already connected wakes its account. */
    boolean coversTraffic() {
        return coversTraffic;
    }
}
