package io.penstock.connectors.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.connectorapi.ConnectorState;
import io.penstock.connectorapi.Report;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.DataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MetricsTest {
    private final Metrics metrics = new Metrics(9);

    private static Report report(ConnectorState state) {
        return new Report("c", 1, state, null, null, null, null, 0, 0, 0, Map.of());
    }

    @Test
    void isReadyFromItsFirstAnsweredHeartbeatOn() {
        metrics.heartbeatFailed();
        assertThat(metrics.isReady()).isFalse();
        metrics.heartbeatAnswered();
        metrics.heartbeatFailed();
        assertThat(metrics.isReady()).isTrue();
    }

    @Test
    void eachFigureHasItsOwnName() {
        metrics.update(
                List.of(report(ConnectorState.RUNNING), report(ConnectorState.STALLED), report(ConnectorState.RUNNING)),
                4);
        metrics.runnerFailed();
        metrics.heartbeatFailed();
        metrics.heartbeatFailed();
        Map<String, Double> values = new HashMap<>();
        for (MetricSnapshot metric : metrics.snapshot()) {
            for (DataPointSnapshot point : metric.getDataPoints()) {
                String state = point.getLabels().get("state");
                values.put(
                        metric.getMetadata().getName().replace("penstock_connectors_", "")
                                + (state == null ? "" : " " + state),
                        point instanceof GaugeSnapshot.GaugeDataPointSnapshot gauge
                                ? gauge.getValue()
                                : ((CounterSnapshot.CounterDataPointSnapshot) point).getValue());
            }
        }
        assertThat(values)
                .containsAllEntriesOf(Map.of(
                        "assigned running",
                        2.0,
                        "assigned stalled",
                        1.0,
                        "assigned retrying",
                        0.0,
                        "runners",
                        4.0,
                        "max_runners",
                        9.0,
                        "runner_failures",
                        1.0,
                        "heartbeats",
                        0.0,
                        "heartbeat_failures",
                        2.0));
    }
}
