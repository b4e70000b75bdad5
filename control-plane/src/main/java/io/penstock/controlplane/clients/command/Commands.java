package io.penstock.controlplane.clients.command;

import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Idempotency;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Shown;
import io.penstock.support.web.Etags;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.function.Function;
import org.jboss.resteasy.reactive.RestResponse;

/** Calls that change one object in the database: each is the change, or with `dryRun` what it would do. */
@ApplicationScoped
public class Commands {
    private final RequestInfo request;
    private final Tenancy tenancy;
    private final DryRuns dryRuns;
    private final Idempotency idempotency;

    Commands(RequestInfo request, Tenancy tenancy, DryRuns dryRuns, Idempotency idempotency) {
        this.request = request;
        this.tenancy = tenancy;
        this.dryRuns = dryRuns;
        this.idempotency = idempotency;
    }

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
                        scope -> idempotency.settle(Idempotency.Answer.created(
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
