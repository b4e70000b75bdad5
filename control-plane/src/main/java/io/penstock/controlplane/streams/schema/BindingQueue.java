package io.penstock.controlplane.streams.schema;

import io.penstock.controlplane.platform.task.DueHandler;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Locator;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Background;
import io.penstock.controlplane.platform.web.Turns;
import io.penstock.controlplane.streams.schema.BindingRows.Progress;
import io.penstock.controlplane.streams.stream.StreamOpened;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/** Decides when {@link BindingSync} runs. A stream has at most one run in progress and one waiting. Thread-safe. */
@ApplicationScoped
public class BindingQueue implements DueHandler {
    private static final Logger LOG = Logger.getLogger(BindingQueue.class);
    private static final int MAX_RUNS_PER_ORGANIZATION = 4;
    private static final int MAX_RUNS = 32;
    private static final int MAX_QUEUED_PER_ORGANIZATION = 2_000;
    private static final Duration MAX_QUEUE_TIME = Duration.ofMinutes(10);
    private static final Duration MAX_CALLER_WAIT = Duration.ofSeconds(5);

    private final Tenancy tenancy;
    private final Locator locator;
    private final BindingRows rows;
    private final BindingSync sync;
    private final BoundNames names;
    private final Background background;

    private final Turns turns =
            new Turns(MAX_RUNS_PER_ORGANIZATION, MAX_RUNS, MAX_QUEUED_PER_ORGANIZATION, MAX_QUEUE_TIME);

    /** Standby streams may be in a region that is down. Their timeouts must not hold up the other streams. */
    private final Turns standbyTurns =
            new Turns(MAX_RUNS_PER_ORGANIZATION, MAX_RUNS, MAX_QUEUED_PER_ORGANIZATION, MAX_QUEUE_TIME);

    private final Map<String, CompletableFuture<Void>> waiting = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<Void>> newest = new ConcurrentHashMap<>();

    BindingQueue(
            Tenancy tenancy,
            Locator locator,
            BindingRows rows,
            BindingSync sync,
            BoundNames names,
            Background background) {
        this.names = names;
        this.tenancy = tenancy;
        this.locator = locator;
        this.rows = rows;
        this.sync = sync;
        this.background = background;
    }

    /** Waits until the bound streams have this version, because a serializer publishes with it at once. */
    void requireDelivered(String orgId, String account, SchemaVersions.Row version) {
        Supplier<List<Progress>> behind = () -> unsent(orgId, account, version.name()).stream()
                .filter(row -> !version.deleted() && row.appliedRevision() < version.revision())
                // A stream that failed to take its first bundle must not stop every serializer of the name.
                .filter(row -> row.appliedRevision() > 0 || row.reason() == null)
                .toList();
        List<Progress> before = behind.get();
        if (before.isEmpty()) {
            return;
        }
        await(start(orgId, account, before));
        for (Progress row : behind.get()) {
            if (!row.standby()) {
                throw ProblemException.of(
                                ErrorCode.UNAVAILABLE,
                                "The registry has %s, but stream %s does not yet. %s"
                                        .formatted(
                                                version.words(),
                                                row.stream(),
                                                Objects.requireNonNullElse(row.reason(), "Try again.")))
                        .header("Retry-After", "1");
            }
        }
    }

    /** Waits briefly for a name's changes to reach its streams, except those that have failed already. */
    void sendChanges(String orgId, String account, String name) {
        await(start(
                orgId,
                account,
                unsent(orgId, account, name).stream()
                        .filter(row -> row.reason() == null)
                        .toList()));
    }

    /** Waits briefly for those of the streams that differ from their rows. */
    void settle(String orgId, String account, List<SeenStream> streams) {
        await(startDiffering(orgId, account, streams, byStream(orgId, account)));
    }

    /** Waits briefly for one stream. */
    void settle(String orgId, String account, String stream) {
        await(List.of(request(orgId, account, stream, false)));
    }

