package io.penstock.controlplane.commerce.billingapi;

import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Requires;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.util.List;

/** What an organisation has used, and what it costs. */
@Path("/v1/orgs/{org}/usage")
@Produces("application/json")
@RunOnVirtualThread
public class UsageResource {
    private static final List<String> METERS = List.of(
            "egress_bytes", "ingress_bytes", "messages_out", "messages_in", "storage_byte_seconds", "connections_max");

    private final TenantBilling billing;

    UsageResource(TenantBilling billing) {
        this.billing = billing;
    }

    @GET
    @Requires(Permission.BILLING_READ)
    public Response get(@PathParam("org") String org, @Context UriInfo uri) {
        Query query = new Query(uri)
                .time("from")
                .time("to")
                .oneOf("granularity", List.of("hour", "day", "month"))
                .oneOf("group_by", List.of("none", "project", "account"))
                .oneOf("meter", METERS)
                .id("project_id")
                .id("account_id");
        return billing.read(org, query.values(), "usage");
    }

    @GET
    @Path("/summary")
    @Requires(Permission.BILLING_READ)
    public Response summary(@PathParam("org") String org, @Context UriInfo uri) {
        return billing.read(org, new Query(uri).values(), "usage", "summary");
    }

    @GET
    @Path("/estimate")
    @Requires(value = Permission.ORGANIZATION_READ, somewhere = true)
    public Response estimate(@PathParam("org") String org, @Context UriInfo uri) {
        Query query = new Query(uri).bytes("storage_bytes").required("storage_bytes");
        return billing.readAsMember(org, query.values(), "usage", "estimate");
    }
}
