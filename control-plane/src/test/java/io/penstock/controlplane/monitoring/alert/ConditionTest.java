package io.penstock.controlplane.monitoring.alert;

import static io.penstock.controlplane.testing.SampleOf.account;
import static io.penstock.controlplane.testing.SampleOf.consumer;
import static io.penstock.controlplane.testing.SampleOf.stream;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.monitoring.advisor.Finding;
import io.penstock.controlplane.monitoring.advisor.FindingKind;
import io.penstock.controlplane.monitoring.advisor.Review;
import io.penstock.controlplane.monitoring.advisor.SampleIndex;
import io.penstock.controlplane.monitoring.advisor.Target;
import io.penstock.controlplane.testing.SampleOf;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a threshold says of a sample. */
class ConditionTest {
    private static final Condition.State RECOVERED = new Condition.State.Ended(AlertEntity.Resolution.RECOVERED);
    private static final Target STREAM = Target.ofStream("S");
    private static final Target CONSUMER = Target.ofConsumer("S", "C");

    @Test
    void aStreamWithoutALeaderFiresThoughItsStateIsUnknown() {
        var lost = new StreamSample(
                new StreamInfo(SampleOf.json("config:{name:'S'}")), SampleOf.json(""), List.of(), false);
        var finding = new Finding(
                FindingKind.STREAM_UNAVAILABLE,
                Finding.Severity.CRITICAL,
                Target.ofStream("S"),
                "",
                "",
                List.of(),
                "",
                List.of(),
                "");
        var seen = Condition.Seen.of(
                new SampleIndex(SampleOf.account(0, lost)),
                List.of(new Review.Entry(finding, SampleOf.START, true, null, List.of())),
                0);
        var any = new Condition(List.of(), null, null, null, false, null, null, "0s");
        assertThat(any.candidates(seen).map(one -> any.state(one, seen)))
                .singleElement()
                .isInstanceOf(Condition.State.Holds.class);
    }

    @Test
    void aStandbyCopyCrossesNoThreshold() {
        var mirror = SampleOf.stream("", "", SampleOf.consumer("standby:true,num_ack_pending:9", ""));
        var seen = Condition.Seen.of(new SampleIndex(SampleOf.account(0, mirror)), List.of(), 0);
        var rule = new Condition(List.of(), Metric.CONSUMER_ACK_PENDING, null, null, false, 1L, null, "0s");
        assertThat(rule.candidates(seen).map(one -> rule.state(one, seen)))
                .singleElement()
                .isInstanceOf(Condition.State.Ended.class);
    }

    @Test
    void aShareHoldsAboveItsEdgeAndNeverWithoutALimit() {
        Condition full = new Condition(List.of(), Metric.STREAM_BYTES, null, null, false, null, 80, "0s");
        assertThat(state(full, STREAM, account(0, stream("state:{bytes:800000}", ""))))
                .isEqualTo(RECOVERED);
        assertThat(state(full, STREAM, account(0, stream("state:{bytes:900000}", "")))
                        .toString())
                .contains("The size is above 80 % of the limit", "The size of stream S is 878 KiB, 90 % of the limit.");
        assertThat(state(full, STREAM, account(0, stream("config:{max_bytes:-1}", ""))))
                .isEqualTo(RECOVERED);
    }

    @Test
    void theFullestTierDecides() {
        JsonNode usage = SampleOf.json(
                "storage:100,limits:{max_storage:0},tiers:{R1:{storage:10,limits:{max_storage:1000}},R3:{storage:90,limits:{max_storage:100}}}");
        Sample sample = new Sample("acct", SampleOf.START, List.of(), true, 0, usage, Optional.empty());
        assertThat(state(
                        new Condition(List.of(), Metric.STORAGE_BYTES, null, null, false, null, 80, "0s"),
                        Target.account(),
                        sample))
                .isInstanceOf(Condition.State.Holds.class);
    }

