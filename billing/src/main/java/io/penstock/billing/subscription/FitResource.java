package io.penstock.billing.subscription;

import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.store.Transactions;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotNull;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Lets the control plane compare an organisation's real use with another plan. */
@Consumes(MediaType.WILDCARD)
@Path("/internal/v1")
@Produces("application/json")
@RunOnVirtualThread
public class FitResource {
    private final Transactions transactions;
    private final Customers customers;
    private final Subscriptions subscriptions;
    private final Quotes quotes;
    private final Entitled entitled;

    /** {@code limits} are the plan's with the organisation's overrides. */
    record Target(Map<String, Long> planLimits, Map<String, Long> limits) {}

    record Measured(@NotNull Map<String, @NotNull Long> inUse) {}

    /** The time until a scheduled change is next checked against the use; null if none will be. */
    record Receipt(Long dueInSeconds) {}

    FitResource(
            Transactions transactions,
            Customers customers,
            Subscriptions subscriptions,
            Quotes quotes,
            Entitled entitled) {
        this.transactions = transactions;
        this.customers = customers;
        this.subscriptions = subscriptions;
        this.quotes = quotes;
        this.entitled = entitled;
    }

    @GET
    @Path("/orgs/{org}/subscription/target")
    public Response target(@PathParam("org") String org, @QueryParam("plan") String planKey) {
        Target target = transactions.tenant(org, () -> {
            PlanVersion plan = quotes.newest(customers.get(org), planKey, any -> true);
            Map<String, Long> limits = new HashMap<>(plan.limits());
            limits.putAll(entitled.overrides(org));
            return new Target(plan.limits(), limits);
        });
        return Response.ok(target).build();
    }

    @PUT
    @Path("/orgs/{org}/subscription/in-use")
    public Response measured(@PathParam("org") String org, Measured measured) {
        Receipt receipt = transactions.change(org, () -> {
            SubscriptionRow row = subscriptions.row(customers.get(org).orgId);
            row.inUse = measured.inUse();
            if (row.scheduledPlan == null || row.scheduledForced) {
                return new Receipt(null);
            }
            Instant due = Objects.requireNonNullElse(row.retryAt, row.scheduledAt);
            return new Receipt(Duration.between(subscriptions.now(), due).toSeconds());
        });
        return Response.ok(receipt).build();
    }
}
