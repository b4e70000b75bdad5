package io.penstock.billing.payment;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RetryScheduleTest {
    private static final Instant DECLINED = Instant.parse("2027-04-01T09:00:00Z");

    @Test
    void aDeclineIsRetriedSevenTimesInFourWeeks() {
        assertThat(Stream.iterate(
                                RetrySchedule.next(DECLINED, DECLINED),
                                Optional::isPresent,
                                at -> RetrySchedule.next(DECLINED, at.orElseThrow()))
                        .limit(10)
                        .map(at -> Duration.between(DECLINED, at.orElseThrow()).toDays()))
                .containsExactly(1L, 3L, 5L, 7L, 14L, 21L, 28L);
    }

    @Test
    void aRetryWithinTwelveHoursOfALateOneIsSkipped() {
        Instant late = DECLINED.plus(Duration.ofHours(60));

        assertThat(RetrySchedule.next(DECLINED, late.minusSeconds(1))).contains(DECLINED.plus(Duration.ofDays(3)));
        assertThat(RetrySchedule.next(DECLINED, late)).contains(DECLINED.plus(Duration.ofDays(5)));
    }
}
