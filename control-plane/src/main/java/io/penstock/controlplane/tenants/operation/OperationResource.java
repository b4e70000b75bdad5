package io.penstock.controlplane.tenants.operation;

import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;

/** Operations. */
@Path("/v1")
@Tag("operations")
@Produces("application/json")
@RunOnVirtualThread
public class OperationResource {
    private final Caller caller;
    private final AccountRepository accounts;
    private final OperationRepository repository;
    private final Operations operations;
    private final Paging paging;

    OperationResource(
            Caller caller,
            AccountRepository accounts,
            OperationRepository repository,
            Operations operations,
            Paging paging) {
        this.caller = caller;
        this.accounts = accounts;
        this.repository = repository;
        this.operations = operations;
        this.paging = paging;
    }

    @GET
    @Requires(Permission.ACCOUNTS_READ)
    @Path("/operations/{operation}")
    @Endpoint(id = "getOperation", summary = "Get an operation")
    public Operations.View get(@PathParam("operation") String id) {
        return caller.onResource(id, scope -> operations.view(scope, repository.get(scope, id)));
    }

    @GET
    @Requires(Permission.ACCOUNTS_READ)
    @Path("/accounts/{account}/operations")
    @Endpoint(id = "listOperations", summary = "List operations of an account, newest first")
    public Paging.Page<Operations.View> list(@PathParam("account") String account, @Context UriInfo uri) {
        Window window = paging.window(uri);
        return caller.onResource(account, scope -> {
            accounts.any(scope, account);
            return paging.page(
                    window,
                    repository.newest(scope, "accountId", account, window),
                    row -> row.id,
                    row -> operations.view(scope, row));
        });
    }
}
