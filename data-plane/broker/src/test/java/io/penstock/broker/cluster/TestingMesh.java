package io.penstock.broker.cluster;

import io.penstock.broker.Broker;
import io.penstock.broker.routing.Routers;

/** Gives tests of other packages the parts of a clustered node. */
public final class TestingMesh {
    private TestingMesh() {}

    public static Routers routersOf(Broker broker) {
        return ((MeshTraffic) broker.traffic()).mesh().context().routers();
    }
}
