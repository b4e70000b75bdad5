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

    private String text(Exposition exposition, int secondsLater) {
        StoredSample stored =
                new StoredSample(Snapshots.between(sample, Optional.empty()), START, START.plusSeconds(60));
        exposition.add("acct", "prod", Optional.of(stored), Map.of("shop", false), START.plusSeconds(secondsLater));
        return new String(exposition.text(), UTF_8);
    }
}
