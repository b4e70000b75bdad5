package io.penstock.controlplane.monitoring.history;

import static io.penstock.controlplane.activity.sample.Infos.START;
import static io.penstock.controlplane.activity.sample.Infos.consumer;
import static io.penstock.controlplane.activity.sample.Infos.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.activity.sample.InboundConnector;
import io.penstock.controlplane.activity.sample.Infos;
import io.penstock.controlplane.activity.sample.SeriesKey;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.activity.sample.Traffic;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** From samples to charts, with the rows in a map. */
class StepTest {
    private static final Instant LONG_AGO = START.minus(Duration.ofDays(9));
    private static final SeriesKey STREAM = SeriesKey.of("S");
    private static final SeriesKey CONSUMER = new SeriesKey("S", "c");

    private record Row(SeriesKey key, Resolution resolution, Instant start) {}

    private final Map<Row, Bucket> rows = new HashMap<>();
    private Optional<StoredSample> stored = Optional.empty();
    private Optional<Instant> quietUntil = Optional.empty();
    private List<InboundConnector> connectors = List.of();
    private boolean trafficWakes;
    private Duration wait = Duration.ofMinutes(1);

    @Test
    void recordsAnInboundConnectorWithAGapAtItsReset() {
        long[] copied = {600, 720, 0, 60};
        for (int minute = 0; minute < copied.length; minute++) {
            connectors = List.of(new InboundConnector("conn_1", "S", copied[minute], 10L * minute, null));
            sample(minute * 60, List.of());
        }

        SeriesKey key = new SeriesKey("S", "connector-conn_1");
        assertThat(means(key, Metric.ACKS, 3)).containsExactly(2.0, null, 1.0);
        assertThat(means(key, Metric.LAG_MESSAGES, 3)).containsExactly(10.0, 20.0, 30.0);
    }

    @Test
    void rollsUpMeansAndPeaks() {
        long total = 0;
        for (int minute = 0; minute <= 10; minute++) {
            total += minute == 4 ? 6_000 : 60;
            sample(minute * 60, List.of(node("a", total)));
        }

        assertThat(means(SeriesKey.ACCOUNT, Metric.MESSAGES_IN, 5)).containsExactly(1.0, 1.0, 1.0, 100.0, 1.0);
        Chart.Line tenMinutes = line(SeriesKey.ACCOUNT, Metric.MESSAGES_IN, Resolution.TEN_MINUTES, 10);
        assertThat(tenMinutes.mean().getFirst()).isBetween(10.899, 10.901);
        assertThat(tenMinutes.peak()).containsExactly(100.0);
    }

    @Test
    void aNodeThatRestartsOrReturnsGivesAGapAndNoSpike() {
        sample(0, List.of(node("a", 0), node("b", 1_000_000)));
        sample(60, List.of(node("a", 60), node("b", 1_000_060)));
        sample(120, List.of(node("a", 120)));
        sample(180, List.of(node("a", 180)));
        sample(240, List.of(node("a", 240), node("b", 1_000_120)));
        sample(300, List.of(node("a", 300), Infos.node("b2", START.plusSeconds(250), 1, 5)));

        assertThat(means(SeriesKey.ACCOUNT, Metric.MESSAGES_IN, 5)).containsExactly(2.0, null, 1.0, null, null);
        assertThat(means(SeriesKey.ACCOUNT, Metric.CONNECTIONS, 5)).containsExactly(2.0, 1.0, 1.0, 2.0, 2.0);
        assertThat(stored.orElseThrow().snapshot().account().totals().messagesIn())
                .isEqualTo(180);
    }

    @Test
    void aNodeThatHasJustLoadedTheAccountCountsFromZero() {
        sample(0, List.of(node("a", 0)));
        sample(60, List.of(node("a", 0), Infos.node("b", START.plusSeconds(30), 1, 120)));

        assertThat(means(SeriesKey.ACCOUNT, Metric.MESSAGES_IN, 1)).containsExactly(2.0);
    }

    @Test
    void aNewLeaderOrAResetGivesAGapInTheCountersThatStartAgain() {
        String newLeader = "'counted_since':'2026-12-01T00:01:30Z'";
        sample(0, List.of(), worked(0, "{'redeliveries':500}"));
        sample(60, List.of(), worked(60, "{'redeliveries':560}"));
        sample(120, List.of(), worked(120, "{'redeliveries':9000," + newLeader + "}"));
        sample(180, List.of(), worked(3, "{'redeliveries':9120," + newLeader + "}"));

        assertThat(means(CONSUMER, Metric.MESSAGES_OUT, 3)).containsExactly(1.0, 1.0, null);
        for (SeriesKey key : List.of(CONSUMER, STREAM, SeriesKey.ACCOUNT)) {
            assertThat(means(key, Metric.REDELIVERIES, 3)).containsExactly(1.0, null, 2.0);
        }
    }

