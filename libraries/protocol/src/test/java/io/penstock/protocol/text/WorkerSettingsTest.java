package io.penstock.protocol.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WorkerSettingsTest {
    @ParameterizedTest
    @ValueSource(strings = {"90m", " 1,5 H ", "1h 30m", "90 minutes", "90\u00a0mins\u00a0", "5400 sec"})
    void readsABoundAsTyped(String text) {
        assertThat(WorkerSettings.hold(text)).hasMinutes(90);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1s 1m30s", "1s,90s", " 1 S; 1,5 min, ", "1000ms\n90 seconds"})
    void readsDelaysAsTyped(String text) {
        assertThat(WorkerSettings.nakDelays(text)).containsExactly(Duration.ofSeconds(1), Duration.ofSeconds(90));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "15", "soon", "-1m", "24h1s", "1 10 60s", "1,000s"})
    void refusesByName(String text) {
        assertThatThrownBy(() -> WorkerSettings.hold(text)).hasMessageStartingWith("penstock.hold must");
        assertThatThrownBy(() -> WorkerSettings.nakDelays(text)).hasMessageStartingWith("penstock.nak_delay must");
    }

    @Test
    void acceptsValuesUpToTheLimits() {
        assertThat(WorkerSettings.hold("1s")).hasSeconds(1);
        assertThat(WorkerSettings.hold("1 day")).hasHours(24);
        assertThat(WorkerSettings.nakDelays("0s ".repeat(32))).hasSize(32);
        assertThatThrownBy(() -> WorkerSettings.hold("999ms")).hasMessageContaining("from 1s");
        assertThatThrownBy(() -> WorkerSettings.nakDelays("1s ".repeat(33))).hasMessageContaining("1 to 32");
    }
}
