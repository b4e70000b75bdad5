package io.penstock.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"' 90s '|PT90S", "10 min|PT10M", "1,5H|PT90M", "1h 30m|PT90M", "7d|PT168H", "5\u00a0s|PT5S"})
    void readsWhatPeopleType(String text, Duration expected) {
        assertThat(Durations.parseTyped(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"10", "1,000s", "1 0s", "-5s", "''", "3 weeks", "9999999999d"})
    void refusesWhatCouldBeMisread(String text) {
        assertThatThrownBy(() -> Durations.parseTyped(text)).hasMessageStartingWith("\"" + text + "\" is not a time");
    }

    @ParameterizedTest
    @CsvSource({
        "1s,PT1S",
        "1m30s,PT1M30S",
        "250ms,PT0.25S",
        "1.5h,PT1H30M",
        "-2s,PT-2S",
        "0,PT0S",
        "1us,PT0.000001S",
        "3ns,PT0.000000003S",
        ".5s,PT0.5S"
    })
    void reads(String text, Duration expected) {
        assertThat(Durations.parse(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "PT2M,2m0s",
        "PT1H,1h0m0s",
        "PT1.5S,1.5s",
        "PT0.25S,250ms",
        "PT0S,0s",
        "PT0.0000015S,1.5µs",
        "PT0.000000005S,5ns",
        "PT26H3M4.5S,26h3m4.5s",
        "PT-1S,-1s"
    })
    void writes(Duration duration, String expected) {
        assertThat(Durations.format(duration)).isEqualTo(expected);
    }

    @Test
    void readsTheLongestDurationExactly() {
        Duration longest = Duration.ofNanos(Long.MAX_VALUE);

        assertThat(Durations.parse(Durations.format(longest))).isEqualTo(longest);
        assertThatThrownBy(() -> Durations.parse("2562047h47m16.854775808s")).hasMessageContaining("invalid duration");
    }

    @Test
    void readsDaysOnlyWhenAsked() {
        assertThat(Durations.parseWithDays("1.5d1h")).isEqualTo(Duration.ofHours(37));
        assertThatThrownBy(() -> Durations.parse("1d")).hasMessageContaining("unknown unit");
    }

    @ParameterizedTest
    @CsvSource({".s", "1.2.3s", "--1s", "'1,5s'", "1 s", "1e3s", "99999999999999999999ns"})
    void refusesMalformedNumbers(String text) {
        assertThatThrownBy(() -> Durations.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void saysWhatIsWrong() {
        assertThatThrownBy(() -> Durations.parse("5")).hasMessage("time: missing unit in duration \"5\"");
        assertThatThrownBy(() -> Durations.parse("5x")).hasMessage("time: unknown unit \"x\" in duration \"5x\"");
        assertThatThrownBy(() -> Durations.parse("")).hasMessage("time: invalid duration \"\"");
        assertThatThrownBy(() -> Durations.parse("s")).hasMessage("time: invalid duration \"s\"");
    }
}
