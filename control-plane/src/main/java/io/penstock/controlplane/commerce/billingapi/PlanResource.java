package io.penstock.controlplane.commerce.billingapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.platform.web.Public;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.util.Map;

/** The public plans. */
@Path("/v1/plans")
@Produces("application/json")
@RunOnVirtualThread
public class PlanResource {
    private final Forwarding forwarding;

    PlanResource(Forwarding forwarding) {
        this.forwarding = forwarding;
    }

    @GET
    @Public
    public Map<String, JsonNode> list(@Context UriInfo uri) {
        return forwarding.plans("/plans", "anonymous", uri);
    }
}
