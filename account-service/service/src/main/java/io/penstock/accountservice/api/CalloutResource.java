package io.penstock.accountservice.api;

import io.penstock.accountservice.account.CalloutService;
import io.penstock.accountservice.account.CalloutSpec;
import io.penstock.accountservice.sync.SyncQueue;
import io.penstock.support.web.CurrentStatement;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Response;

/** The auth callout of an account. */
@Path("/internal/v1/accounts/{accountId}/auth-callout")
@RunOnVirtualThread
public class CalloutResource {
    private final CalloutService callouts;
    private final Views views;
    private final SyncQueue queue;
    private final CurrentStatement statement;

    CalloutResource(CalloutService callouts, Views views, SyncQueue queue, CurrentStatement statement) {
        this.callouts = callouts;
        this.views = views;
        this.queue = queue;
        this.statement = statement;
    }

    @GET
    public CalloutService.View get(@PathParam("accountId") String accountId) {
        return callouts.get(accountId);
    }

    @PUT
    public CalloutService.View put(@PathParam("accountId") String accountId, CalloutSpec spec) {
        if (callouts.put(statement.get(), accountId, spec)) {
            queue.requestAndWait(accountId);
        }
        return callouts.get(accountId);
    }

    @DELETE
    public Response remove(@PathParam("accountId") String accountId) {
        if (callouts.remove(statement.get(), accountId)) {
            queue.requestAndWait(accountId);
        }
        return Response.ok(views.summary(accountId)).build();
    }
}
