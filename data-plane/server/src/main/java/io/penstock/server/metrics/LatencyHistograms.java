package io.penstock.server.metrics;

import io.penstock.protocol.metrics.Latencies;

/** The latency histograms of a node's JetStream. */
public final class LatencyHistograms {
    private final LatencyHistogram publish = new LatencyHistogram();
    private final LatencyHistogram apiRequest = new LatencyHistogram();
    private final LatencyHistogram journalSync = new LatencyHistogram();
    private final LatencyHistogram loopTurn = new LatencyHistogram();

    public Latencies recorders() {
        return new Latencies(publish, apiRequest, journalSync, loopTurn);
    }

    public void addTo(Scrape scrape) {
        scrape.histogram("penstock_jetstream_publish_seconds", "Time from a publish to its acknowledgement.", publish);
        scrape.histogram(
                "penstock_jetstream_api_request_seconds", "Time from an API request to its reply.", apiRequest);
        scrape.histogram("penstock_journal_sync_seconds", "Duration of a sync of the journal.", journalSync);
        scrape.histogram("penstock_jetstream_loop_turn_seconds", "Duration of a turn of a JetStream loop.", loopTurn);
    }
}
