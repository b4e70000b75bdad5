package io.penstock.broker.cluster;

import io.penstock.broker.metering.TrafficStats;
import io.penstock.broker.route.RouteTotals;
import java.util.concurrent.atomic.LongAdder;

/** Rare events of routes, and the traffic of those that are closed. */
final class MeshCounters {
    final LongAdder slow = new LongAdder();
    final LongAdder stale = new LongAdder();
    final LongAdder inMessages = new LongAdder();
    final LongAdder inBytes = new LongAdder();
    final LongAdder outMessages = new LongAdder();
    final LongAdder outBytes = new LongAdder();

    /** These, and the traffic of the routes that are open to these nodes. */
    RouteTotals totals(RemoteNode[] nodes) {
        int routes = 0;
        TrafficStats traffic =
                new TrafficStats(inMessages.sum(), inBytes.sum(), outMessages.sum(), outBytes.sum(), slow.sum());
        for (RemoteNode node : nodes) {
            for (RouteConnection route : node.open()) {
                routes++;
                traffic = traffic.plus(new TrafficStats(
                        route.session.inMessages(), route.session.inBytes(), route.outMessages(), route.outBytes(), 0));
            }
        }
        return new RouteTotals(routes, nodes.length, traffic, stale.sum());
    }

    void add(RouteConnection closed) {
        inMessages.add(closed.session.inMessages());
        inBytes.add(closed.session.inBytes());
        outMessages.add(closed.outMessages());
        outBytes.add(closed.outBytes());
    }
}
