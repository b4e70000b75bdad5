package io.penstock.accountservice.api;

import io.penstock.accountservice.store.Accounts;
import io.penstock.accountservice.sync.SystemConnection;
import io.penstock.accountservice.sync.SystemConnections;
import io.penstock.support.sql.Transaction;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import java.util.List;

/** Which regions this service reaches, and whose claims each still lacks. */
@Path("/internal/v1/regions")
@RunOnVirtualThread
public class RegionResource {
    private final SystemConnections system;
    private final Accounts accounts;

    RegionResource(SystemConnections system, Accounts accounts) {
        this.system = system;
        this.accounts = accounts;
    }

    /** @param nodes those that answered the last ping; 0 without a connection */
    public record RegionView(String name, boolean connected, int nodes, List<String> accountsBehind) {}

    public record RegionsView(List<RegionView> regions) {}

    @GET
    public RegionsView get() {
        return new RegionsView(system.all().stream().map(this::view).toList());
    }

    private RegionView view(SystemConnection region) {
        boolean connected = region.isConnected();
        return new RegionView(
                region.region(),
                connected,
                connected ? region.nodes() : 0,
                Transaction.call(() -> accounts.idsBehindIn(region.region())));
    }
}
