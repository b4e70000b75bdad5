package io.penstock.connectors.worker;

import io.penstock.connectorapi.ConnectorState;
import io.penstock.connectorapi.Report;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;

/** The worker's figures for monitoring. No label names a tenant. Thread-safe. */
final class Metrics {
    private static final String PREFIX = "penstock_connectors_";

    private final int maxRunners;

    private List<Report> reports = List.of();
    private int runners;
    private long runnerFailures;
    private long heartbeats;
    private long heartbeatFailures;

    Metrics(int maxRunners) {
        this.maxRunners = maxRunners;
    }

    synchronized void update(List<Report> reports, int runners) {
        this.reports = reports;
        this.runners = runners;
    }

    synchronized void runnerFailed() {
        runnerFailures++;
    }

    synchronized void heartbeatAnswered() {
        heartbeats++;
    }

    synchronized void heartbeatFailed() {
        heartbeatFailures++;
    }

    /** A worker stays ready through an outage of the control plane, because its connectors keep running. */
    synchronized boolean isReady() {
        return heartbeats > 0;
    }

    synchronized MetricSnapshots snapshot() {
        GaugeSnapshot.Builder assigned =
                GaugeSnapshot.builder().name(PREFIX + "assigned").help("Connectors on this worker");
        for (ConnectorState state : ConnectorState.values()) {
            if (state != ConnectorState.PAUSED) {
                assigned.dataPoint(point(
                        reports.stream()
                                .filter(report -> report.state() == state)
                                .count(),
                        Labels.of("state", state.wire())));
            }
        }
        return MetricSnapshots.of(
                assigned.build(),
                gauge("runners", "Runners in use", runners),
                gauge("max_runners", "The configured limit of runners", maxRunners),
                counter("runner_failures", "Runners that crashed, froze or did not start", runnerFailures),
                counter("heartbeats", "Heartbeats that the control plane accepted", heartbeats),
                counter("heartbeat_failures", "Heartbeats that failed", heartbeatFailures));
    }

    private static GaugeSnapshot.GaugeDataPointSnapshot point(long value, Labels labels) {
        return GaugeSnapshot.GaugeDataPointSnapshot.builder()
                .value((double) value)
                .labels(labels)
                .build();
    }

    private static GaugeSnapshot gauge(String name, String help, long value) {
        return GaugeSnapshot.builder()
                .name(PREFIX + name)
                .help(help)
                .dataPoint(point(value, Labels.EMPTY))
                .build();
    }

    private static CounterSnapshot counter(String name, String help, long value) {
        return CounterSnapshot.builder()
                .name(PREFIX + name)
                .help(help)
                .dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder()
                        .value((double) value)
                        .build())
                .build();
    }
}
