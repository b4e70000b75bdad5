package io.penstock.controlplane.clients.command;

import io.penstock.controlplane.clients.accountservice.AccountService.Reason;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.RequestInfo;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.function.Function;

/** Acts as the principal of the current request, in the database and towards other services. */
@ApplicationScoped
public class Caller {
    private final Tenancy tenancy;
    private final RequestInfo request;

    Caller(Tenancy tenancy, RequestInfo request) {
        this.tenancy = tenancy;
        this.request = request;
    }

    public <T> T onResource(String id, Function<Scope, T> work) {
        return tenancy.onResource(request.principal(), id, work);
    }

    public <T> T onOrganization(String org, Function<Scope, T> work) {
        return tenancy.onOrganization(request.principal(), org, work);
    }

    /** Names the caller, the action and the request in a call to another service. */
    public Reason reason(String action) {
        return new Reason(request.principal().userId(), action, request.requestId());
    }
}
