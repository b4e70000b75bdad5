package io.penstock.server.monitor;

import io.penstock.broker.metering.TrafficStats;
import io.penstock.broker.region.GatewaySnapshot;
import io.penstock.broker.region.RegionView;
import io.penstock.server.metrics.Scrape;

/** The metrics of gateways; a node without any has none. */
final class GatewayMetrics {
    private GatewayMetrics() {}

    static void write(Scrape scrape, RegionView regions) {
        if (regions.own() == null) {
            return;
        }
        regions.others()
                .forEach((name, connected) -> scrape.gauge(
                        "penstock_gateway_connected",
                        "Whether this node can send to a region and knows its interest.",
                        connected ? 1 : 0,
                        "region",
                        name));
        for (GatewaySnapshot link : regions.connections(false)) {
            if (link.outbound()) {
                scrape.gauge(
                        "penstock_gateway_pending_bytes",
                        "Bytes that wait to be sent to a region.",
                        link.pendingBytes(),
                        "region",
                        link.region());
                scrape.duration(
                        "penstock_gateway_rtt_seconds",
                        "The last round trip to a region.",
                        link.roundTripNanos(),
                        "region",
                        link.region());
            }
        }
        RegionView.Totals totals = regions.totals();
        TrafficStats traffic = totals.traffic();
        scrape.counter(
                "penstock_gateway_received_messages", "Messages that came from other regions.", traffic.inMessages());
        scrape.counter("penstock_gateway_received_bytes", "Bytes that came from other regions.", traffic.inBytes());
        scrape.counter("penstock_gateway_sent_messages", "Messages sent to other regions.", traffic.outMessages());
        scrape.counter("penstock_gateway_sent_bytes", "Bytes sent to other regions.", traffic.outBytes());
        scrape.counter(
                "penstock_gateway_dropped_messages",
                "Messages dropped because too many of their account waited.",
                totals.dropped());
        scrape.counter(
                "penstock_slow_gateways",
                "Gateway connections that missed the write deadline.",
                traffic.slowConsumers());
        scrape.counter(
                "penstock_stale_gateways",
                "Gateway connections closed because the other side was silent.",
                totals.stale());
    }
}
