package io.penstock.controlplane.recovery.snapshot;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.StreamBackups;
import io.penstock.controlplane.delivery.connector.ConnectorRows;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.task.DueHandler;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.recovery.snapshot.SnapshotEntity.State;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamOpened;
import io.penstock.support.problem.ProblemException;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jboss.logging.Logger;

/**
 * Takes, restores and deletes snapshots in the background. A snapshot's task stays due until its work is done, and a
 * lease on the row lets one control plane work on it. If that one dies, another starts the work again.
 */
@ApplicationScoped
class SnapshotJobs implements DueHandler {
    static final String KIND = "snapshot.work";

    private static final Logger LOG = Logger.getLogger(SnapshotJobs.class);
    private static final int MAX_PER_PROCESS = 4;
    private static final int MAX_ATTEMPTS = 3;
    private static final Duration LEASE = Duration.ofSeconds(30);

    /** How often a lease is renewed, with the progress, and how often waiting work asks for its turn. */
    private static final Duration TICK = Duration.ofSeconds(2);

    /** Multiplied by the attempts so far, up to {@link #MAX_PAUSES} times. */
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(10);

    private static final int MAX_PAUSES = 60;

    private static final Duration MAX_TURN_PAUSE = Duration.ofMinutes(5);

    private final Tenancy tenancy;
    private final SnapshotRows rows;
    private final SnapshotStorage storage;
    private final ConnectorRows connectors;
    private final ScheduledRuns runs;
    private final DueTasks tasks;
    private final Audit audit;
    private final Event<StreamOpened> opened;
    private final Clock clock;
    private final Semaphore slots = new Semaphore(MAX_PER_PROCESS);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /** What an attempt changes in the row, in the transaction that ends it. */
    private interface Ending extends BiConsumer<Scope, SnapshotEntity> {}

    SnapshotJobs(
            Tenancy tenancy,
            SnapshotRows rows,
            SnapshotStorage storage,
            ConnectorRows connectors,
            ScheduledRuns runs,
            DueTasks tasks,
            Audit audit,
            Clock clock,
            Event<StreamOpened> opened) {
        this.tenancy = tenancy;
        this.rows = rows;
        this.storage = storage;
        this.connectors = connectors;
        this.runs = runs;
        this.tasks = tasks;
        this.audit = audit;
        this.clock = clock;
        this.opened = opened;
    }

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public boolean removesData() {
        return true;
    }

    /** Returns at once, because the due tasks of all tenants run one after the other. */
    @Override
    public void run(DueTasks.Task task) {
        boolean slot = slots.tryAcquire();
        boolean started = false;
        try {
            Optional<SnapshotEntity> job = tenancy.runAs(task.orgId(), scope -> claim(scope, task.ref(), slot));
            if (job.isPresent()) {
                threads.execute(() -> supervise(job.get()));
                started = true;
            }
        } finally {
            if (slot && !started) {
                slots.release();
            }
        }
    }

    /** An organisation has one lease at a time, so it cannot take all slots. */
    private Optional<SnapshotEntity> claim(Scope scope, String id, boolean slot) {
        rows.lockOrganization(scope);
        SnapshotEntity row = rows.lock(scope, id).orElse(null);
        if (row == null || row.state == State.READY || row.state == State.FAILED) {
            return Optional.empty();
        }
        Instant now = clock.instant();
        tasks.add(scope, KIND, id, row.accountId, now.plus(turnPause(row, now)));
        if (!slot || rows.anyLeased(scope, now)) {
            return Optional.empty();
        }
        row.attempts++;
        row.leaseHolder = UUID.randomUUID().toString();
        row.leaseUntil = now.plus(LEASE);
        return Optional.of(row);
    }

    /** Many schedules can fall due at once. Their snapshots ask less often as they wait, which leaves room for other due tasks. */
    private static Duration turnPause(SnapshotEntity row, Instant now) {
        if (!row.scheduled || row.state != State.CREATING) {
            return TICK;
        }
        long waited = Duration.between(row.createdAt, now).toSeconds();
        return Duration.ofSeconds(Math.clamp(waited / 10, TICK.toSeconds(), MAX_TURN_PAUSE.toSeconds()));
    }

    /** Renews the lease while the work runs on another thread, and stops the work once it is no longer wanted. */
    private void supervise(SnapshotEntity job) {
        AtomicLong progress = new AtomicLong();
        FutureTask<Ending> work = new FutureTask<>(() -> attempt(job, progress));
        try {
            Thread worker = Thread.ofVirtual().name("snapshot-" + job.id).start(work);
            try {
                while (!worker.join(TICK)) {
                    if (!whileHeld(job, (_, row) -> renew(row, progress.get()))) {
                        worker.interrupt();
                    }
                }
            } finally {
                worker.interrupt();
            }
            end(job, work.get());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | RuntimeException e) {
            LOG.warnf(e, "work on snapshot %s failed, and starts again when its lease ends", job.id);
        } finally {
            slots.release();
        }
    }

    private void renew(SnapshotEntity row, long bytes) {
        row.leaseUntil = clock.instant().plus(LEASE);
        if (row.state == State.CREATING) {
            row.storedBytes = bytes;
        } else if (row.state == State.RESTORING) {
            row.restoredBytes = bytes;
        }
    }

