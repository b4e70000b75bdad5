package io.penstock.controlplane.monitoring.alert;

import static io.penstock.controlplane.testing.Refusals.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RuleFormsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            stream_bytes | above | 0 | |
            stream_bytes | above | -1 | | threshold
            stream_bytes | below | 1 | |
            stream_bytes | below | 0 | | threshold
            stream_bytes | above | 9007199254740991 | |
            stream_bytes | above | 9007199254740992 | | threshold
            stream_bytes | above | | 0 | threshold_percent
            stream_bytes | above | | 99 |
            stream_bytes | above | | 100 | threshold_percent
            stream_bytes | below | | 100 |
            stream_bytes | below | | 101 | threshold_percent
            consumer_redelivered | above | | 50 | threshold_percent
            | below | | | metric
            | above | | 50 | metric
            """)
    void aThresholdMustBeOneThatCanBeCrossed(
            String metric, String operator, BigDecimal threshold, BigDecimal percent, String field) {
        var form = new RuleResource.AlertRuleCreate(
                "r", null, null, metric, null, null, operator, threshold, percent, null, null);
        assertThat(refusal(() -> RuleForms.condition(form))).isEqualTo(field);
    }

    @Test
    void everyFieldReachesTheCondition() {
        var form = new RuleResource.AlertRuleCreate(
                "r", null, null, "consumer_lag", "S", "C", "below", BigDecimal.TEN, null, "5s", null);
        assertThat(RuleForms.condition(form))
                .isEqualTo(new Condition(List.of(), Metric.CONSUMER_LAG, "S", "C", true, 10L, null, "5s"));
    }
}
