package io.penstock.billing.metering;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.billing.usage.Usage;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeltaRuleTest {
    private static final Instant NOW = Instant.parse("2027-04-16T00:00:00Z");

    private static Usage egress(long bytes) {
        return Usage.only("egress_bytes", BigInteger.valueOf(bytes));
    }

    private static DeltaRule firstReport(Instant since, Instant from, Usage values) {
        DeltaRule rule = new DeltaRule(List.of(), NOW);
        rule.apply(new Report("n1", "b1", 1, NOW, List.of(new Report.Sample("A1", since, from, values)), 0));
        return rule;
    }

    /** Times are seconds before the report. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # counting since | unchanged until | spread from | estimated
                 900 |      900 |     900 | false
                 901 |      901 |     901 | true
                5000 |       10 |      10 | false
                  10 |     5000 |      10 | false
                  10 |       -5 |       0 | false
            34560000 | 34560000 | 5702400 | true
            """)
    void usageIsEstimatedAfterMoreThanFifteenMinutesOfSilence(long since, long from, long start, boolean estimated) {
        assertThat(firstReport(NOW.minusSeconds(since), NOW.minusSeconds(from), egress(5))
                        .deltas())
                .containsExactly(new DeltaRule.Delta(
                        "A1", NOW.minusSeconds(start), NOW, egress(5).withEstimated(estimated)));
    }

    @Test
    void countersFromBeforeTheRetentionAreKeptButNotBilled() {
        DeltaRule rule = firstReport(NOW.minus(Duration.ofDays(400)).minusMillis(1), NOW, egress(5));

        assertThat(rule.deltas()).isEmpty();
        assertThat(rule.skipped()).extracting(DeltaRule.Delta::usage).containsExactly(egress(5));
        assertThat(rule.changedCounters()).extracting(Counter::values).containsExactly(egress(5));
        assertThat(rule.findings()).extracting(Finding::reason).containsExactly(Finding.Reason.UNKNOWN_START);
    }

    @Test
    void trafficAboveTenPetabytesIsIgnored() {
        long most = 10_000_000_000_000_000L;
        DeltaRule refused = firstReport(NOW, NOW, egress(most + 1));

        assertThat(firstReport(NOW, NOW, egress(most)).deltas()).hasSize(1);
        assertThat(refused.findings()).extracting(Finding::reason).containsExactly(Finding.Reason.IMPLAUSIBLE);
        assertThat(refused.deltas()).isEmpty();
        assertThat(refused.changedCounters()).isEmpty();
    }

    @Test
    void betweenTwoReportsANodeHasTheLowerNumberOfConnections() {
        Counter counter = new Counter(
                new Counter.Key("A1", "b1", Instant.EPOCH),
                2,
                NOW.plusSeconds(10),
                Usage.NONE.withConnections(9),
                NOW,
                4);

        assertThat(Stream.of(-31, -30, 0, 5, 10, 11).map(second -> counter.connectionsAt(NOW.plusSeconds(second))))
                .containsExactly(0L, 4L, 4L, 4L, 9L, 0L);
    }
}
