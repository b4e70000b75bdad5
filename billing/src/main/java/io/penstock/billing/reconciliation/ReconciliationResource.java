package io.penstock.billing.reconciliation;

import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;

/** The reconciliation on request. The control plane admits only staff. */
@Path("/internal/v1")
@Produces("application/json")
@RunOnVirtualThread
public class ReconciliationResource {
    private final Reconciliation reconciliation;

    ReconciliationResource(Reconciliation reconciliation) {
        this.reconciliation = reconciliation;
    }

    @GET
    @Path("/staff/reconciliation")
    public Reconciliation.Result get() {
        return reconciliation.now();
    }
}
