package io.penstock.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.chaos.check.ClockCheck.Timer;
import io.penstock.chaos.check.ClockCheck.Trial;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class ClockCheckTest {
    private static final Duration DUE = Duration.ofSeconds(1);

    private final List<Trial> trials = new ArrayList<>();

    /** Plays trials as the fault does, every second one without the step. */
    private List<String> play(IntFunction<Trial> cluster) {
        do {
            trials.add(cluster.apply(trials.size()));
        } while (!ClockCheck.isDecided(trials));
        Violations violations = new Violations();
        ClockCheck.check("+1 h", trials, violations);
        return violations.list();
    }

    private static Trial trial(int number, boolean elected, Duration fired) {
        return new Trial(number % 2 == 0, elected, List.of(new Timer("ack_wait", DUE, fired)));
    }

    @Test
    void needsOneTrialWhenNothingMoves() {
        assertThat(play(number -> trial(number, false, DUE))).isEmpty();
        assertThat(trials).hasSize(1);
    }

    @Test
    void findsAnEarlyTimerAtOnce() {
        assertThat(play(number -> trial(number, false, DUE.minusMillis(1))))
                .containsExactly("F13: +1 h: ack_wait fired after 999 ms of 1000");
    }

    @Test
    void findsElectionsThatComeWithEveryStep() {
        assertThat(play(number -> trial(number, number % 2 == 0, DUE)))
                .containsExactly("F13: +1 h: an election each time, and never without the step");
    }

    @Test
    void findsATimerThatIsLateWithEveryStep() {
        assertThat(play(number -> trial(number, false, number % 2 == 0 ? null : DUE)))
                .containsExactly("F13: +1 h: a late ack_wait each time, and never without the step");
    }

    @Test
    void doesNotBlameTheClockForAnElectionByChance() {
        assertThat(play(number -> trial(number, number == 0, DUE))).isEmpty();
    }

    @Test
    void doesNotBlameTheClockForAMachineThatIsBusyAllTheTime() {
        assertThat(play(number -> trial(number, true, null))).isEmpty();
    }
}
