package io.penstock.protocol.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.protocol.jetstream.GoTime;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimingTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        @hourly                | UTC           | 2027-01-15T08:00:00Z     | 2027-01-15T09:00:00Z
        @weekly                | UTC           | 2027-01-15T08:00:00Z     | 2027-01-17T00:00:00Z
        @yearly                | UTC           | 2027-01-15T08:00:00Z     | 2028-01-01T00:00:00Z
        @every 1m30s           | UTC           | 2027-01-15T08:00:00.6Z   | 2027-01-15T08:01:31Z
        * * * * * *            | UTC           | 2027-01-15T08:00:00.9Z   | 2027-01-15T08:00:01Z
        5/20 10-12,50 ? * * *  | UTC           | 2027-01-15T08:12:45Z     | 2027-01-15T08:50:05Z
        0 0 0 29 FEB *         | UTC           | 2027-01-15T08:00:00Z     | 2028-02-29T00:00:00Z
        0 0 9 * * mon-wed      | UTC           | 2027-01-15T08:00:00Z     | 2027-01-18T09:00:00Z
        0 0 0 20 * sat         | UTC           | 2027-01-15T08:00:00Z     | 2027-01-16T00:00:00Z
        0 0 0 */10 * sat       | UTC           | 2027-01-16T08:00:00Z     | 2027-01-21T00:00:00Z
        0 30 2 * * *           | Europe/Berlin | 2027-03-27T02:00:00Z     | 2027-03-28T01:00:00Z
        0 30 2 * * *           | Europe/Berlin | 2027-03-28T01:00:00Z     | 2027-03-29T00:30:00Z
        0 30 2,3 * * *         | Europe/Berlin | 2027-03-28T01:00:00Z     | 2027-03-28T01:30:00Z
        @daily                 | America/Santiago | 2027-09-04T12:00:00Z  | 2027-09-05T04:00:00Z
        0 30 2 * * *           | Europe/Berlin | 2027-10-30T12:00:00Z     | 2027-10-31T00:30:00Z
        0 30 2 * * *           | Europe/Berlin | 2027-10-31T00:30:00Z     | 2027-11-01T01:30:00Z
        0 30 2 * * *           | Europe/Berlin | 2027-10-31T01:10:00Z     | 2027-11-01T01:30:00Z
        0 30 * * * *           | Europe/Berlin | 2027-10-31T00:30:00Z     | 2027-10-31T01:30:00Z
        """)
    void findsTheNextFiring(String pattern, String zone, Instant after, String expected) {
        assertThat(GoTime.format(Timing.parse(pattern, false).after(GoTime.nanos(after), ZoneId.of(zone))))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "* * * * *",
                "60 * * * * *",
                "* * * 0 * *",
                "* * * * * 7",
                "*/0 * * * * *",
                "5-1 * * * * *",
                "1-2-3 * * * * *",
                ", * * * * *",
                "* * * L * *",
                "@often",
                "@every",
                "@every 1",
                "@every -5s",
                "@at tomorrow",
                "@at 2027-02-30T00:00:00Z"
            })
    void refusesWhatIsNoPattern(String pattern) {
        assertThat(Timing.parse(pattern, false)).isNull();
    }
}
