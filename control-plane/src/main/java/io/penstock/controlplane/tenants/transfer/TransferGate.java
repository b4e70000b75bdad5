package io.penstock.controlplane.tenants.transfer;

import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.controlplane.tenants.plan.Pool;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.Priorities;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ResourceInfo;
import org.jboss.resteasy.reactive.server.ServerRequestFilter;

/** Makes a {@link Transfer} of every call that reads or writes payloads, which it knows by their permission. Runs after the other gates. */
public class TransferGate {
    private final RequestInfo request;
    private final AccountAccess access;
    private final Pool pool;
    private final TransferMeter meter;
    private final CallerCheck caller;

    TransferGate(RequestInfo request, AccountAccess access, Pool pool, TransferMeter meter, CallerCheck caller) {
        this.request = request;
        this.access = access;
        this.pool = pool;
        this.meter = meter;
        this.caller = caller;
    }

    /** Deleting a key or a schedule needs {@code messages:write} too, but moves no payload. */
    public static boolean covers(String method, Permission permission) {
        return (permission == Permission.MESSAGES_READ || permission == Permission.MESSAGES_WRITE)
                && !"DELETE".equals(method);
    }

    @ServerRequestFilter(priority = Priorities.USER + 200)
    public void pass(ContainerRequestContext context, RoutingContext routing, ResourceInfo resource) {
        Permission permission = request.permissionOrNull();
        if (!covers(context.getMethod(), permission)) {
            return;
        }
        String account = context.getUriInfo().getPathParameters().getFirst("account");
        boolean upload = permission.changes();
        boolean whole = resource.getResourceClass().isAnnotationPresent(WholeAccount.class);
        Transfer transfer = new Transfer(
                routing,
                meter,
                caller,
                () -> access.require(
                        account,
                        permission,
                        (scope, row) -> TransferTerms.of(row, pool.entitlement(scope.orgId()), upload, whole)),
                upload);
        transfer.begin();
        if (upload) {
            context.setEntityStream(transfer.counted(context.getEntityStream()));
        }
    }
}
