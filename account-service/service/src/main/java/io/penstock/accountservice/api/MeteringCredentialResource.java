package io.penstock.accountservice.api;

import io.penstock.accountservice.issue.MeteringCredentials;
import io.penstock.accountservice.statement.CalledByBilling;
import io.penstock.support.web.CurrentStatement;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;

/** Billing's way into the metering account. */
@Path("/internal/v1/metering-credential")
@CalledByBilling
@RunOnVirtualThread
public class MeteringCredentialResource {
    private final MeteringCredentials credentials;
    private final CurrentStatement statement;

    MeteringCredentialResource(MeteringCredentials credentials, CurrentStatement statement) {
        this.credentials = credentials;
        this.statement = statement;
    }

    /** The body, which has no fields. */
    public record Request() {}

    @POST
    public Response issue(Request request) {
        return Response.status(201).entity(credentials.issue(statement.get())).build();
    }
}
