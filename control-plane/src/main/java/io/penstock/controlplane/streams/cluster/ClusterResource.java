package io.penstock.controlplane.streams.cluster;

import io.penstock.controlplane.clients.broker.Broker;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Nodes, zones and groups that carry an account's streams. */
@Path("/v1/accounts/{account}/cluster")
@Tag("streams")
@Produces("application/json")
@RunOnVirtualThread
public class ClusterResource {
    private final StreamAccess access;
    private final Broker broker;
    /** Nodes as they answered last, by name, so that one that is gone keeps its zone. Written by every request. */
    private final Map<String, Broker.Node> heard = new ConcurrentHashMap<>();

    ClusterResource(StreamAccess access, Broker broker) {
        this.access = access;
        this.broker = broker;
    }

    @GET
    @Requires(Permission.STREAMS_READ)
    @Endpoint(id = "getCluster", summary = "Nodes, zones and groups that carry the account's streams")
    public Topology.View get(@PathParam("account") String account) {
        broker.nodes(account).forEach(node -> heard.put(node.name(), node));
        return Topology.of(
                access.list(account, null, StreamKind.STREAM, /* allowStale= */ true).stream()
                        .map(StreamAccess.Found::info)
                        .toList(),
                List.copyOf(heard.values()));
    }
}
