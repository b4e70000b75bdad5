package io.penstock.broker.routing;

import io.penstock.broker.Account;

/** An account as the router uses it. */
public interface RoutingAccount extends Account {

    InterestGraph graph();

    /** The name as other servers are sent it, followed by a blank. */
    byte[] routePrefix();
}
