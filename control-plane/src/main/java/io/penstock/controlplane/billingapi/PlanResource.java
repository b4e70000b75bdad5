package io.penstock.controlplane.billingapi;

import io.penstock.controlplane.accountservice.AccountService.Reason;
import io.penstock.controlplane.billing.Billing;
import io.penstock.controlplane.web.Public;
import io.penstock.controlplane.web.RequestInfo;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.util.Map;

/** The public plans. */
@Path("/v1/plans")
@Produces("application/json")
@RunOnVirtualThread
public class PlanResource {
    private final Forwarding forwarding;
    private final RequestInfo request;

    PlanResource(Forwarding forwarding, RequestInfo request) {
        this.forwarding = forwarding;
        this.request = request;
    }

    @GET
    @Public
    public Response list(@Context UriInfo uri) {
        Reason why = new Reason("anonymous", "billing.read", request.requestId());
        Map<String, String> query = new Query(uri).currency("currency").values();
        return Forwarding.shown(
                forwarding.send(Billing.Call.of(why, "GET", "/plans").withQuery(query)));
    }
}
