package io.penstock.controlplane.monitoring.history;

import static io.penstock.controlplane.activity.sample.Infos.START;
import static io.penstock.controlplane.activity.sample.Infos.consumer;
import static io.penstock.controlplane.activity.sample.Infos.stream;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.activity.sample.Infos;
import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.activity.sample.Snapshots;
import io.penstock.controlplane.testing.SampleOf;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExpositionTest {
    private static final String LABELS = "account=\"prod\",account_id=\"acct\"";

    private Sample sample = Infos.sample(
            START,
            List.of(Infos.node("a", START, 3, 0)),
            stream("S", "{'state':{'messages':5}}", consumer("a\"},x=\"ä", "{'num_pending':4}", "{}", 90)),
            stream("T", "{}"));

    @Test
    void labelValuesStayText() {
        assertThat(text(new Exposition(1, true, true), 0))
                .contains(
                        "penstock_account_connections{" + LABELS + "} 3.0\n",
                        "penstock_stream_messages{" + LABELS + ",stream=\"S\"} 5.0\n",
                        "penstock_consumer_lag_seconds{" + LABELS + ",consumer=\"a\\\"},x=\\\"ä\",stream=\"S\"} 90.0\n")
                .endsWith("# EOF\n");
    }

    @Test
    void showsLossesMirrorLagAndSitesAndOmitsWhatTheBrokerDidNotReport() {
        sample = SampleOf.account(
                0,
                SampleOf.stream(
                        "failover:{copied_at:'2030-01-10T00:00:00Z'},ts:'2030-01-10T00:00:08Z'",
                        "discarded:2,refused_without_reply:3,mirror:{lag:4,lag_time:1500000000}",
                        SampleOf.consumer("", "dead_letters:{stored:6,waiting:7}")));
        assertThat(text(new Exposition(1, true, true), 0).replaceAll("\\{.*}", ""))
                .contains(
                        "stream_discarded_messages_total 2.0",
                        "stream_refused_messages_total 3.0",
                        "stream_mirror_lag_messages 4.0",
                        "stream_mirror_lag_seconds 1.5",
                        "stream_failover_age_seconds 8.0",
                        "consumer_dead_letters_total 6.0",
                        "consumer_waiting_dead_letters 7.0",
                        "edge_site_connected 0.0")
                .doesNotContain("expired_unread");
    }

    @Test
    void leavesOutWhatTheCallerMayNotSee() {
        assertThat(text(new Exposition(1, false, false), 0))
                .contains("penstock_account_connections{" + LABELS + "} 3.0\n")
                .doesNotContain("penstock_stream", "penstock_consumer", "omitted");
    }

    @Test
    void saysHowManyStreamsTheBoundLeftOut() {
        assertThat(text(new Exposition(Exposition.MOST_ROWS, true, true), 0))
                .contains("penstock_account_omitted_streams{" + LABELS + "} 1.0\n")
                .doesNotContain("stream=\"T\"");
    }

    @Test
    void anOverdueSampleGivesNoFigures() {
        assertThat(text(new Exposition(1, true, true), 61).lines().filter(line -> !line.startsWith("#")))
                .containsExactly("penstock_account_sampled{" + LABELS + "} 0.0");
    }

    @Test
    void eachFigureHasItsOwnName() {
        sample = Infos.sample(
                START,
                List.of(),
                stream(
                        "S",
                        "{'state':{'messages':5,'bytes':600,'last_seq':70,'consumer_count':1}}",
                        consumer(
                                "c",
                                "{'num_pending':4,'num_ack_pending':2,'num_waiting':3,'delivered':{'consumer_seq':20}}",
                                "{'acks':11,'redeliveries':12}",
                                0)));
        assertThat(text(new Exposition(1, true, true), 7)
                        .replaceAll("\\{.*}", "")
                        .replace("penstock_", "")
                        .lines())
                .contains(
                        "account_sample_age_seconds 7.0",
                        "account_storage_bytes 1000.0",
                        "account_memory_bytes 0.0",
                        "stream_bytes 600.0",
                        "stream_consumers 1.0",
                        "stream_received_messages_total 70.0",
                        "consumer_lag_messages 6.0",
                        "consumer_ack_pending_messages 2.0",
                        "consumer_waiting_pulls 3.0",
                        "consumer_deliveries_total 20.0",
                        "consumer_acks_total 11.0",
                        "consumer_redeliveries_total 12.0");
    }

    @ParameterizedTest
    @CsvSource({"dead_letter_refused, 0", "filter_matches_nothing, 1", "paused, 2", "'', 3"})
    void healthIsANumberThatRisesAsItGetsBetter(String stall, int level) {
        sample = Infos.sample(
                START, List.of(), stream("S", "{}", consumer("c", "{}", "{'stall_reason':'" + stall + "'}", 0)));
        assertThat(text(new Exposition(1, true, true), 0).replaceAll("\\{.*}", ""))
                .contains("consumer_health " + level + ".0");
    }

    @Test
    void givesTheTimeFromPublishToAckAsAHistogramWhereTheNodeCountsIt() {
        String timed = "{'publish_to_ack':{'counts':[2,0,3,0,0,0,0,0,0,0,0,0,0,1],'sum_micros':30000250000}}";
        sample = Infos.sample(
                START,
                List.of(),
                stream("S", "{}", consumer("c", "{}", timed, 0), consumer("old", "{}", "{'acks':1}", 0)));
        assertThat(text(new Exposition(1, true, true), 0)
                        .lines()
                        .filter(line -> line.startsWith("penstock_consumer_publish_to_ack_seconds"))
                        .map(line -> line.replaceAll(".*_seconds_|account.*stream=\"S\",?", "")))
                .hasSize(16)
                .contains(
                        "bucket{le=\"0.01\"} 2",
                        "bucket{le=\"0.05\"} 2",
                        "bucket{le=\"0.1\"} 5",
                        "bucket{le=\"21600.0\"} 5",
                        "bucket{le=\"+Inf\"} 6",
                        "count{} 6",
                        "sum{} 30000.25");
    }

    private String text(Exposition exposition, int secondsLater) {
        StoredSample stored =
                new StoredSample(Snapshots.between(sample, Optional.empty()), START, START.plusSeconds(60));
        exposition.add("acct", "prod", Optional.of(stored), Map.of("shop", false), START.plusSeconds(secondsLater));
        return new String(exposition.text(), UTF_8);
    }
}
