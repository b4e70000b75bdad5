package io.penstock.localstack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ClockCommandTest {
    @Test
    void readsStepsAndTimes() {
        assertThat(ClockCommand.step(" 35 D")).isEqualTo(Duration.ofDays(35));
        assertThat(ClockCommand.step("90min")).isEqualTo(Duration.ofMinutes(90));
        assertThat(ClockCommand.time("2027-02-04")).isEqualTo("2027-02-04T00:00:00Z");
        assertThat(ClockCommand.time("2027-02-04T12:00+01:00")).isEqualTo("2027-02-04T11:00:00Z");
    }

    @Test
    void refusesWhatCouldBeMisread() {
        for (String step : new String[] {"1m", "1,5d", "35", "-1d"}) {
            assertThatThrownBy(() -> ClockCommand.step(step)).hasMessageContaining("such as 35d");
        }
        for (String time : new String[] {"04.02.2027", "2027-02-04T12:00:00"}) {
            assertThatThrownBy(() -> ClockCommand.time(time)).hasMessageContaining("--to takes");
        }
    }
}