    @Test
    void missingDataIsNeitherARecoveryNorAZero() {
        Condition.State unknown = new Condition.State.Unknown();
        assertThat(state(above(Metric.CONSUMER_LAG), CONSUMER, SampleOf.unlisted(0)))
                .isEqualTo(unknown);
        assertThat(state(above(Metric.CONSUMER_LAG_SECONDS), CONSUMER, account(0, stream("", "", consumer("", "")))))
                .isEqualTo(unknown);
        assertThat(state(
                        new Condition(List.of(), Metric.CONNECTIONS, null, null, true, 1L, null, "0s"),
                        Target.account(),
                        account(0)))
                .isEqualTo(unknown);
        assertThat(state(above(Metric.CONSUMER_LAG), CONSUMER, account(0, stream("", ""))))
                .isEqualTo(new Condition.State.Ended(AlertEntity.Resolution.DELETED));
    }

    @Test
    void coversDurableConsumersUnlessItNamesOne() {
        Sample sample =
                account(0, stream("", "", consumer("", ""), consumer("name:'E',config:{durable_name:null}", "")));
        assertThat(above(Metric.CONSUMER_LAG).candidates(seen(sample)).map(Condition.Subject::target))
                .containsExactly(CONSUMER);
        assertThat(state(
                        new Condition(List.of(), Metric.CONSUMER_LAG, "S", "E", false, 0L, null, "0s"),
                        CONSUMER,
                        sample))
                .isEqualTo(new Condition.State.Ended(AlertEntity.Resolution.RULE_CHANGED));
    }

    @Test
    void warnsOfARuleThatCannotFireButNotOnMissingData() {
        Sample sample = account(0, stream("", "", consumer("", "")));
        Condition lag = new Condition(List.of(), Metric.CONSUMER_LAG, "S", "c", false, 1L, null, "0s");
        assertThat(warning(lag, sample)).endsWith("there is no consumer c. Did you mean C?");
        assertThat(warning(lag, SampleOf.unlisted(0))).isEmpty();
        assertThat(warning(
                        new Condition(List.of(), Metric.STREAM_BYTES, null, null, false, 999_999L, null, "0s"), sample))
                .isEmpty();
        assertThat(warning(
                        new Condition(List.of(), Metric.STREAM_BYTES, null, null, false, 1_000_000L, null, "0s"),
                        sample))
                .endsWith("the limit of 1 MB.");
        assertThat(warning(
                        new Condition(List.of("credential_unused"), null, "S", null, false, null, null, "0s"), sample))
                .endsWith("is about a stream.");
    }

    private static String warning(Condition condition, Sample sample) {
        return RuleWarnings.of(condition, new SampleIndex(sample)).orElse("");
    }

    private static Condition above(Metric metric) {
        return new Condition(List.of(), metric, null, null, false, 10L, null, "0s");
    }

    private static Condition.Seen seen(Sample sample) {
        return Condition.Seen.of(new SampleIndex(sample), List.of(), 100);
    }

    private static Condition.State state(Condition condition, Target target, Sample sample) {
        return condition.state(new Condition.Subject(condition.metric().code(), target), seen(sample));
    }

    @ParameterizedTest
    @ValueSource(strings = {"limits:{max_ack_pending:100}", "tiers:{R3:{limits:{max_ack_pending:100}}}"})
    void theAccountsLowerAckWindowIsTheLimit(String usage) {
        var streams = List.of(stream("", "", consumer("num_ack_pending:90", "")));
        Sample sample = new Sample("acct", SampleOf.START, streams, true, 1, SampleOf.json(usage), Optional.empty());
        var rule = new Condition(List.of(), Metric.CONSUMER_ACK_PENDING, null, null, false, null, 80, "0s");
        assertThat(state(rule, CONSUMER, sample).toString()).contains("90 % of the limit");
    }

    @ParameterizedTest
    @CsvSource({
        "STORAGE_BYTES, 70",
        "MEMORY_BYTES, 30",
        "STREAM_BYTES, 1000",
        "STREAM_MESSAGES, 10",
        "CONSUMER_LAG, 9",
        "CONSUMER_ACK_PENDING, 4",
        "CONSUMER_REDELIVERED, 2"
    })
    void aMetricFiresOnEitherSideOfItsThresholdButNotOnIt(Metric metric, long value) {
        for (long threshold = value - 1; threshold <= value + 1; threshold++) {
            assertThat(fires(metric, false, threshold, null))
                    .as("above %d", threshold)
                    .isEqualTo(value > threshold);
            assertThat(fires(metric, true, threshold, null))
                    .as("below %d", threshold)
                    .isEqualTo(value < threshold);
        }
    }

