package io.penstock.accountservice.connector;

import io.penstock.accountservice.statement.CalledByConnectors;
import io.penstock.connectorapi.Grant;
import io.penstock.support.web.CurrentStatement;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;

/** The workers' only route. */
@Path("/internal/v1/connector-grants/{connector}")
@CalledByConnectors
@RunOnVirtualThread
public class GrantResource {
    private final CurrentStatement statement;
    private final Leases leases;

    GrantResource(CurrentStatement statement, Leases leases) {
        this.statement = statement;
        this.leases = leases;
    }

    @POST
    public Grant grant(@PathParam("connector") String connector, Grant.Request request) {
        return leases.grant(statement.get(), connector, request);
    }
}