    @Test
    void aStreamThatIsMadeAgainCountsItsMessagesAndNotItsFirstSequence() {
        sample(0, List.of(), stream("S", "{'state':{'last_seq':10}}"));
        sample(
                60,
                List.of(),
                stream("S", "{'created':'2026-12-01T00:00:30Z','state':{'last_seq':9000060,'messages':60}}"));

        assertThat(means(STREAM, Metric.MESSAGES_IN, 1)).containsExactly(1.0);
    }

    @Test
    void theTimeWithoutASamplerStaysAGap() {
        sample(0, List.of(node("a", 0)));
        sample(60, List.of(node("a", 60)));
        sample(300, List.of(node("a", 900_000)));
        sample(360, List.of(node("a", 900_060)));

        assertThat(means(SeriesKey.ACCOUNT, Metric.MESSAGES_IN, 6)).containsExactly(1.0, null, null, null, null, 1.0);
        assertThat(means(SeriesKey.ACCOUNT, Metric.STORAGE_BYTES, 6))
                .containsExactly(1000.0, null, null, null, 1000.0, 1000.0);
    }

    @Test
    void anIdleHourIsNoGapAndTakesFewRows() {
        wait = Duration.ofHours(1);
        sample(0, List.of(idle(7)));
        rows.clear();
        sample(3600, List.of(idle(7)));

        assertThat(means(SeriesKey.ACCOUNT, Metric.MESSAGES_IN, 60)).isEqualTo(Collections.nCopies(60, 0.0));
        assertThat(rows).hasSize(7);
        assertThat(stored.orElseThrow().idleSince()).isEqualTo(START);
    }

    @Test
    void theTrafficOfAWokenAccountIsNotSpreadOverItsRest() {
        wait = Duration.ofHours(1);
        sample(0, List.of(idle(0)));
        sample(60, List.of(idle(0)));
        quietUntil = Optional.of(START.plusSeconds(240));
        sample(300, List.of(idle(600)));

        assertThat(means(SeriesKey.ACCOUNT, Metric.MESSAGES_IN, 5)).containsExactly(0.0, 0.0, 0.0, 0.0, 10.0);
        assertThat(stored.orElseThrow().idle()).isFalse();
    }

    @Test
    void silentClientsLeaveAnAccountIdleOnlyWhileTheirTrafficWouldWakeIt() {
        sample(0, List.of(node("a", 5)));
        sample(60, List.of(node("a", 5)));
        assertThat(stored.orElseThrow().idle()).isFalse();

        trafficWakes = true;
        sample(120, List.of(node("a", 5)));
        assertThat(stored.orElseThrow().idle()).isTrue();
        sample(180, List.of(node("a", 6)));
        assertThat(stored.orElseThrow().idle()).isFalse();
    }

    @Test
    void idleAccountsWaitLongerAndLargeOnesByWhatTheyCost() {
        Pace pace = new Pace(Duration.ofMinutes(1), Duration.ofHours(1));
        Duration minute = pace.shortest(false, Duration.ofSeconds(3));

        assertThat(pace.planned(minute, Duration.ZERO)).hasMinutes(1);
        assertThat(pace.planned(minute, Duration.ofMinutes(5))).hasMinutes(20);
        assertThat(pace.planned(minute, Duration.ofDays(9))).hasHours(1);
        assertThat(pace.planned(pace.shortest(true, Duration.ofSeconds(30)), Duration.ZERO))
                .hasMinutes(5);
        assertThat(pace.afterFailures(100)).hasMinutes(16);
    }

    private static StreamSample worked(long delivered, String status) {
        return stream("S", "{}", consumer("c", "{'delivered':{'consumer_seq':" + delivered + "}}", status, 0));
    }

    private static Traffic.Node node(String id, long messages) {
        return Infos.node(id, LONG_AGO, 1, messages);
    }

    private static Traffic.Node idle(long messages) {
        return Infos.node("a", LONG_AGO, 0, messages);
    }

    private void sample(int second, List<Traffic.Node> nodes, StreamSample... streams) {
        Instant now = START.plusSeconds(second);
        Step step = Step.of(stored, Infos.sample(now, nodes, streams), connectors, quietUntil, trafficWakes);
        stored = Optional.of(new StoredSample(step.snapshot(), step.idleSince(), Pace.continuesUntil(now, wait)));
        for (SeriesKey key : step.latest().keySet()) {
            step.buckets(key)
                    .forEach(bucket ->
                            rows.merge(new Row(key, bucket.resolution(), bucket.start()), bucket, Bucket::plus));
        }
    }

    private List<Double> means(SeriesKey key, Metric metric, int minutes) {
        return line(key, metric, Resolution.MINUTE, minutes).mean();
    }

    private Chart.Line line(SeriesKey key, Metric metric, Resolution resolution, int minutes) {
        List<Bucket> buckets = new ArrayList<>();
        rows.forEach((row, bucket) -> {
            if (row.key().equals(key) && row.resolution() == resolution) {
                buckets.add(bucket);
            }
        });
        return Chart.of(resolution, START, START.plusSeconds(60L * minutes), Metric.of(key.kind()), buckets)
                .lines()
                .get(metric);
    }
}
