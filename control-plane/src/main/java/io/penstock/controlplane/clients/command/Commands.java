package io.penstock.controlplane.clients.command;

import io.penstock.controlplane.platform.web.Answer;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.Optional;
import java.util.Objects;
import java.util.Map;
import java.time.Instant;
import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.platform.audit.BrokerAudit;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Idempotency;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Shown;
import io.penstock.support.web.Etags;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jboss.resteasy.reactive.RestResponse;

/** Creates and runs every REST {@link Change}, with its permission, dry run, idempotency and audit event. */
@ApplicationScoped
public class Commands {
    private final RequestInfo request;
    private final Tenancy tenancy;
    private final DryRuns dryRuns;
    private final Idempotency idempotency;
    private final Audit audit;
    private final BrokerAudit brokerAudit;

    Commands(
            RequestInfo request,
            Tenancy tenancy,
            DryRuns dryRuns,
            Idempotency idempotency,
            Audit audit,
            BrokerAudit brokerAudit) {
        this.request = request;
        this.tenancy = tenancy;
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
        return new Change<T>(this, (_, beforeCommit) -> transaction(id, work, beforeCommit))
                .plan(() -> rolledBack(id, work));
    }

    /** Runs one transaction of a larger change now, with its permission and audit events. It stores no answer. */
    public <T> T commit(String id, Function<Scope, Outcome<T>> work) {
        return transaction(id, work, _ -> {}).after();
    }

    private <T> Outcome<T> transaction(String id, Function<Scope, Outcome<T>> work, Consumer<T> beforeCommit) {
        if (request.dryRun()) {
            throw new IllegalStateException("a dry run must not commit");
        }
        return tenancy.onResource(request.principal(), id, scope -> {
            Outcome<T> outcome = work.apply(request.authorize(scope));
            outcome.events().forEach(event -> audit.success(scope, event.action(), event.resource(), event.details()));
            beforeCommit.accept(outcome.after());
            return outcome;
        });
    }

    /** As {@link #inTransaction}, for an id that must be an organisation's. */
    public <T> Change<T> inOrganization(String org, Function<Scope, Outcome<T>> work) {
        return staged(() -> inTransaction(Tenancy.organization(org), work))
                .plan(() -> rolledBack(Tenancy.organization(org), work));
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
        return new Change<>(this, (earlier, _) -> Outcome.of(work.apply(earlier)));
    }

    /** A change whose first steps return its last one, usually a transaction. A dry run skips them all. */
    public <T> Change<T> staged(Supplier<Change<T>> steps) {
        return new Change<>(this, (earlier, beforeCommit) -> steps.get().work.apply(earlier, beforeCommit));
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
            Outcome<T> outcome = change.work.apply(earlier, result -> {
                if (change.key != Change.Key.IGNORED) {
                    settled.set(idempotency.settle(answer.apply(result)));
                }
            });
            return settled.get() != null ? settled.get() : answer.apply(outcome.after());
        };
        return switch (change.key) {
            case IGNORED -> Idempotency.respond(work.apply(Optional.empty()));
            case OPTIONAL -> idempotency.onceResuming(change.body, work);
            case REQUIRED -> idempotency.onceRequired(change.body, () -> work.apply(Optional.empty()));
        };
    }

    @SuppressWarnings("unchecked") // The plan stands in for the declared result, and is written by its own class.
    private <R> RestResponse<R> plan(Change<?> change) {
        Object plan = Objects.requireNonNull(change.plan, "the operation declares a dry run, but has no plan")
                .get();
        return (RestResponse<R>) RestResponse.ok(plan instanceof Outcome<?> outcome ? dryRuns.view(outcome) : plan);
    }

    // OLD
    /**
     * Makes an object that belongs to the object `parent`; at most once for a key.
     *
     * @param path what stands before its id in its address
     */
    public <T extends Shown> RestResponse<T> create(
            String parent, boolean dryRun, byte[] body, String path, Function<Scope, Outcome<T>> work) {
        if (dryRun) {
            return planned(parent, work);
        }
        return idempotency.once(
                body,
                () -> tenancy.onResource(
                        request.principal(),
                        parent,
                        scope -> idempotency.settle(Answer.created(
                                path, work.apply(scope).after()))));
    }

    /** Changes the object `id` and shows it. */
    public <T extends Shown> RestResponse<T> update(String id, boolean dryRun, Function<Scope, Outcome<T>> work) {
        return dryRun
                ? planned(id, work)
                : Etags.ok(tenancy.onResource(request.principal(), id, work).after());
    }

    /** Removes the object `id`; then `afterwards` runs. */
    public RestResponse<Object> delete(
            String id, boolean dryRun, Function<Scope, ? extends Outcome<?>> work, Runnable afterwards) {
        if (dryRun) {
            return planned(id, work);
        }
        tenancy.onResource(request.principal(), id, work);
        afterwards.run();
        return RestResponse.noContent();
    }

    /** As {@link #delete}, and that is all. */
    public RestResponse<Object> delete(String id, boolean dryRun, Function<Scope, ? extends Outcome<?>> work) {
        return delete(id, dryRun, work, () -> {});
    }

    private <T> RestResponse<T> planned(String id, Function<Scope, ? extends Outcome<?>> work) {
        return DryRuns.answer(dryRuns.of(id, work));
    }
}
