package io.penstock.connectors.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.ConnectorState;
import io.penstock.connectorapi.Report;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CpuBudgetTest {
    private static final long BATCH = Duration.ofMillis(10).toNanos();

    private long now;
    private long used;

    @ParameterizedTest
    @CsvSource({"1,60", "4,235"})
    void aMinuteOfWorkIsSpreadOverOneCoreEvenAfterAnIdleDay(int cores, long seconds) {
        ReportedProgress progress = new ReportedProgress(
                new Report("c", 1, ConnectorState.WAITING, null, null, null, null, 0, 0, 0, Map.of()),
                new Redactor(ConnectorSecrets.NONE),
                InstantSource.system(),
                new CpuBudget(() -> now, () -> used, pause -> now += pause));
        now = Duration.ofDays(1).toNanos();
        for (int batch = 0; batch < 6_000; batch++) {
            now += BATCH;
            used += cores * BATCH;
            progress.copied(1);
        }
        assertThat(Duration.ofNanos(now).minusDays(1)).isCloseTo(Duration.ofSeconds(seconds), Duration.ofSeconds(1));
    }
}
