package io.penstock.accountservice.replica;

import io.penstock.accountservice.custody.Custody;
import io.penstock.accountservice.custody.VaultAwayException;
import io.penstock.accountservice.custody.VaultException;
import io.penstock.accountservice.operator.OperatorBootstrap;
import io.penstock.accountservice.operator.OperatorKeys;
import io.penstock.accountservice.store.Locks;
import io.penstock.support.observe.BackgroundJobs;
import io.penstock.support.sql.Transaction;
import io.quarkus.runtime.ShutdownEvent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;
import org.jboss.logging.Logger;

/** Opens the keys at start and checks them from then on. Without them the process is not ready, and keeps trying. */
@Singleton
@Readiness
public class KeyWatch implements HealthCheck {
    private static final Logger LOG = Logger.getLogger(KeyWatch.class);
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(2);
    private static final Duration IMPORT_LIMIT = Duration.ofMinutes(10);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("key-watch").factory());
    private volatile String problem = "the service is starting";
    // Guarded by this.
    private boolean opened;
    private boolean stopped;
    private boolean missedLastCheck;
    private final Custody custody;
    private final OperatorBootstrap bootstrap;
    private final OperatorKeys operatorKeys;
    private final Replicas replicas;
    private final Locks locks;
    private final Clock clock;
    private final BackgroundJobs jobs;

    KeyWatch(
            Custody custody,
            OperatorBootstrap bootstrap,
            OperatorKeys operatorKeys,
            Replicas replicas,
            Locks locks,
            Clock clock,
            BackgroundJobs jobs) {
        this.custody = custody;
        this.bootstrap = bootstrap;
        this.operatorKeys = operatorKeys;
        this.replicas = replicas;
        this.locks = locks;
        this.clock = clock;
        this.jobs = jobs;
    }

    /**
     * Makes the first attempt on the caller's thread. A failure that is not about the keys is thrown.
     *
     * @param onOpened runs once the keys are at hand and before the process is ready; again if it fails
     */
    public synchronized void start(Runnable onOpened) {
        attempt(onOpened);
        plan(onOpened);
    }

    /** Why the process cannot serve; empty when it can. */
    Optional<String> problem() {
        return Optional.ofNullable(problem);
    }

    private synchronized void round(Runnable onOpened) {
        if (stopped) {
            return;
        }
        try {
            attempt(onOpened);
        } catch (RuntimeException e) {
            // The database has a readiness check of its own.
            LOG.warnf("the keys could not be checked: %s", e.getMessage());
        }
        plan(onOpened);
    }

    private void plan(Runnable onOpened) {
        Duration pause = problem == null && !missedLastCheck ? INTERVAL : RETRY_PAUSE;
        var _ = timer.schedule(
                jobs.watched("checking keys", () -> round(onOpened)), pause.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void attempt(Runnable onOpened) {
        try {
            if (opened) {
                check();
            } else {
                open();
                onOpened.run();
                opened = true;
            }
            if (problem != null) {
                LOG.infof(
                        "the keys are open; wrapping keys: %s",
                        custody.dataKeys().wrappingKeyIds());
            }
            problem = null;
            missedLastCheck = false;
        } catch (VaultException e) {
            // One slow answer of Vault must not take all replicas out of service.
            if (e instanceof VaultAwayException && problem == null && !missedLastCheck) {
                missedLastCheck = true;
                LOG.warnf("the keys could not be checked: %s", e.getMessage());
                return;
            }
            if (!e.getMessage().equals(problem)) {
                LOG.errorf("not ready: %s", e.getMessage());
            }
            problem = e.getMessage();
        }
    }

    private void open() {
        // The import of a large key folder takes longer than the default allows.
        Transaction.run(IMPORT_LIMIT, () -> {
            locks.exclusive(Locks.START, IMPORT_LIMIT);
            replicas.requireSameStore();
            bootstrap.ensure();
            replicas.report();
        });
        bootstrap.writeFiles();
    }

    private void check() {
        custody.refresh(clock.instant());
        Transaction.run(() -> {
            replicas.requireSameStore();
            replicas.report();
        });
        Transaction.run(operatorKeys::checkActiveKey);
        try {
            bootstrap.writeFiles();
        } catch (UncheckedIOException e) {
            LOG.warnf("%s: %s", e.getMessage(), e.getCause());
        }
    }

    @Override
    public HealthCheckResponse call() {
        String cause = problem;
        HealthCheckResponseBuilder answer = HealthCheckResponse.named("keys").status(cause == null);
        return (cause == null ? answer : answer.withData("problem", cause)).build();
    }

    synchronized void stop(@Observes ShutdownEvent event) {
        stopped = true;
        timer.shutdownNow();
        try {
            Transaction.run(replicas::leave);
        } catch (RuntimeException e) {
            LOG.debugf("this process stays in the list of replicas until it counts as gone: %s", e.getMessage());
        }
    }
}
