package io.penstock.billing.budget;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.billing.money.BillingPeriod;
import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BudgetRulesTest {
    private static final Instant NOW = Instant.parse("2027-04-16T00:00:00Z");

    private static Budget budget(long amount, List<Long> thresholds, List<String> recipients) {
        Budget budget = Budget.create("org_1", "USD", NOW);
        new BudgetForm("Cap", null, amount, thresholds, null, recipients).writeTo(budget, List.of());
        return budget;
    }

    @Test
    void aThresholdIsReachedByTheFirstMinorUnitThatIsNotBelowIt() {
        Budget budget = budget(101, null, null);

        assertThat(Stream.of(50L, 51L, 80L, 81L, 100L, 101L).map(budget::thresholdsReachedBy))
                .containsExactly(
                        List.of(), List.of(50), List.of(50), List.of(50, 80), List.of(50, 80), List.of(50, 80, 100));
        assertThat(budget.action).isEqualTo(Action.ALERT);
    }

    /** The amount is 1000. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # spent and traffic when armed | spent and traffic now | credited
               0 |    0 | 1099 | 1099 |   0
               0 |    0 | 1100 | 1100 |   0
               0 |    0 | 1101 | 1101 |   1
             900 |  400 | 1500 | 1000 | 400
             900 |  400 | 1500 |  430 |  30
            2000 | 2000 | 2100 | 2100 |   0
            2000 | 2000 | 2107 | 2107 |   7
            """)
    void onlyNewTrafficBeyondATenthIsAnOvershoot(
            long armedSpent, long armedTraffic, long spent, long traffic, long credited) {
        Budget budget = budget(1000, null, null);
        budget.armedSpent = armedSpent;
        budget.armedTraffic = armedTraffic;

        assertThat(budget.overshoot(spent, traffic)).isEqualTo(credited);
    }

    @Test
    void aNewMonthKeepsOnlyTheSettingsAndALift() {
        Budget budget = budget(1000, null, null);
        budget.fired = List.of(50);
        budget.forecastFired = true;
        budget.enforced = true;
        budget.armedSpent = 7;
        budget.armedTraffic = 5;
        budget.settleAt = NOW;
        budget.liftedUntil = NOW;

        budget.startPeriod(BillingPeriod.parse("2027-05"));

        assertThat(budget)
                .extracting("period", "fired", "forecastFired", "enforced", "armedSpent", "armedTraffic", "settleAt")
                .containsExactly("2027-05", List.of(), false, false, 0L, 0L, null);
        assertThat(budget.isLifted(NOW.minusMillis(1))).isTrue();
        assertThat(budget.isLifted(NOW)).isFalse();
    }

    @Test
    void takesTenThresholdsAndTenRecipients() {
        List<Long> thresholds = LongStream.rangeClosed(1, 11).boxed().toList();
        List<String> recipients =
                thresholds.stream().map(i -> i + "@example.com").toList();

        Budget largest = budget(1_000_000_000_000L, thresholds.subList(0, 10), recipients.subList(0, 10));

        assertThat(largest.thresholds).hasSize(10);
        assertThat(largest.recipients).hasSize(10);
        assertThat(budget(1, List.of(1000L), null).thresholds).containsExactly(1000);
        assertThatThrownBy(() -> budget(1, thresholds, null)).hasMessageStartingWith("thresholds");
        assertThatThrownBy(() -> budget(1, List.of(1001L), null)).hasMessageStartingWith("thresholds");
        assertThatThrownBy(() -> budget(1, null, recipients)).hasMessageStartingWith("recipients");
        assertThatThrownBy(() -> budget(1_000_000_000_001L, null, null)).hasMessageStartingWith("amount");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            THROTTLE     | publishing is slowed to 100 messages and 100 KiB a second on each node
            BLOCK_GROWTH | streams accept no messages
            STOP_PUBLISH | clients cannot publish
            STOP_ALL     | clients cannot connect
            """)
    void mailsSayWhatIsRestrictedAndWhere(Action action, String effect) {
        Budget budget = budget(1, null, null);
        budget.action = action;
        assertThat(BudgetMail.effect(budget)).isEqualTo(effect + " in any of your accounts");

        budget.projectId = "proj_1";
        assertThat(BudgetMail.effect(budget)).isEqualTo(effect + " in the project's accounts");
    }
}
