package io.penstock.controlplane.clients.region;

import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.quarkus.scheduler.Scheduled;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jboss.logging.Logger;

/**
 * Which regions answer, and whose claims they still lack, as account-service said last. Each control plane keeps its own
 * copy, so reading does no I/O. Thread-safe.
 */
@ApplicationScoped
public class RegionHealth {
    private static final Logger LOG = Logger.getLogger(RegionHealth.class);
    private static final Duration MAX_AGE = Duration.ofSeconds(2);

    /** In the order of preference. */
    public enum State {
        UP,
        /** account-service does not answer. */
        UNKNOWN,
        DOWN
    }

    private record Seen(State state, Set<String> accountsBehind) {}

    private static final Seen NOTHING = new Seen(State.UNKNOWN, Set.of());

    private final Regions regions;
    private final AccountService accountService;
    private final Ids ids;
    private final Clock clock;
    private volatile Map<String, Seen> seen = Map.of();
    private volatile Instant askedAt = Instant.MIN;

    RegionHealth(Regions regions, AccountService accountService, Ids ids, Clock clock) {
        this.regions = regions;
        this.accountService = accountService;
        this.ids = ids;
        this.clock = clock;
    }

    public State of(Region region) {
        return seen.getOrDefault(region.name(), NOTHING).state();
    }

    /** Those of these regions that have not confirmed the account's latest claims. */
    public List<Region> lacking(String accountId, List<Region> among) {
        return among.stream()
                .filter(region -> seen.getOrDefault(region.name(), NOTHING)
                        .accountsBehind()
                        .contains(accountId))
                .toList();
    }

    /** These regions in their order, but those that answer first. */
    public List<Region> healthyFirst(List<Region> among) {
        Map<String, Seen> now = seen;
        return among.stream()
                .sorted(Comparator.comparing(
                        region -> now.getOrDefault(region.name(), NOTHING).state()))
                .toList();
    }

    /** 503 for a region that is known to be down. */
    public void requireUp(Region region, String remedy) {
        if (regions.several() && of(region) == State.DOWN) {
            throw away(List.of(region.name()), remedy);
        }
    }

    public static ProblemException away(List<String> names, String remedy) {
        return ProblemException.of(
                        ErrorCode.UNAVAILABLE,
                        "Region " + String.join(" and region ", names) + " cannot be reached. " + remedy)
                .param("missing_regions", names);
    }

    /** With one region only {@code GET /v1/regions} needs the state, and asks for it itself. */
    @Scheduled(every = "${penstock.region-health.every:2s}", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    @RunOnVirtualThread
    void round() {
        if (regions.several()) {
            refresh();
        }
    }

    public void refreshIfAnyIsDown() {
        if (regions.several() && regions.all().stream().anyMatch(region -> of(region) != State.UP)) {
            refresh();
        }
    }

    public void refreshIfOld() {
        if (!regions.several() && askedAt.isBefore(clock.instant().minus(MAX_AGE))) {
            refresh();
        }
    }

    public void refresh() {
        askedAt = clock.instant();
        Map<String, Seen> next = new HashMap<>();
        try {
            for (AccountService.RegionStatus status : accountService.regions(
                    new AccountService.Reason("system:regions", "regions.read", ids.next("req")))) {
                next.put(
                        status.name(),
                        new Seen(status.connected() ? State.UP : State.DOWN, Set.copyOf(status.accountsBehind())));
            }
        } catch (RuntimeException away) {
            LOG.debugf("the state of the regions is unknown: %s", away.toString());
            seen.forEach((name, last) -> next.put(name, new Seen(State.UNKNOWN, last.accountsBehind())));
        }
        seen = Map.copyOf(next);
    }
}
