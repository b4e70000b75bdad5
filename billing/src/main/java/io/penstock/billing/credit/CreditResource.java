package io.penstock.billing.credit;

import io.penstock.billing.store.Transactions;
import io.penstock.billing.web.Page;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;

/** The credits that an organisation has been granted. */
@Path("/internal/v1")
@Produces("application/json")
@RunOnVirtualThread
public class CreditResource {
    private final Transactions transactions;
    private final Credits credits;

    CreditResource(Transactions transactions, Credits credits) {
        this.transactions = transactions;
        this.credits = credits;
    }

    @GET
    @Path("/orgs/{org}/credits")
    public Page<CreditView> list(
            @PathParam("org") String org, @QueryParam("cursor") String cursor, @QueryParam("limit") Integer limit) {
        return transactions.tenant(org, () -> credits.list(org, false, cursor, Page.limit(limit)));
    }
}
