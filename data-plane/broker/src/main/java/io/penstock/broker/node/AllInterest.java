package io.penstock.broker.node;

import io.penstock.broker.account.ClusterInterest;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.routing.Interest;

/** Announces interest over both the routes and the gateways of a node. */
record AllInterest(ClusterInterest routes, ClusterInterest gateways) implements ClusterInterest {

    /** Either may be null; null when both are. */
    static ClusterInterest of(ClusterInterest routes, ClusterInterest gateways) {
        if (routes == null || gateways == null) {
            return routes == null ? gateways : routes;
        }
        return new AllInterest(routes, gateways);
    }

    @Override
    public void interestChanged(Interest interest) {
        routes.interestChanged(interest);
        gateways.interestChanged(interest);
    }

    /** Both count this node. */
    @Override
    public int servers() {
        return routes.servers() + gateways.servers() - 1;
    }

    @Override
    public void accountCreated(LocalAccount account) {
        routes.accountCreated(account);
        gateways.accountCreated(account);
    }
}
