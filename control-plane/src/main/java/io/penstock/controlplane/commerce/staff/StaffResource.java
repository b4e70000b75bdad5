package io.penstock.controlplane.commerce.staff;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.commerce.billingapi.Forwarding;
import io.penstock.controlplane.commerce.billingapi.Query;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Param;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Staff;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jboss.resteasy.reactive.RestResponse;

/** What staff may know of the installation as a whole. */
@Path("/v1/staff")
@Tag("staff")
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
    @Schema
    public record StaffAuditEvent(
            String id,
            Instant time,
            @Doc("E-mail address of the staff member.") String actor,
            @Doc(examples = "tenant.suspended") String action,
            @Doc("Empty for a change of a cluster.") String orgId,

            @Doc(
                    value = "`unknown`: billing or the cluster did not answer, so the change may or may not have been"
                            + " made.",
                    values = {"success", "failure", "unknown"})
            String result,

            @Doc(type = "object") JsonNode details) {}

    /** One node. Sizes are in bytes; -1 means no limit. */
    @Schema(description = "Sizes in bytes. -1 means that the node has no limit.")
    public record NodeCapacity(
            String name,
            @Nullable String zone,
            long storageBytes,
            long storageReservedBytes,
            long storageUsedBytes,
            long memoryBytes,
            long memoryReservedBytes,
            long memoryUsedBytes,
            long connections,

            @Nullable @Doc("Null if the node has seen no account on a free plan.")
            StorageByPlan storageByPlan,

            @Nullable @Doc("The same for memory streams with one replica.")
            StorageByPlan memoryByPlan) {}

    /** One kind of storage of a node. */
    @Schema(
            description =
                    "A node's storage in bytes, divided between paying accounts and those on a free plan or trial.")
    public record StorageByPlan(
            @Doc("What paying accounts can still reserve.") long availableBytes,
            long payingReservedBytes,
            long payingUsedBytes,
            @Doc("What free accounts may store together.") long freeLimitBytes,

            @Doc("Counts against each account's limit, and not against the node.")
            long freeReservedBytes,

            long freeUsedBytes) {}

    /** What the nodes have, and what tenants have handed out. */
    @Schema
    public record Capacity(
            @Doc("The nodes that answer now.") List<NodeCapacity> nodes,

            @Doc(
                    value = "The sum of what tenants have handed out to their accounts, by `LimitName`.",
                    schema = "Allocation")
            JsonNode allocated,

            @Doc("Tenants that `allocated` cannot count, because they have an unlimited account.")
            long unlimitedTenants) {}

    @GET
    @Staff
    @Path("/plans")
    @Endpoint(id = "listAllPlans", summary = "List all plans, also those that are not public")
    @Param(
            name = "currency",
            doc = @Doc(value = "ISO 4217 code; the default currency of the catalogue if left out.", maxLength = 3))
    @Returns(schema = "PlanList")
    public Map<String, JsonNode> plans(@Context UriInfo uri) {
        return forwarding.plans("/staff/plans", request.principal().userId(), uri);
    }

    @GET
    @Staff
    @Path("/reconciliation")
    @Endpoint(id = "getReconciliation", summary = "Check usage, invoices and ledger against each other")
    @Returns(schema = "Reconciliation")
    public RestResponse<JsonNode> reconciliation() {
        return forwarding.read("/staff/reconciliation", Map.of());
    }

    @GET
    @Staff
    @Path("/capacity")
    @Endpoint(id = "getCapacity", summary = "Read the capacity of the cluster")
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
    @Endpoint(id = "listStaffAuditEvents", summary = "Changes by staff, newest first")
    @Param(name = "org_id", doc = @Doc(value = "Only those of this tenant.", maxLength = 64))
    public Paging.Page<StaffAuditEvent> audit(@Context UriInfo uri) {
        String org = new Query(uri).id("org_id").paged().values().getOrDefault("org_id", "");
        Window window = paging.window(uri);
        return paging.page(window, audit.read(org, window), StaffAuditEvent::id, event -> event);
    }
}
