package io.penstock.accountservice.api;

import io.penstock.accountservice.store.Issuances;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import java.time.Instant;
import java.util.List;

/** The accounts to which a client connected lately, by the ledger. */
@Path("/internal/v1/connected-accounts")
@RunOnVirtualThread
public class ConnectedAccountResource {
    private final Issuances issuances;

    ConnectedAccountResource(Issuances issuances) {
        this.issuances = issuances;
    }

    public record ConnectedAccounts(List<String> accountIds) {}

    /** {@code since} is a Unix second. */
    @GET
    public ConnectedAccounts get(@QueryParam("since") long since) {
        return new ConnectedAccounts(
                QuarkusTransaction.requiringNew().call(() -> issuances.connectedSince(Instant.ofEpochSecond(since))));
    }
}
