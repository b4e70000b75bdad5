package io.penstock.accountservice.connector;

import io.penstock.accountservice.sync.SyncQueue;
import io.penstock.connectorapi.Lease;
import io.penstock.connectorapi.SealRequest;
import io.penstock.support.web.CurrentStatement;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import java.util.Map;

/** The control plane's routes. None of them opens a secret. */
@Path("/internal/v1/accounts/{accountId}/connectors/{connector}")
@RunOnVirtualThread
public class ConnectorResource {
    private final CurrentStatement statement;
    private final SealedSecrets secrets;
    private final Leases leases;
    private final SyncQueue queue;

    ConnectorResource(CurrentStatement statement, SealedSecrets secrets, Leases leases, SyncQueue queue) {
        this.statement = statement;
        this.secrets = secrets;
        this.leases = leases;
        this.queue = queue;
    }

    @POST
    @Path("/actions/seal")
    public Map<String, String> seal(
            @PathParam("accountId") String accountId, @PathParam("connector") String connector, SealRequest request) {
        return secrets.seal(statement.get(), accountId, connector, request);
    }

    @PUT
    @Path("/lease")
    public void lease(@PathParam("accountId") String accountId, @PathParam("connector") String connector, Lease lease) {
        if (leases.put(statement.get(), accountId, connector, lease)) {
            queue.requestAndWait(accountId);
        }
    }
}
