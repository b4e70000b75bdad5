package io.penstock.billing.restore;

import io.penstock.billing.hold.Hold;
import io.penstock.billing.store.Transactions;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;

/** Shows staff whether billing is held after a restore, and lets them release it. */
@Consumes(MediaType.WILDCARD)
@Path("/internal/v1/staff/billing-hold")
@Produces("application/json")
@RunOnVirtualThread
public class HoldResource {
    private final Transactions transactions;
    private final Hold hold;

    HoldResource(Transactions transactions, Hold hold) {
        this.transactions = transactions;
        this.hold = hold;
    }

    @GET
    public Hold.View read() {
        return transactions.worker(hold::view);
    }

    @POST
    @Path("/actions/release")
    public Hold.View release() {
        return transactions.worker(() -> {
            hold.beginRelease();
            return hold.view();
        });
    }
}
