package io.penstock.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.chaos.check.ScheduleCheck.Job;
import io.penstock.chaos.check.ScheduleCheck.Outcome;
import io.penstock.chaos.check.ScheduleCheck.Run;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ScheduleCheckTest {
    private static final Instant DUE = Instant.ofEpochSecond(100);

    private static Run run(long sequence, long second) {
        return new Run(new Entry(sequence, "run", "", "job"), Instant.ofEpochSecond(second));
    }

    private static List<String> check(Outcome outcome, Run... runs) {
        Violations violations = new Violations();
        ScheduleCheck.check(Map.of("job", new Job(DUE, outcome)), List.of(runs), true, violations);
        return violations.list();
    }

    @Test
    void acceptsARedeliveryAndEitherEndOfAnUnansweredSchedule() {
        assertThat(check(Outcome.SCHEDULED, run(2, 100), run(2, 105))).isEmpty();
        assertThat(check(Outcome.UNKNOWN)).isEmpty();
        assertThat(check(Outcome.UNKNOWN, run(2, 100))).isEmpty();
    }

    @Test
    void findsAJobThatIsLostDoubledEarlyOrCancelled() {
        assertThat(check(Outcome.SCHEDULED)).singleElement().asString().contains("fired 0 times");
        assertThat(check(Outcome.UNKNOWN, run(2, 100), run(3, 100))).hasSize(1);
        assertThat(check(Outcome.SCHEDULED, run(2, 99)))
                .singleElement()
                .asString()
                .contains("was due");
        assertThat(check(Outcome.CANCELLED, run(2, 100))).hasSize(1);
        Run schedule = new Run(new Entry(1, "at", "NATS/1.0\r\nNats-Schedule: @daily\r\n\r\n", "job"), DUE);
        assertThat(check(Outcome.SCHEDULED, schedule))
                .singleElement()
                .asString()
                .contains("no firing");
    }
}
