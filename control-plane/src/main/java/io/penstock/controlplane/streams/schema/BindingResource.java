package io.penstock.controlplane.streams.schema;

import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.schema.BindingBodies.SchemaBindings;
import io.penstock.controlplane.streams.schema.BindingBodies.SchemaBindingsInput;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.schema.Binding;
import io.penstock.support.web.Etags;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import java.util.List;
import org.jboss.resteasy.reactive.RestResponse;

/** A stream's schema bindings. */
@Path("/v1/accounts/{account}/streams/{stream}/schema-bindings")
@Tag("schemas")
@Produces("application/json")
@RunOnVirtualThread
public class BindingResource {
    private final Bindings bindings;
    private final BindingTrials trials;
    private final Commands commands;

    BindingResource(Bindings bindings, BindingTrials trials, Commands commands) {
        this.bindings = bindings;
        this.trials = trials;
        this.commands = commands;
    }

    @GET
    @Requires(Permission.STREAMS_READ)
    @Endpoint(id = "getSchemaBindings", summary = "Get a stream's schema bindings and recent violations")
    public RestResponse<SchemaBindings> get(@PathParam("account") String account, @PathParam("stream") String stream) {
        return Etags.ok(bindings.get(account, StreamAccess.checked(stream)));
    }

    @PUT
    @Consumes("application/json")
    @Requires(Permission.STREAMS_WRITE)
    @Endpoint(
            id = "putSchemaBindings",
            summary = "Replace a stream's schema bindings",
            description = "Waits up to 5 s for the stream; see `state`. A dry run checks the last 100 stored messages,"
                    + " and also needs `messages:read`.",
            dryRun = true)
    @Returns(dryRun = "SchemaBindingsTrial")
    public RestResponse<SchemaBindings> put(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @HeaderParam("If-Match") String ifMatch,
            Body<SchemaBindingsInput> body) {
        String name = StreamAccess.checked(stream);
        List<Binding> given = BindingForms.read(body.read().bindings());
        return commands.of(() -> bindings.put(account, name, given, ifMatch))
                .plan(() -> trials.run(account, name, given, ifMatch))
                .ok();
    }
}
