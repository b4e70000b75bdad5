package io.penstock.accountservice.api;

import io.penstock.accountservice.sync.NodeCapacity;
import io.penstock.accountservice.sync.SystemConnections;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import java.util.List;

/** The capacity of the broker's nodes, which only the system account may ask for. */
@Path("/internal/v1/nodes")
@RunOnVirtualThread
public class NodeResource {
    private final SystemConnections system;

    NodeResource(SystemConnections system) {
        this.system = system;
    }

    /** The nodes that answered. */
    public record NodesView(List<NodeCapacity> nodes) {}

    @GET
    public NodesView get() {
        List<NodeCapacity> nodes = system.connected().stream()
                .flatMap(region -> region.capacities().stream())
                .toList();
        if (nodes.isEmpty()) {
            throw ProblemException.of(503, "broker_unavailable", "no node of the broker answers");
        }
        return new NodesView(nodes);
    }
}
