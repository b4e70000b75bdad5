package io.penstock.protocol.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        50/s                   | 20
        50 per second          | 20
        50 Requests per Second | 20
        50 msgs/sec            | 20
        50 rps                 | 20
        50 a second            | 20
        600/m                  | 100
        600\u00a0/ min.        | 100
        600RPM                 | 100
        1,000/h                | 3600
        1 000 an hour          | 3600
        1k/s                   | 1
        0.5/s                  | 2000
        0,5/s                  | 2000
        0,500/s                | 2000
        100/10s                | 100
        900 per 15 minutes     | 1000
        24/day                 | 3600000
        """)
    void readsARateAsTyped(String text, long gapMillis) {
        assertThat(WorkerSettings.rateGap(" " + text + "\n")).isEqualTo(Duration.ofMillis(gapMillis));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ''          | a number for each second
        50          | a number for each second
        50s         | a number for each second
        -5/s        | a number for each second
        5/ms        | a number for each second
        5/month     | a number for each second
        5 0/s       | a number for each second
        5 MB/s      | a number for each second
        1.000/h     | without a point between thousands
        0/s         | from 1/h
        0/0s        | from 1/h
        5/0s        | from 1/h
        23/d        | from 1/h
        2,000,000/s | to 1,000,000/s
        """)
    void saysWhatIsWrongWithARate(String text, String cause) {
        assertThatThrownBy(() -> WorkerSettings.rateGap(text))
                .hasMessageStartingWith("penstock.rate must be ")
                .hasMessageContaining(cause);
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
