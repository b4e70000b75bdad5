package io.penstock.broker.gateway;

import io.penstock.broker.region.GatewayInfo;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.transport.Lane;

/** The node's gateways as one connection sees them. Calls come on the connection's loop. */
interface GatewayEvents {
    /** What this node says of itself now. */
    GatewayInfo info();

    Region region(String name);

    /** The greeting has succeeded; changes of interest reach the connection from now on. */
    void opened(GatewayConnection connection);

    /** The connection has heard a new INFO, or has told its first interest. */
    void changed();

    void closed(GatewayConnection connection);

    /** A message from another region reached nobody whom this node knows of. */
    void unwanted(Lane lane, Envelope message);
}
