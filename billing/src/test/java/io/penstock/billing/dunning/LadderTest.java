package io.penstock.billing.dunning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.penstock.billing.dunning.Ladder.Position;
import io.penstock.billing.dunning.Ladder.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LadderTest {
    private static final Instant DUE = Instant.parse("2027-01-15T00:00:00Z");

    private final Ladder ladder = new Ladder(7, 14, 44);

    @Test
    void eachStepBeginsExactlyOnItsDay() {
        assertThat(ladder.at(DUE, null, DUE.minusNanos(1))).isNull();
        assertThat(step(day(0))).isEqualTo(Step.PAST_DUE);
        assertThat(step(day(7).minusNanos(1))).isEqualTo(Step.PAST_DUE);
        assertThat(step(day(7))).isEqualTo(Step.RESTRICTED);
        assertThat(step(day(14).minusNanos(1))).isEqualTo(Step.RESTRICTED);
        assertThat(step(day(14))).isEqualTo(Step.SUSPENDED);
        assertThat(step(day(44).minusNanos(1))).isEqualTo(Step.SUSPENDED);
        assertThat(step(day(44))).isEqualTo(Step.PENDING_DELETION);
        assertThat(step(day(4000))).isEqualTo(Step.PENDING_DELETION);
    }

    @Test
    void followingTheChangesVisitsEveryReminderOnceAndEnds() {
        assertThat(reminderDays(ladder)).containsExactly(0L, 3L, 6L, 7L, 8L, 9L, 12L, 14L, 21L, 28L, 35L, 41L, 44L);
        assertThat(reminderDays(new Ladder(null, null, null))).containsExactly(0L, 3L, 6L);
    }

    @Test
    void afterAJumpOnlyTheLatestReminderIsDue() {
        assertThat(ladder.at(DUE, null, day(30)))
                .isEqualTo(new Position(Step.SUSPENDED, day(14), Step.PENDING_DELETION, day(44), day(28), day(35)));
    }

    @Test
    void aDeclineMakesPastDueEarlyWithoutShorteningTheTerms() {
        assertThat(ladder.at(DUE, day(-14), day(-1)))
                .isEqualTo(new Position(Step.PAST_DUE, day(-14), Step.RESTRICTED, day(7), null, day(0)));
    }

    @Test
    void aLadderWithoutDaysNeverRestricts() {
        assertThat(new Ladder(null, null, null).at(DUE, null, day(400)))
                .isEqualTo(new Position(Step.PAST_DUE, DUE, null, null, day(6), null));
    }

    @Test
    void refusesDecreasingDays() {
        assertThatIllegalArgumentException().isThrownBy(() -> new Ladder(14, 7, 44));
    }

    private static List<Long> reminderDays(Ladder ladder) {
        List<Long> days = new ArrayList<>();
        Instant now = DUE;
        while (now != null) {
            Position position = ladder.at(DUE, null, now);
            days.add(Duration.between(DUE, position.reminderAt()).toDays());
            now = position.changesAt();
        }
        return days;
    }

    private Step step(Instant now) {
        return ladder.at(DUE, null, now).step();
    }

    private static Instant day(int days) {
        return DUE.plus(Duration.ofDays(days));
    }
}
