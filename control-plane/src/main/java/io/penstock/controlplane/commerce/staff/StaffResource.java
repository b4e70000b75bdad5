package io.penstock.controlplane.commerce.staff;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.commerce.billingapi.Forwarding;
import io.penstock.controlplane.commerce.billingapi.Query;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Staff;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** What staff may know of the installation as a whole. */
@Path("/v1/staff")
@Produces("application/json")
@RunOnVirtualThread
public class StaffResource {
    private final Forwarding forwarding;
    private final StaffAudit audit;
    private final NodeCapacities nodes;
    private final Paging paging;
    private final RequestInfo request;

    StaffResource(Forwarding forwarding, StaffAudit audit, NodeCapacities nodes, Paging paging, RequestInfo request) {
        this.forwarding = forwarding;
        this.audit = audit;
        this.nodes = nodes;
        this.paging = paging;
        this.request = request;
    }

    /** A change by staff. */
    public record StaffAuditEvent(
            String id, Instant time, String actor, String action, String orgId, String result, JsonNode details) {}

    /** One node. Sizes are in bytes; -1 means no limit. */
    public record NodeCapacity(
            String name,
            String zone,
            long storageBytes,
            long storageReservedBytes,
            long storageUsedBytes,
            long memoryBytes,
            long memoryReservedBytes,
            long memoryUsedBytes,
            long connections) {}

    /** What the nodes have, and what tenants have handed out. */
    public record Capacity(List<NodeCapacity> nodes, JsonNode allocated, long unlimitedTenants) {}

    @GET
    @Staff
    @Path("/plans")
    public Map<String, JsonNode> plans(@Context UriInfo uri) {
        return forwarding.plans("/staff/plans", request.principal().userId(), uri);
    }

    @GET
    @Staff
    @Path("/reconciliation")
    public Response reconciliation() {
        return forwarding.read("/staff/reconciliation", Map.of());
    }

    @GET
    @Staff
    @Path("/capacity")
    public Capacity capacity() {
        JsonNode allocation = forwarding.readJson("/staff/allocation");
        return new Capacity(
                nodes.read(),
                allocation.required("allocated"),
                allocation.required("unlimited_tenants").asLong());
    }

    @GET
    @Staff
    @Path("/audit")
    public Paging.Page<StaffAuditEvent> audit(@Context UriInfo uri) {
        String org = new Query(uri).id("org_id").paged().values().getOrDefault("org_id", "");
        Window window = paging.window(uri);
        return paging.page(window, audit.read(org, window), StaffAuditEvent::id, event -> event);
    }
}
