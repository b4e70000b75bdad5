package io.penstock.controlplane.commerce.billingapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Param;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Tag;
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
@Tag("billing")
@Produces("application/json")
@RunOnVirtualThread
public class PlanResource {
    private final Forwarding forwarding;

    PlanResource(Forwarding forwarding) {
        this.forwarding = forwarding;
    }

    @GET
    @Public
    @Endpoint(id = "listPlans", summary = "List the public plans", description = "The newest version of each.")
    @Param(
            name = "currency",
            doc = @Doc(value = "ISO 4217 code; the default currency of the catalogue if left out.", maxLength = 3))
    @Returns(schema = "PlanList")
    public Map<String, JsonNode> list(@Context UriInfo uri) {
        return forwarding.plans("/plans", "anonymous", uri);
    }
}
