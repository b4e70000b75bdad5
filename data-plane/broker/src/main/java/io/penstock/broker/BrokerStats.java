package io.penstock.broker;

import io.penstock.broker.metering.TrafficStats;
import io.penstock.broker.region.RegionView;
import io.penstock.broker.route.RouteTotals;
import java.time.Instant;

/**
 * The server's counters at one moment.
 *
 * @param stalledClients how often a producer was slowed for a receiver's sake
 */
public record BrokerStats(
        Instant started,
        Instant now,
        int connections,
        long totalConnections,
        TrafficStats traffic,
        long slowConsumersPending,
        long slowConsumersDeadline,
        long staleConnections,
        long stalledClients,
        long authenticationErrors,
        int subscriptions,
        int accounts,
        int activeAccounts,
        RouteTotals routes,
        LeafNodes.Totals leaves,
        RegionView.Totals gateways) {

    /** The traffic of clients and of all other servers. */
    public TrafficStats allTraffic() {
        return traffic.plus(routes.traffic()).plus(gateways.traffic()).plus(leaves.traffic());
    }
}
