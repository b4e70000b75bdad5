package io.penstock.broker.region;

import io.penstock.broker.metering.TrafficStats;
import io.penstock.broker.route.RouteSnapshot;
import java.time.Instant;
import java.util.List;

/**
 * One connection to or from another region, as monitoring shows it.
 *
 * @param outbound whether this node dialled, and so sends messages on it
 * @param configured whether the configuration names the region
 * @param tls protocol and cipher suite, or empty in the clear
 * @param subscriptions of an outbound connection: how many subscriptions stand for the region on this node
 * @param interest these subscriptions, empty unless asked for
 */
public record GatewaySnapshot(
        long id,
        String region,
        boolean outbound,
        boolean configured,
        String remoteId,
        String remoteName,
        String host,
        int port,
        List<String> tls,
        Instant started,
        Instant lastActivity,
        long roundTripNanos,
        long pendingBytes,
        TrafficStats traffic,
        long subscriptions,
        List<RouteSnapshot.RouteInterest> interest) {}
