package io.penstock.accountservice.sync;

import io.penstock.accountservice.account.Housekeeping;
import io.penstock.accountservice.config.ServiceConfig;
import io.penstock.accountservice.issue.IssueLimits;
import io.penstock.accountservice.operator.OperatorKeys;
import io.penstock.accountservice.store.Accounts;
import io.penstock.accountservice.store.OperatorEntity;
import io.penstock.claims.ClaimsDigest;
import io.penstock.support.observe.BackgroundJobs;
import io.penstock.support.sql.Transaction;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jboss.logging.Logger;

/**
 * Compares what the nodes hold with what was signed, after each connect and every so often, and repairs it: a node that
 * was empty, or one that was given an older token, gets the right one again.
 */
@ApplicationScoped
public class Reconciler {
    private static final Logger LOG = Logger.getLogger(Reconciler.class);
    private static final long HOUSEKEEPING_SECONDS = 2;
    private static final long COUNT_NODES_SECONDS = 10;
    private static final long TAKE_OVER_SECONDS = 10;
    private static final int PAGE = 1000;

    private final Accounts accounts;
    private final AccountSync sync;
    private final DeviceSync devices;
    private final SyncQueue queue;
    private final SystemConnections system;
    private final OperatorKeys operatorKeys;
    private final Housekeeping housekeeping;
    private final IssueLimits issueLimits;
    private final ServiceConfig config;
    private final BackgroundJobs jobs;
    private final AtomicLong repairs = new AtomicLong();
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(
            1, Thread.ofPlatform().daemon().name("reconciler").factory());
    /** A comparison can take long, and must not delay the retirement of keys. */
    private final ScheduledExecutorService comparisons = Executors.newScheduledThreadPool(
            1, Thread.ofPlatform().daemon().name("claims-comparison").factory());
    /** Filling an empty cluster with device records can take minutes. */
    private final ScheduledExecutorService devicePushes = Executors.newScheduledThreadPool(
            1, Thread.ofPlatform().daemon().name("device-pushes").factory());

    Reconciler(
            Accounts accounts,
            AccountSync sync,
            DeviceSync devices,
            SyncQueue queue,
            SystemConnections system,
            OperatorKeys operatorKeys,
            Housekeeping housekeeping,
            IssueLimits issueLimits,
            ServiceConfig config,
            BackgroundJobs jobs) {
        this.accounts = accounts;
        this.sync = sync;
        this.devices = devices;
        this.queue = queue;
        this.system = system;
        this.operatorKeys = operatorKeys;
        this.housekeeping = housekeeping;
        this.issueLimits = issueLimits;
        this.config = config;
        this.jobs = jobs;
    }

    /** Starts the rounds. */
    public void start() {
        long interval = config.sync().reconcileInterval().toMillis();
        var _ = comparisons.scheduleWithFixedDelay(
                () -> inEachRegion("comparing claims", this::compare), interval, interval, TimeUnit.MILLISECONDS);
        var _ = timer.scheduleWithFixedDelay(
                () -> inEachRegion("counting nodes", SystemConnection::refreshNodes),
                COUNT_NODES_SECONDS,
                COUNT_NODES_SECONDS,
                TimeUnit.SECONDS);
        var _ = timer.scheduleWithFixedDelay(
                () -> guarded("taking over pushes", this::takeOverPushes),
                TAKE_OVER_SECONDS,
                TAKE_OVER_SECONDS,
                TimeUnit.SECONDS);
        var _ = timer.scheduleWithFixedDelay(
                () -> guarded("removing full buckets", issueLimits::removeFull), 1, 1, TimeUnit.HOURS);
        var _ = timer.scheduleWithFixedDelay(
                () -> guarded("housekeeping", this::tidyUp),
                HOUSEKEEPING_SECONDS,
                HOUSEKEEPING_SECONDS,
                TimeUnit.SECONDS);
        var _ = devicePushes.scheduleWithFixedDelay(
                () -> guarded("pushing device records", devices::pushDue),
                HOUSEKEEPING_SECONDS,
                HOUSEKEEPING_SECONDS,
                TimeUnit.SECONDS);
        var _ = devicePushes.scheduleWithFixedDelay(
                () -> guarded("tidying device records", devices::tidyUp), 1, 1, TimeUnit.MINUTES);
    }

