package io.penstock.billing.catalog;

import io.penstock.billing.web.Page;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import java.util.function.Predicate;

/** The newest version of each plan. */
@Path("/internal/v1")
@Produces("application/json")
@RunOnVirtualThread
public class PlanResource {
    private final Catalog catalog;

    PlanResource(Catalog catalog) {
        this.catalog = catalog;
    }

    @GET
    @Path("/plans")
    public Page<PlanView> publicPlans(@QueryParam("currency") String currency) {
        return plans(currency, PlanVersion::isPublic);
    }

    @GET
    @Path("/staff/plans")
    public Page<PlanView> allPlans(@QueryParam("currency") String currency) {
        return plans(currency, plan -> true);
    }

    private Page<PlanView> plans(String asked, Predicate<PlanVersion> shown) {
        PriceBook book = catalog.current();
        String currency = book.currency(asked);
        return new Page<>(
                book.offers().stream()
                        .filter(shown)
                        .map(plan -> PlanView.of(book, plan, currency))
                        .toList(),
                null);
    }
}
