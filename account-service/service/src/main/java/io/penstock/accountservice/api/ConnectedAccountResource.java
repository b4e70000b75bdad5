package io.penstock.accountservice.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.penstock.accountservice.store.Accounts;
import io.penstock.accountservice.store.Issuances;
import io.penstock.accountservice.sync.SystemConnection;
import io.penstock.accountservice.sync.SystemConnections;
import io.penstock.support.sql.Transaction;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The accounts to which a client connected lately, by the ledger, and on request those that had traffic, by the nodes. */
@Path("/internal/v1/connected-accounts")
@RunOnVirtualThread
public class ConnectedAccountResource {
    private final Issuances issuances;
    private final Accounts accounts;
    private final SystemConnections system;
    private final Clock clock;

    ConnectedAccountResource(Issuances issuances, Accounts accounts, SystemConnections system, Clock clock) {
        this.issuances = issuances;
        this.accounts = accounts;
        this.system = system;
        this.clock = clock;
    }

    /** @param coversTraffic whether every node that is in reach has named its accounts with traffic */
    public record ConnectedAccounts(
            List<String> accountIds,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean coversTraffic) {}

    /** {@code since} is a Unix second. */
    @GET
    public ConnectedAccounts get(@QueryParam("since") long since, @QueryParam("traffic") boolean traffic) {
        Instant from = Instant.ofEpochSecond(since);
        List<SystemConnection> regions = traffic ? system.connected() : List.of();
        Set<String> active = new HashSet<>();
        boolean complete = !regions.isEmpty() && regions.size() == system.all().size();
        for (SystemConnection region : regions) {
            SystemConnection.Activity activity = region.activity(Duration.between(from, clock.instant()));
            active.addAll(activity.publicKeys());
            complete &= activity.complete();
        }
        List<String> ids = Transaction.call(
                () -> Stream.concat(issuances.connectedSince(from).stream(), accounts.idsOf(active).stream())
                        .distinct()
                        .toList());
        return new ConnectedAccounts(ids, complete);
    }
}