    /** Another replica may have stopped between a change and its push. */
    private void takeOverPushes() {
        for (String accountId : Transaction.call(accounts::syncingIds)) {
            var _ = queue.request(accountId);
        }
    }

    private void inEachRegion(String what, Consumer<SystemConnection> work) {
        system.connected().forEach(region -> guarded(what + " in " + region.region(), () -> work.accept(region)));
    }

    /** A whole round for one region now, on the caller's thread. What it is known to lack goes first. */
    public void compare(SystemConnection connection) {
        connection.refreshNodes();
        Set<String> lacking = new HashSet<>(Transaction.call(accounts::unsyncedIds));
        lacking.addAll(Transaction.call(() -> accounts.idsBehindIn(connection.region())));
        lacking.forEach(accountId -> {
            var _ = queue.request(accountId);
        });
        guarded("comparing the system account", () -> compareSystemAccount(connection));
        guarded("comparing the metering account", () -> compareMeteringAccount(connection));
        Optional<List<ClaimsDigest>> held = connection.digests();
        ClaimsDigest signed = signedDigest();
        if (held.isPresent() && held.get().stream().allMatch(signed::agreesWith)) {
            return;
        }
        held.ifPresent(nodes -> devices.repair(key -> !nodes.stream().allMatch(node -> node.agreesOn(key, signed))));
        forEachSigned(account -> {
            boolean agreed = held.isPresent()
                    && held.get().stream().allMatch(node -> node.agreesOn(account.publicKey(), signed));
            if (!agreed
                    && !lacking.contains(account.accountId())
                    && !sync.isOnAllNodes(account.accountId(), connection)) {
                repairs.incrementAndGet();
                var _ = queue.request(account.accountId());
            }
        });
    }

    private ClaimsDigest signedDigest() {
        ClaimsDigest digest = new ClaimsDigest();
        OperatorEntity operator = Transaction.call(operatorKeys::operator);
        digest.add(operator.systemAccountPublicKey, operator.systemAccountJwt);
        digest.add(operator.meteringAccountPublicKey, operator.meteringAccountJwt);
        forEachSigned(
                account -> digest.addHash(account.publicKey(), HexFormat.of().parseHex(account.jwtHash())));
        devices.addTo(digest);
        return digest;
    }

    private void forEachSigned(Consumer<Accounts.SignedHash> action) {
        List<Accounts.SignedHash> page = List.of();
        do {
            String after = page.isEmpty() ? "" : page.getLast().accountId();
            page = Transaction.call(() -> accounts.signedAfter(after, PAGE));
            page.forEach(action);
        } while (page.size() == PAGE);
    }

    /** A node that started from the files of an earlier version has a system account that lacks rights of this service. */
    private void compareSystemAccount(SystemConnection connection) {
        OperatorEntity operator = Transaction.call(operatorKeys::operator);
        List<String> held = connection.lookup(operator.systemAccountPublicKey);
        if (held.isEmpty() || !held.stream().allMatch(operator.systemAccountJwt::equals)) {
            var _ = connection.push(operator.systemAccountJwt);
            connection.renewAuditSubscription();
        }
    }

    private void compareMeteringAccount(SystemConnection connection) {
        OperatorEntity operator = Transaction.call(operatorKeys::operator);
        List<String> held = connection.lookup(operator.meteringAccountPublicKey);
        if (held.size() < Math.max(1, connection.nodes())
                || !held.stream().allMatch(operator.meteringAccountJwt::equals)) {
            NodeClaims.Outcome outcome = connection.push(operator.meteringAccountJwt);
            if (!outcome.complete()) {
                LOG.warnf("the metering account did not reach every node: %s", outcome.errors());
            }
        }
    }

    /** How many times a node held something else than what was signed last. */
    public long repairs() {
        return repairs.get();
    }

    private void tidyUp() {
        for (String accountId : housekeeping.run()) {
            var _ = queue.request(accountId);
        }
    }

    private void guarded(String what, Runnable work) {
        try {
            jobs.watched(what, work).run();
        } catch (RuntimeException e) {
            // The next round tries again; an exception let through would end the rounds for good.
            LOG.warnf("%s failed: %s", what, e.getMessage());
        }
    }

    @PreDestroy
    void stop() {
        timer.shutdownNow();
        comparisons.shutdownNow();
        devicePushes.shutdownNow();
    }
}
