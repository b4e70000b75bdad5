package io.penstock.controlplane.monitoring.relation;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;

/** The relations of an account's streams. */
@Path("/v1/accounts/{account}/relations")
@Tag("streams")
@Produces("application/json")
@RunOnVirtualThread
public class RelationResource {
    private final RelationReader reader;

    RelationResource(RelationReader reader) {
        this.reader = reader;
    }

    @GET
    @Requires(Permission.STREAMS_READ)
    @Endpoint(
            id = "getRelations",
            summary = "Show what feeds the streams and what uses them",
            description = "Reads at most " + RelationReader.MAX_STREAMS + " streams and " + RelationReader.MAX_DEVICES
                    + " devices, and returns at most " + Graph.MAX_EDGES + " edges. Durable consumers need"
                    + " `consumers:read`; those beyond " + RelationReader.MAX_CONSUMERS
                    + " come from the latest sample."
                    + " Connectors need `connectors:read`, and"
                    + " devices `credentials:read`.")
    public Relations get(
            @PathParam("account") String account,
            @QueryParam("filter[stream]") @Doc("Only the relations of this stream, even if it is gone.") String stream,
            @QueryParam("filter[device]") @Doc("Only the streams that the device with this id feeds.") String device) {
        return reader.read(account, checked("filter[stream]", stream), checked("filter[device]", device));
    }

    private static String checked(String parameter, String typed) {
        if (typed == null || typed.isBlank()) {
            return null;
        }
        if (!Names.isBrokerName(typed.strip())) {
            throw ProblemException.invalidQuery(parameter, Names.BROKER_RULE);
        }
        return typed.strip();
    }
}
