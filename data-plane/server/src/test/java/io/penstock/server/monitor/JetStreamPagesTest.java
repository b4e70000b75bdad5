package io.penstock.server.monitor;

import static io.penstock.server.monitor.TestingSource.query;
import static io.penstock.server.monitor.TestingSource.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.jetstream.JetStreamStats.Activity;
import io.penstock.jetstream.JetStreamStats.ConsumerActivity;
import io.penstock.jetstream.cluster.UnhealthyReplica;
import io.penstock.jetstream.cluster.UnhealthyReplica.Cause;
import io.penstock.jetstream.cluster.balance.BalancerStatus;
import io.penstock.protocol.jetstream.ConsumerStatus;
import io.penstock.protocol.jetstream.SchemaStatus;
import io.penstock.protocol.jetstream.SourceStatus;
import io.penstock.server.metering.MeteringFigures;
import io.penstock.server.monitor.JetStreamSource.StreamFigures;
import io.penstock.server.monitor.JetStreamSource.Wanted;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Health and metrics for given states of JetStream. */
class JetStreamPagesTest {
    private static final long SECOND = 1_000_000_000L;

    private static final UnhealthyReplica CATCHING_UP = new UnhealthyReplica("G", Cause.CATCHING_UP);

    @AutoClose
    private static TestingSource source;