    /** Changes the row if this attempt still has the lease and its work is still wanted. */
    private boolean whileHeld(SnapshotEntity job, Ending change) {
        return tenancy.runAs(job.orgId, scope -> {
            Optional<SnapshotEntity> held = held(scope, job).filter(row -> row.state == job.state);
            held.ifPresent(row -> change.accept(scope, row));
            return held.isPresent();
        });
    }

    private Optional<SnapshotEntity> held(Scope scope, SnapshotEntity job) {
        return rows.lock(scope, job.id).filter(row -> job.leaseHolder.equals(row.leaseHolder));
    }

    private void end(SnapshotEntity job, Ending ending) {
        tenancy.runAs(job.orgId, scope -> {
            rows.lockOrganization(scope);
            held(scope, job).ifPresent(row -> {
                row.leaseHolder = null;
                row.leaseUntil = null;
                if (row.state == job.state) {
                    ending.accept(scope, row);
                }
            });
            return null;
        });
    }

    private Ending attempt(SnapshotEntity job, AtomicLong progress) {
        try {
            if (job.state == State.DELETING) {
                storage.delete(job.place());
                return (_, row) -> rows.remove(row);
            }
            if (job.attempts > MAX_ATTEMPTS) {
                return failed(job, "It was interrupted " + MAX_ATTEMPTS + " times.");
            }
            return job.state == State.CREATING ? take(job, progress) : restore(job, progress);
        } catch (ProblemException refused) {
            boolean mayPass = refused.code().status() >= 500 && job.attempts < MAX_ATTEMPTS;
            if (job.state == State.DELETING || mayPass) {
                LOG.infof("work on snapshot %s is tried again: %s", job.id, refused.getMessage());
                Instant again = clock.instant().plus(RETRY_PAUSE.multipliedBy(Math.min(job.attempts, MAX_PAUSES)));
                return (scope, row) -> tasks.add(scope, KIND, row.id, row.accountId, again);
            }
            return failed(job, refused.getMessage());
        }
    }

    private Ending take(SnapshotEntity job, AtomicLong progress) {
        Optional<StreamAccess.Found> scheduled = job.scheduled ? Optional.of(runs.living(job)) : Optional.empty();
        if (scheduled.isPresent()) {
            if (runs.makeRoom(job, scheduled.get().info())) {
                // The deletions need the organisation's lease, so this run comes back after them.
                return (scope, row) -> {
                    row.attempts--;
                    tasks.add(
                            scope, KIND, row.id, row.accountId, clock.instant().plus(RETRY_PAUSE));
                };
            }
            job.region = runs.checkedRegion(job, scheduled.get());
            if (!whileHeld(job, (_, row) -> row.region = job.region)) {
                return (_, _) -> {};
            }
        }
        Instant began = clock.instant();
        SnapshotStorage.Taken taken =
                storage.take(job.place(), SnapshotEntity.parse(job.config), job.withConsumers, progress::set);
        return (scope, row) -> {
            row.state = State.READY;
            row.takenAt = began;
            row.config = taken.config().toString();
            row.messages = taken.messages();
            row.consumers = taken.consumers();
            row.connectorIds = String.join(" ", taken.privateConsumers().connectors());
            row.copyConsumers = taken.privateConsumers().copies();
            row.streamBytes = taken.streamBytes();
            row.storedBytes = taken.storedBytes();
            row.dataKey = taken.secrets().key();
            row.digest = taken.secrets().digest();
            scheduled.ifPresent(stream -> runs.deleteSurplus(scope, row, stream.info()));
        };
    }

    private Ending restore(SnapshotEntity job, AtomicLong progress) {
        ObjectNode config = SnapshotEntity.parse(job.restoreConfig);
        String name = config.path("name").asText();
        StreamBackups.Readers readers = job.readers(
                name,
                config.path("subjects"),
                tenancy.runAs(job.orgId, scope -> connectors.idsOf(scope, job.accountId, name)));
        storage.restore(job.place(), config, readers, job.secrets(), progress::set);
        opened.fire(new StreamOpened(job.accountId, name, true));
        return (_, row) -> {
            row.state = State.READY;
            row.restoredBytes = row.storedBytes;
        };
    }

    private Ending failed(SnapshotEntity job, String reason) {
        boolean creating = job.state == State.CREATING;
        // The stream may belong to a later attempt if this one has lost its lease.
        if (creating && whileHeld(job, (_, row) -> renew(row, 0))) {
            try {
                storage.delete(job.place());
            } catch (ProblemException left) {
                LOG.warnf("the data of failed snapshot %s stays until it is deleted: %s", job.id, left.getMessage());
            }
        }
        return (scope, row) -> {
            row.state = creating ? State.FAILED : State.READY;
            row.storedBytes = creating ? 0 : row.storedBytes;
            row.error = reason;
            audit.failure(
                    scope,
                    creating ? "snapshot.created" : "snapshot.restored",
                    row.path(),
                    Map.of("stream", row.stream, "reason", reason));
        };
    }

    @PreDestroy
    void stop() {
        threads.shutdownNow();
    }
}
