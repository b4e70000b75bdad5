package io.penstock.controlplane.monitoring.history;

import static io.penstock.controlplane.activity.sample.Infos.START;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.activity.sample.SeriesKey;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SeriesChoiceTest {
    private static final SeriesKey A = SeriesKey.of("A");
    private static final SeriesKey B = SeriesKey.of("B");
    private static final SeriesKey C = SeriesKey.of("C");
    private static final SeriesChoice NOTHING = new SeriesChoice(List.of(), List.of());

    @Test
    void theBusiestGetTheFreePlaces() {
        assertThat(SeriesChoice.of(Map.of(), Map.of(A, 0.0, B, 1.0, C, 9.0), true, 2, START))
                .isEqualTo(new SeriesChoice(List.of(C, B), List.of()));
    }

    @Test
    void aDeletedStreamKeepsItsSeriesUntilThePlaceIsNeeded() {
        assertThat(SeriesChoice.of(Map.of(A, START), Map.of(B, 0.0), true, 2, START)
                        .evicted())
                .isEmpty();
        assertThat(SeriesChoice.of(Map.of(A, START), Map.of(B, 0.0), true, 1, START))
                .isEqualTo(new SeriesChoice(List.of(B), List.of(A)));
    }

    @Test
    void aStreamThatAnIncompleteSampleLacksKeepsItsSeries() {
        assertThat(SeriesChoice.of(Map.of(A, START), Map.of(B, 5.0), false, 1, START))
                .isEqualTo(NOTHING);
    }

    @Test
    void anIdleStreamGivesWayToABusyOneAfterADay() {
        Instant day = START.plus(SeriesChoice.EVICTABLE_AFTER);
        Map<SeriesKey, Instant> recorded = Map.of(A, START);

        assertThat(SeriesChoice.of(recorded, Map.of(A, 0.0, B, 5.0), true, 1, day))
                .isEqualTo(NOTHING);
        assertThat(SeriesChoice.of(recorded, Map.of(A, 0.0, B, 0.0), true, 1, day.plusSeconds(1)))
                .isEqualTo(NOTHING);
        assertThat(SeriesChoice.of(recorded, Map.of(A, 0.0, B, 5.0), true, 1, day.plusSeconds(1)))
                .isEqualTo(new SeriesChoice(List.of(B), List.of(A)));
    }
}
