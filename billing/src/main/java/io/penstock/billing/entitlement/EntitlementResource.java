package io.penstock.billing.entitlement;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.penstock.billing.catalog.Catalog;
import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.web.Page;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import java.util.List;
import java.util.Map;

/** The feed from which the control plane keeps its copy of the entitlements. */
@Path("/internal/v1")
@Produces("application/json")
@RunOnVirtualThread
public class EntitlementResource {
    private final Entitlements entitlements;
    private final Catalog catalog;

    /** {@code next} is the {@code after} of the next poll. */
    public record Feed(@JsonProperty("default") DefaultPlan defaultPlan, List<Entitlement> data, long next) {}

    /** What applies to an organisation until its own entitlement arrives. */
    public record DefaultPlan(Entitlement.PlanRef plan, Map<String, Long> limits) {}

    EntitlementResource(Entitlements entitlements, Catalog catalog) {
        this.entitlements = entitlements;
        this.catalog = catalog;
    }

    @GET
    @Path("/entitlements")
    public Feed poll(@QueryParam("after") long after, @QueryParam("limit") Integer limit) {
        List<Entitlement> changed = entitlements.after(after, Page.limit(limit));
        PlanVersion plan = catalog.current().defaultVersion();
        return new Feed(
                new DefaultPlan(Entitlement.PlanRef.of(plan), plan.limits()),
                changed,
                changed.isEmpty() ? after : changed.getLast().generation());
    }

    @GET
    @Path("/orgs/{org}/entitlement")
    public Entitlement get(@PathParam("org") String org) {
        return entitlements.refresh(org);
    }
}