    /** Starts the work that a sample shows. {@code complete} means that the account has no other streams. */
    public void compare(String orgId, String account, List<SeenStream> streams, boolean complete) {
        Map<String, Progress> known = byStream(orgId, account);
        if (!known.isEmpty()) {
            names.update(orgId, account);
        }
        startDiffering(orgId, account, streams, known);
        if (complete) {
            streams.forEach(stream -> known.remove(stream.name()));
            start(
                    orgId,
                    account,
                    known.values().stream()
                            .filter(row -> row.state() != BindingState.NO_STREAM)
                            .toList());
        }
    }

    void opened(@Observes StreamOpened event) {
        String account = event.account();
        try {
            tenancy.worker(() -> locator.organizationOfAccount(account))
                    .filter(orgId -> tenancy.runAs(orgId, _ -> rows.any(account)))
                    .map(orgId -> List.of(request(orgId, account, event.stream(), false)))
                    .filter(_ -> event.awaited())
                    .ifPresent(BindingQueue::await);
        } catch (ProblemException failed) {
            LOG.warnf(
                    "the bindings of %s/%s wait for the next sample: %s", account, event.stream(), failed.getMessage());
        }
    }

    @Override
    public String kind() {
        return BindingRows.TASK;
    }

    /** Does not wait for the broker, because the due tasks of all tenants run one after the other. */
    @Override
    public void run(DueTasks.Task task) {
        List<Progress> unsent = unsent(task.orgId(), task.accountId(), null);
        if (!unsent.isEmpty()) {
            tenancy.runAs(task.orgId(), scope -> {
                rows.retryLater(scope, task.accountId());
                return null;
            });
            start(task.orgId(), task.accountId(), unsent);
        }
    }

    private List<Progress> unsent(String orgId, String account, String name) {
        return tenancy.runAs(orgId, _ -> rows.progress(account, name)).stream()
                .filter(row -> row.state().isUnsent())
                .toList();
    }

    private Map<String, Progress> byStream(String orgId, String account) {
        Map<String, Progress> known = new HashMap<>();
        tenancy.runAs(orgId, _ -> rows.progress(account, null)).forEach(row -> known.put(row.stream(), row));
        return known;
    }

    private List<CompletableFuture<Void>> startDiffering(
            String orgId, String account, List<SeenStream> streams, Map<String, Progress> known) {
        return streams.stream()
                .filter(stream -> stream.differsFrom(known))
                .map(stream ->
                        request(orgId, account, stream.name(), stream.info().isMirror()))
                .toList();
    }

    /** Returns the runs that are worth waiting for. */
    private List<CompletableFuture<Void>> start(String orgId, String account, List<Progress> streams) {
        List<CompletableFuture<Void>> awaited = new ArrayList<>();
        for (Progress row : streams) {
            CompletableFuture<Void> run = request(orgId, account, row.stream(), row.standby());
            if (!row.standby()) {
                awaited.add(run);
            }
        }
        return awaited;
    }

    /** Returns a run that has not read anything yet, and so sees what the caller has committed. */
    private CompletableFuture<Void> request(String orgId, String account, String stream, boolean standby) {
        String key = BindingEntity.idOf(account, stream);
        CompletableFuture<Void> own = new CompletableFuture<>();
        CompletableFuture<Void> shared = waiting.putIfAbsent(key, own);
        if (shared != null) {
            return shared;
        }
        CompletableFuture<Void> earlier = newest.put(key, own);
        background.run("sending the schemas of " + key, () -> {
            try {
                if (earlier != null) {
                    earlier.join();
                }
                (standby ? standbyTurns : turns).take(orgId, () -> {
                    waiting.remove(key, own);
                    sync.reconcile(orgId, account, stream);
                    names.update(orgId, account);
                    return null;
                });
            } finally {
                waiting.remove(key, own);
                newest.remove(key, own);
                own.complete(null);
            }
        });
        return own;
    }

    private static void await(List<CompletableFuture<Void>> runs) {
        CompletableFuture.allOf(runs.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, MAX_CALLER_WAIT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
