package io.penstock.controlplane.clients.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.command.Change.Attempt;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.audit.BrokerAudit;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.RequestInfo;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jboss.resteasy.reactive.RestResponse;

/** Creates and runs every REST {@link Change}, with its permission, dry run, idempotency and audit event. */
@ApplicationScoped
public class Commands {
    private final RequestInfo request;
    private final Caller caller;
    private final DryRuns dryRuns;
    private final Idempotency idempotency;
    private final Audit audit;
    private final BrokerAudit brokerAudit;

    Commands(
            RequestInfo request,
            Caller caller,
            DryRuns dryRuns,
            Idempotency idempotency,
            Audit audit,
            BrokerAudit brokerAudit) {
        this.request = request;
        this.caller = caller;
        this.dryRuns = dryRuns;
        this.idempotency = idempotency;
        this.audit = audit;
        this.brokerAudit = brokerAudit;
    }

    /**
     * A change in the database, in the organisation that owns the object {@code id}. Its transaction checks the
     * operation's permission again, and stores the audit event and the answer. Its plan is {@link #rolledBack}.
     */
    public <T> Change<T> inTransaction(String id, Function<Scope, Outcome<T>> work) {
        return new Change<T>(this, attempt -> transaction(id, work, attempt)).plan(() -> rolledBack(id, work));
    }

    /** As {@link #inTransaction}, for an id that must be an organisation's. */
    public <T> Change<T> inOrganization(String org, Function<Scope, Outcome<T>> work) {
        return inTransaction(Tenancy.organization(org), work);
    }

    /** Runs one transaction of a larger change now, with its audit events. It stores no answer. */
    public <T> T commit(String id, Function<Scope, Outcome<T>> work) {
        return transaction(id, work, new Attempt<>(Optional.empty(), _ -> {}, true))
                .after();
    }

    private <T> Outcome<T> transaction(String id, Function<Scope, Outcome<T>> work, Attempt<T> attempt) {
        if (request.dryRun()) {
            throw new IllegalStateException("a dry run must not commit");
        }
        return caller.onResource(id, scope -> {
            // What an earlier step did must be recorded, even if the caller has lost the permission since.
            Outcome<T> outcome = work.apply(attempt.begun() ? scope : request.authorize(scope));
            outcome.events().forEach(event -> audit.success(scope, event.action(), event.resource(), event.details()));
            attempt.beforeCommit().accept(outcome.after());
            return outcome;
        });
    }

    /** A change in the broker or another service, or one of several transactions. */
    public <T> Change<T> of(Supplier<T> work) {
        return resumable(_ -> work.get());
    }

    /** As {@link #of}, for work without a result. */
    public Change<Void> action(Runnable work) {
        return of(() -> {
            work.run();
            return null;
        });
    }

    /** As {@link #of}. The work learns when an earlier call with the same key began, if that left no answer. */
    public <T> Change<T> resumable(Function<Optional<Instant>, T> work) {
        return new Change<>(this, attempt -> Outcome.of(work.apply(attempt.earlier())));
    }

    /** A change whose first steps return its last one, usually a transaction. A dry run skips them all. */
    public <T> Change<T> staged(Supplier<Change<T>> steps) {
        return new Change<>(this, attempt -> steps.get().work.apply(attempt.afterFirstStep()));
    }

    /** Runs the work with all its checks and constraints, rolls it back and tells what it did. */
    public DryRun rolledBack(String id, Function<Scope, ? extends Outcome<?>> work) {
        return dryRuns.of(id, scope -> work.apply(request.authorize(scope)));
    }

    /** The fields that differ between before and after. */
    public JsonNode changes(Outcome<?> outcome) {
        return dryRuns.view(outcome).changes();
    }

    <T> T audited(String account, String action, String resource, Map<String, ?> details, Supplier<T> work) {
        return brokerAudit.around(account, action, resource, details, work);
    }

    <T, R> RestResponse<R> run(Change<T> change, Function<T, Answer<R>> answer) {
        if (request.dryRun()) {
            return plan(change);
        }
        Function<Optional<Instant>, Answer<R>> work = earlier -> {
            AtomicReference<Answer<R>> settled = new AtomicReference<>();
            Consumer<T> beforeCommit = change.key == Change.Key.IGNORED
                    ? _ -> {}
                    : result -> settled.set(idempotency.settle(answer.apply(result)));
            Outcome<T> outcome = change.work.apply(new Attempt<>(earlier, beforeCommit, false));
            return settled.get() != null ? settled.get() : answer.apply(outcome.after());
        };
        return switch (change.key) {
            case IGNORED -> Idempotency.response(work.apply(Optional.empty())).build();
            case OPTIONAL -> idempotency.once(change.body, work);
            case REQUIRED -> idempotency.onceRequired(change.body, work);
        };
    }

    @SuppressWarnings("unchecked") // The plan stands in for the declared result, and is written by its own class.
    private <R> RestResponse<R> plan(Change<?> change) {
        Object plan = Objects.requireNonNull(change.plan, "the operation declares a dry run, but has no plan")
                .get();
        return (RestResponse<R>) RestResponse.ok(plan instanceof Outcome<?> outcome ? dryRuns.view(outcome) : plan);
    }
}