    private final TestingJetStream jetStream = new TestingJetStream();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        source = new TestingSource(directory, "test", "jetstream: true");
    }

    @BeforeEach
    void reset() {
        source.jetStream = jetStream;
        source.ready = true;
        source.warmingUp = false;
    }

    private static int health(String query) throws PageException {
        return new Healthz(source).answer(query(query)).code();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # state,    js-server-only, joined, js-enabled-only, no query
            well,       200, 200, 200, 200
            starting,   200, 503, 503, 503
            off,        200, 503, 503, 503
            joining,    200, 503, 200, 200
            warming up, 200, 503, 200, 200
            disk full,  200, 200, 503, 503
            damaged,    200, 200, 200, 503
            no vote,    200, 200, 200, 503
            """)
    void eachProbeFailsOnlyForItsOwnReasons(String state, int alive, int joined, int enabled, int whole)
            throws Exception {
        source.ready = !state.equals("starting");
        source.jetStream = state.equals("off") ? null : jetStream;
        source.warmingUp = state.equals("warming up");
        jetStream.notJoined = state.equals("joining") ? state : null;
        jetStream.problem = state.equals("disk full") ? state : null;
        jetStream.failedStream = state.equals("damaged") ? state : null;
        jetStream.unhealthyReplicas = state.equals("no vote") ? List.of(CATCHING_UP) : List.of();

        assertThat(List.of(health("js-server-only=1"), health("joined=1"), health("js-enabled-only=1"), health("")))
                .containsExactly(alive, joined, enabled, whole);
        assertThat(List.of(health("js-enabled=1"), health("js-meta-only=1"))).containsOnly(enabled);
        assertThat(source.samples())
                .contains("server_healthy " + (whole == 200 ? 1 : 0), "server_ready " + (source.ready ? 1 : 0));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            account=A,                     200,
            account=A&stream=S,            200,
            account=A&stream=S&consumer=C, 200,
            account=Z&stream=S,            404, ACCOUNT
            account=A&stream=Z&consumer=C, 404, STREAM
            account=A&stream=S&consumer=Z, 404, CONSUMER
            stream=S,                      400, BAD_REQUEST
            account=A&consumer=C,          400, BAD_REQUEST
            """)
    void namesWhatTheNodeDoesNotHave(String query, int code, String type) throws Exception {
        Healthz.Health health = new Healthz(source).answer(query("details=1&" + query));

        assertThat(health.code()).isEqualTo(code);
        assertThat(health.body().at("/errors/0/type").textValue()).isEqualTo(type);
    }

    @Test
    void healthAndMetricsNameAStuckReplica() throws Exception {
        jetStream.unhealthyReplicas = List.of(new UnhealthyReplica("H", Cause.NO_PROGRESS), CATCHING_UP);

        assertThat(new Healthz(source).answer(query("")).body().toString()).contains("group H is behind");
        assertThat(source.samples())
                .contains("server_catching_up 0")
                .anyMatch(sample -> sample.matches("replica_unhealthy.*no_progress.* 1") && sample.contains("H"));
    }

    @Test
    void catchingUpExcusesAFailingNodeOnlyIfNothingElseIsWrong() {
        jetStream.unhealthyReplicas = List.of(CATCHING_UP);
        assertThat(source.samples()).contains("server_healthy 0", "server_catching_up 1");

        jetStream.failedStream = "damaged";
        assertThat(source.samples()).contains("server_healthy 0", "server_catching_up 0");
    }

    @Test
    void answersAtOnceOnlyTheProbesThatWaitForNothing() {
        Healthz healthz = new Healthz(source);

        assertThat(List.of("js-server-only=1", "joined=1", "", "js-enabled-only=1", "joined=1&account=A", "joined=x"))
                .filteredOn(text -> healthz.isImmediate(query(text)))
                .containsExactly("js-server-only=1", "joined=1");
        jetStream.notJoined = "behind";
        assertThat(healthz.isImmediate(query("joined=1"))).isFalse();
    }

    private Wanted wanted(String query) throws PageException {
        source.page("jsz", query);
        return jetStream.wanted;
    }

    @Test
    void aDeeperLevelOfJszBringsThoseAboveIt() throws Exception {
        assertThat(wanted("")).isEqualTo(new Wanted("", false, false, false, false, false, false, false, 0, 1024));
        assertThat(wanted("acc=A&raft=1&offset=2&limit=3"))
                .isEqualTo(new Wanted("A", true, false, false, false, false, true, false, 2, 3));
        assertThat(wanted("consumers=1&config=1"))
                .isEqualTo(new Wanted("", true, true, true, false, true, false, false, 0, 1024));
        assertThat(wanted("streams=1&stream-leader-only=1&leader-only=1"))
                .isEqualTo(new Wanted("", true, true, false, false, false, false, true, 0, 1024));
        jetStream.leadsMetadata = false;
        assertThatThrownBy(() -> wanted("leader-only=1")).hasMessage("not leader");
    }

    @Test
    void raftzIsNotFoundWithoutAMatchingGroup() throws Exception {
        assertThat(valuesOf(source.page("raftz", "acc=A&group=G"), "A")).isEqualTo("G");
        assertThatThrownBy(() -> source.page("raftz", "acc=A&group=Z"))
                .isInstanceOfSatisfying(
                        PageException.class, e -> assertThat(e.code()).isEqualTo(404));
    }

    private static void assertSamples(String expected) {
        assertThat(source.samples()).containsAll(expected.lines().toList());
    }

    @Test
    void givesEachFigureOfTheNodeItsOwnMetric() {
        assertSamples("""
                jetstream_memory_bytes 1
                jetstream_storage_bytes 2
                jetstream_reserved_memory_bytes 3
                jetstream_reserved_storage_bytes 4
                jetstream_capacity_bytes{storage="file"} 11
                jetstream_available_bytes{storage="file"} 12
                jetstream_free_plan_limit_bytes{storage="memory"} 13
                jetstream_plan_used_bytes{plan="free",storage="file"} 14
                jetstream_plan_reserved_bytes{plan="free",storage="file"} 15
                jetstream_plan_used_bytes{plan="paying",storage="file"} 16
                jetstream_plan_reserved_bytes{plan="paying",storage="file"} 17
                jetstream_streams 5
                jetstream_consumers 6
                jetstream_messages 7
                jetstream_api_requests_total 9
                jetstream_api_errors_total 10
                memory_budget_bytes{budget="jetstream"} 11
                memory_used_bytes{budget="jetstream"} 0
                memory_budget_bytes{budget="index"} 12
                memory_used_bytes{budget="index"} 13
                disk_free_bytes 21
                disk_reserve_bytes 22
                journal_bytes 23
                journal_limit_bytes 24
                journal_publishers_wait 1
                storage_damaged_total 25
                storage_write_failures_total 26
                storage_set_aside 27
                store_kept_items 28
                store_kept_items_urgent 29
                repair_diverged_total 30
                repair_repaired_total 31
                repair_undecided_total 32
                repair_unmendable_total 33
                repair_lost_messages_total 34
                scrub_runs_total 35
                scrub_bytes_total 36
                scrub_damaged_total 37
                scrub_last_end_timestamp_seconds 38
                catchup_groups 39
                catchup_remaining_bytes 40
                catchup_fetched_bytes_total 41
                catchup_snapshots_total 42
                journal_retained_bytes 43
                clock_offset_seconds 0
                server_lame_duck 0
                """);
        assertThat(source.samples()).noneMatch(sample -> sample.matches("(jetstream_region|balancer|archive)_.*"));
    }

    @Test
    void showsTheClusterTheBalancerMeteringAndCertificates() {
        jetStream.regionConflicts = 0;
        BalancerStatus.ObstacleView full = new BalancerStatus.ObstacleView("disk_full", "n", "");
        jetStream.balancer = new BalancerStatus(
                "c", "n", "paused", 900, List.of(), 3, 4, List.of(), List.of(full, full), Map.of("drain", 5L));
        source.cluster = new Source.ClusterFigures(6, 7);
        source.metering = new MeteringFigures(8, 9, 10, 1_000);
        source.clock = InstantSource.fixed(Instant.ofEpochMilli(12_500));
        source.files = new FileFigures(
                Map.of("mqtt", Instant.ofEpochSecond(12)), Map.of("cluster", Instant.ofEpochSecond(13)), true, true);

        assertSamples("""
                jetstream_region_conflicts 0
                balancer_paused 1
                balancer_obstacles{kind="disk_full"} 2
                balancer_obstacles{kind="no_room"} 0
                balancer_moves{state="running"} 3
                balancer_moves{state="waiting"} 4
                balancer_moves_started_total{reason="drain"} 5
                cluster_version 6
                cluster_members 7
                metering_reports_sent_total 8
                metering_reports_failed_total 9
                metering_waiting_accounts 10
                metering_report_age_seconds 11
                certificate_expiry_timestamp_seconds{listener="mqtt"} 12
                authority_expiry_timestamp_seconds{listener="cluster"} 13
                certificate_untrusted 1
                file_reload_failing 1
                """);
    }

    private static SourceStatus copied(long lag, long seconds, String stall) {
        return new SourceStatus("O", null, "", List.of(), "", lag, seconds * SECOND, 0, stall, null);
    }

    private static ConsumerStatus consumer(String stall, long timed, ConsumerStatus.DeadLetters dead) {
        ConsumerStatus.Latency latency = new ConsumerStatus.Latency(timed, SECOND / 2, 3 * SECOND / 2, 9 * SECOND);
        return new ConsumerStatus(
                "S", "C", stall, "", 21, 22, 23, 24, Instant.EPOCH, latency, null, dead, null, null, List.of(), "");
    }

    /** Without the labels of the stream and the consumer. */
    private List<String> samplesOf(Activity activity) {
        jetStream.streams = List.of(new StreamFigures("A", "S", 1, 2, 3, 4, activity));
        return source.samples().stream()
                .filter(sample -> sample.matches("stream_.*|consumer_.*consumer=\"C\".*"))
                .map(sample ->
                        sample.replaceFirst("account=\"A\"(,consumer=\"C\")?(?:,(reason=.*))?,stream=\"S\"", "$2"))
                .toList();
    }

    @Test
    void givesEachFigureOfAStreamAndAConsumerItsOwnMetric() {
        ConsumerStatus status = consumer("paused", 1, new ConsumerStatus.DeadLetters("d", "D", 25, 26, 27, 28, ""));

        assertThat(samplesOf(new Activity(
                        5,
                        6,
                        7,
                        new SchemaStatus(1, SchemaStatus.State.READY, null, 8, 9, 10, List.of()),
                        List.of(copied(1, 2, "gone"), copied(4, 7, ""), copied(6, 3, "gone")),
                        List.of(new ConsumerActivity(status, 0, 20)))))
                .map(sample -> sample.replaceFirst("\\.0$", ""))
                .containsExactlyInAnyOrderElementsOf("""
                        stream_messages{} 1
                        stream_bytes{} 2
                        stream_last_sequence{} 4
                        stream_discarded_messages_total{} 5
                        stream_expired_unread_messages_total{} 6
                        stream_refused_without_reply_total{} 7
                        stream_schema_checked_total{} 8
                        stream_schema_rejected_total{} 9
                        stream_schema_warned_total{} 10
                        stream_source_lag_messages{} 11
                        stream_source_lag_seconds{} 7
                        stream_sources_stalled{reason="gone"} 2
                        consumer_stalled{reason="paused"} 1
                        consumer_pending_messages{} 0
                        consumer_ack_pending_messages{} 20
                        consumer_acks_total{} 21
                        consumer_naks_total{} 22
                        consumer_terms_total{} 23
                        consumer_redeliveries_total{} 24
                        consumer_ack_latency_p50_seconds{} 0.5
                        consumer_ack_latency_p99_seconds{} 1.5
                        consumer_dead_letters_waiting{} 25
                        consumer_dead_letters_total{} 26
                        """.lines().toList());
    }

    @Test
    void leavesOutWhatAStreamOrAConsumerDoesNotHave() {
        ConsumerActivity uncounted = new ConsumerActivity(consumer("", 0, null), -1, 0);

        assertThat(samplesOf(new Activity(0, 0, 0, null, List.of(), List.of(uncounted))))
                .contains("consumer_acks_total{} 21")
                .noneMatch(sample -> sample.matches(".*(schema|source|stalled|consumer_pending|latency|dead).*"));
    }
}
