package io.penstock.connectors.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.ConnectorState;
import io.penstock.connectorapi.Positions;
import io.penstock.connectorapi.Report;
import io.penstock.connectors.spi.ConnectorException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReportedProgressTest {
    @Test
    void reportsOnlyTheLatestFailureAsSomethingToSkip() {
        Report last = new Report("c", 1, ConnectorState.WAITING, null, null, null, null, 0, 0, 0, Map.of("0", "5"));
        ReportedProgress progress =
                new ReportedProgress(last, new Redactor(ConnectorSecrets.NONE), InstantSource.system(), null);
        progress.failing(ConnectorException.stallAt("0:5", Cause.MESSAGE, "Too large."));
        assertThat(progress.report().positions()).isEqualTo(Map.of("0", "5", Positions.BLOCKED, "0:5"));
        progress.failing(ConnectorException.stall(Cause.LOGIN, "Wrong password."));
        assertThat(progress.report().positions()).containsEntry(Positions.BLOCKED, "");
    }

    @Test
    void countsOnFromTheLastReportAndRunsAgainOnlyWithACopy() {
        Report last = new Report("c", 1, ConnectorState.WAITING, null, null, null, null, 10, 20, 30, Map.of());
        ReportedProgress progress = new ReportedProgress(
                last,
                new Redactor(ConnectorSecrets.NONE),
                InstantSource.fixed(Instant.EPOCH),
                new CpuBudget(() -> 0, () -> 0, _ -> {}));
        progress.failing(ConnectorException.stall(Cause.LOGIN, "Wrong password."));
        assertThat(progress.report().state()).isEqualTo(ConnectorState.STALLED);
        progress.failing(ConnectorException.retry(Cause.UNREACHABLE, "Down."));
        progress.skipped(2);
        progress.deadLettered(3);
        progress.copied(0);
        progress.lag(-1);
        assertThat(progress.report())
                .isEqualTo(new Report(
                        "c", 1, ConnectorState.RETRYING, Cause.UNREACHABLE, "Down.", 0L, null, 10, 22, 33, Map.of()));
        progress.copied(1);
        assertThat(progress.report())
                .isEqualTo(new Report(
                        "c", 1, ConnectorState.RUNNING, null, null, 0L, Instant.EPOCH, 11, 22, 33, Map.of()));
    }
}
