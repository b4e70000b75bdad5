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
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.util.List;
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

    @GET
    @Public
    @Path("/estimates")
    @Endpoint(
            id = "estimatePlans",
            summary = "Estimate a month on each public plan",
            description =
                    "For an average month of steady use, before tax. The quantities of the workloads and those that you give "
                            + "yourself are added up. Sizes may have units, such as `1.5 TB`.")
    @Param(
            name = "currency",
            doc = @Doc(value = "ISO 4217 code; the default currency of the catalogue if left out.", maxLength = 3))
    @Param(name = "egress_bytes", doc = @Doc("Bytes delivered to clients in the month."))
    @Param(name = "ingress_bytes", doc = @Doc("Bytes published by clients."))
    @Param(name = "write_bytes", doc = @Doc("Bytes written to streams, counted once for all replicas."))
    @Param(name = "protocol_bytes", doc = @Doc("Subjects and protocol lines sent to clients."))
    @Param(name = "rest_bytes", doc = @Doc("Payloads read and written through REST."))
    @Param(name = "cross_region_bytes", doc = @Doc("Bytes sent between regions."))
    @Param(name = "storage_bytes", doc = @Doc("Stored bytes, counting every replica."))
    @Param(name = "archive_bytes", doc = @Doc("Archived bytes, counted once."))
    @Param(name = "connections", doc = @Doc("Clients connected at once."))
    @Returns(schema = "PlanEstimateList")
    public Map<String, Object> estimates(
            @Context UriInfo uri,
            @QueryParam(MonthlyUse.WORKLOAD)
                    @Doc(
                            value =
                                    "A steady flow of messages, such as `" + WorkloadText.EXAMPLE
                                            + "`. Repeat the parameter for each flow. "
                                            + "`rate` and `size` are required. `readers` is 1 by default. Without `retention`, no stream stores the messages. "
                                            + "A stream also takes `replicas` (3 by default), `archive_after`, and `standbys`, its copies in other regions.",
                            maxItems = MonthlyUse.MAX_WORKLOADS)
                    List<String> workloads) {
        Query query = new Query(uri);
        Map<String, Long> use = MonthlyUse.read(query, workloads);
        use.forEach((name, amount) -> {
            if (amount > 0) {
                query.put(name, amount);
            }
        });
        return Map.of(
                "data", forwarding.plans("/plans/estimates", "anonymous", query).get("data"), "usage", use);
    }
}