    @ParameterizedTest
    @CsvSource({"STORAGE_BYTES, 70", "MEMORY_BYTES, 15", "STREAM_MESSAGES, 25"})
    void aShareIsOfTheMetricsOwnLimit(Metric metric, int percent) {
        assertThat(fires(metric, false, null, percent - 1)).isTrue();
        assertThat(fires(metric, false, null, percent)).isFalse();
    }

    private static boolean fires(Metric metric, boolean below, Long threshold, Integer percent) {
        var streams = List.of(
                stream("config:{max_msgs:40}", "", consumer("num_pending:5,num_ack_pending:4,num_redelivered:2", "")));
        JsonNode usage = SampleOf.json("storage:70,memory:30,limits:{max_storage:100,max_memory:200}");
        var seen = seen(new Sample("acct", SampleOf.START, streams, true, 1, usage, Optional.empty()));
        var rule = new Condition(List.of(), metric, null, null, below, threshold, percent, "0s");
        return rule.candidates(seen).anyMatch(one -> rule.state(one, seen) instanceof Condition.State.Holds);
    }

    @ParameterizedTest
    @CsvSource({"S, true", "T, false", "GONE, false"})
    void aRuleThatNamesAStreamFiresOnlyOnIt(String named, boolean fires) {
        var rule = new Condition(List.of(), Metric.STREAM_BYTES, named, null, false, 1L, null, "0s");
        Sample sample = account(0, stream("", ""), stream("config:{name:'T'}", ""));
        assertThat(state(rule, STREAM, sample) instanceof Condition.State.Holds).isEqualTo(fires);
    }

    @Test
    void storageDoesNotRecoverWhileARegionIsAway() {
        JsonNode usage = SampleOf.json("storage:0,missing_regions:['west']");
        Sample sample = new Sample("acct", SampleOf.START, List.of(), true, 0, usage, Optional.empty());
        assertThat(state(above(Metric.STORAGE_BYTES), Target.account(), sample))
                .isEqualTo(new Condition.State.Unknown());
    }

    @ParameterizedTest
    @CsvSource({
        "STREAM_BYTES, s, , false, 1, , there is no stream s. Did you mean S?",
        "STREAM_BYTES, cache, , false, 1, , there is no stream cache. Did you mean KV_cache?",
        "STREAM_BYTES, GONE, , false, 1, , there is no stream GONE.",
        "STREAM_BYTES, S, , true, 2000000, ,",
        "STREAM_BYTES, S, , false, , 80,",
        "STREAM_BYTES, , , false, 2000000, ,",
        "STREAM_MESSAGES, S, , false, , 80, a percentage needs a limit",
        "STORAGE_BYTES, , , false, , 80,",
        "CONSUMER_LAG, , C, false, 5000, ,",
        "CONSUMER_LAG, KV_cache, C, false, 1, , there is no consumer C.",
        "CONSUMER_ACK_PENDING, , , false, 999, ,",
        "CONSUMER_ACK_PENDING, , , false, 1000, , its threshold is not below the limit"
    })
    void saysWhyARuleOnAMetricCannotFire(
            Metric metric, String named, String reader, boolean below, Long threshold, Integer percent, String why) {
        Sample sample =
                account(0, stream("", "", consumer("", "")), stream("config:{name:'KV_cache',max_bytes:-1}", ""));
        String warning =
                warning(new Condition(List.of(), metric, named, reader, below, threshold, percent, "0s"), sample);
        assertThat(warning).matches(why == null ? "" : Pattern.quote("The rule cannot fire: " + why) + ".*");
    }

    @ParameterizedTest
    @CsvSource({"CONSUMER_STUCK, , false", "CONSUMER_STUCK, C, false", "STREAM_FULL, , false", "STREAM_FULL, C, true"})
    void aFindingOnAStreamNeverFiresForAConsumer(FindingKind kind, String reader, boolean warns) {
        var rule = new Condition(List.of(kind.code()), null, "S", reader, false, null, null, "0s");
        assertThat(warning(rule, account(0, stream("", "", consumer("", "")))))
                .isEqualTo(warns ? "The rule cannot fire: none of its kinds of finding is about a consumer." : "");
    }
}
