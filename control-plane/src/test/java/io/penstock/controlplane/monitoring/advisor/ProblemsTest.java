package io.penstock.controlplane.monitoring.advisor;

import static io.penstock.controlplane.testing.SampleOf.START;
import static io.penstock.controlplane.testing.SampleOf.account;
import static io.penstock.controlplane.testing.SampleOf.consumer;
import static io.penstock.controlplane.testing.SampleOf.stream;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.MissingNode;
import io.penstock.connectorapi.ConnectorState;
import io.penstock.controlplane.activity.sample.ConsumerHealth;
import io.penstock.controlplane.activity.sample.ConsumerSample;
import io.penstock.controlplane.activity.sample.Health;
import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.activity.sample.Snapshots;
import io.penstock.controlplane.activity.sample.StreamHealth;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.clients.broker.Reservations;
import io.penstock.controlplane.delivery.connector.ConnectorRows;
import io.penstock.controlplane.monitoring.summary.OpenFindings;
import io.penstock.controlplane.testing.SampleOf;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What lists mark as trouble is a finding too. */
class ProblemsTest {
    private static final String IDLE = "stall_reason:'nobody_pulling'";

    private Review review = Review.NONE;
    private Optional<String> standbyRegion = Optional.empty();
    private List<ConnectorRows.Health> connectors = List.of();

    @Test
    void aStalledMirrorIsAsBadAsInLists() {
        String stalled = "mirror:{state:'stalled',lag_time:900000000000}";
        assertThat(check(account(0, stream("", stalled)))).containsExactly("critical origin_stalled S");
        assertThat(StreamHealth.problems(stream("", stalled)).getFirst().state())
                .isEqualTo(review.entries().getFirst().finding().health().state());
        assertThat(StreamHealth.problems(stream("config:{sealed:true}", stalled)))
                .isEmpty();
    }

    @Test
    void anUnattendedConsumerIsAdviceAndThenStuck() {
        assertThat(check(account(0, stream("", "", behind(0, "", IDLE))))).isEmpty();
        assertThat(check(account(120, stream("", "", behind(2, "", IDLE))))).containsExactly("info consumer_behind C");
        assertThat(check(account(300, stream("", "", behind(5, "", IDLE)))))
                .containsExactly("critical consumer_stuck C");
        String acking = "ack_floor:{last_active:'2030-01-10T00:05:30Z'}";
        assertThat(check(account(360, stream("", "", behind(5, acking, IDLE)))))
                .containsExactly("warning consumer_behind C");
        assertThat(check(account(420, stream("", "", behind(0, "", ""))))).isEmpty();
        assertThat(check(account(480, stream("", "", behind(0, "", IDLE))))).isEmpty();
    }

    @Test
    void lossComesFirstAndThenTheLargerBacklog() {
        var few = behind(60, "name:'a',num_pending:3", IDLE);
        var many = behind(30, "name:'b',num_pending:3000", IDLE);
        assertThat(check(account(0, stream("config:{discard:'new',max_msgs:10}", "", few, many))))
                .containsExactly("critical stream_full S", "critical consumer_stuck b", "critical consumer_stuck a");
        assertThat(review.entries())
                .extracting(entry -> entry.finding().harm().position())
                .isSorted();
    }

    @Test
    void listsRankAdviceBelowAWarning() {
        var blocked = behind(0, "name:'a',num_pending:471", "stall_reason:'ack_window_full'");
        var sample = account(0, stream("", "", blocked, behind(10, "name:'b',num_pending:1", "")));
        assertThat(check(sample)).containsExactly("warning consumer_behind b", "info consumer_behind a");

        var open = new OpenFindings(
                review.entries().stream().map(entry -> entry.finding()).toList());
        assertThat(Snapshots.between(sample, Optional.empty()).consumers().stream()
                        .sorted(Comparator.comparing(row -> open.of(row).harm()))
                        .map(row -> row.name()))
                .containsExactly("b", "a");
    }

    @Test
    void aConsumerThatOnlyRedeliversIsStuck() {
        assertThat(check(account(0, stream("", "", behind(10, "num_ack_pending:99,num_redelivered:99", "")))))
                .containsExactly("warning consumer_behind C");
        assertThat(check(account(60, stream("", "", behind(11, "num_ack_pending:100,num_redelivered:99", "")))))
                .containsExactly("critical consumer_stuck C");
    }

    @Test
    void aLoweredAckLimitIsNotCalledTheNumberPending() {
        String over = "num_ack_pending:60,config:{max_ack_pending:20}";
        check(account(0, stream("", "", behind(0, over, "stall_reason:'ack_window_full',acks:1"))));
        assertThat(review.entries())
                .extracting(entry -> entry.finding().summary())
                .contains("Delivery waits for acks: 60 messages unacknowledged, above its limit of 20.");
    }

    @Test
    void aFullAckWindowIsAdviceAtOnce() {
        assertThat(check(account(0, stream("", "", behind(0, "", "stall_reason:'ack_window_full'")))))
                .containsExactly("info consumer_behind C");
    }

    @Test
    void eachProblemOfAStreamIsFound() {
        Map.of(
                        "cluster:{replicas:[{offline:true}]}", "critical stream_unavailable S",
                        "config:{discard:'new',max_msgs:10}", "critical stream_full S",
                        "config:{discard:'new',max_msgs:12}", "warning stream_full S",
                        "conflicts:[{kind:'name'}]", "critical stream_conflict S")
                .forEach((info, found) ->
                        assertThat(check(account(0, stream(info, "")))).contains(found));
    }

    @Test
    void aLaggingReplicaAndFailingCopiesAreFoundOnceTheyLast() {
        var stream = stream("failover:{error:'no room'},cluster:{leader:'a',replicas:[{},{current:true}]}", "");
        assertThat(check(account(0, stream))).isEmpty();
        assertThat(check(account(900, stream)))
                .containsExactly("warning no_replica_to_spare S", "warning origin_stalled S");
    }

    @Test
    void aFailoverMirrorIsBehindAfterAMinute() {
        String copied = "failover:{copied_at:'2030-01-10T00:00:00Z'},ts:'2030-01-10T00:01:0%dZ'";
        assertThat(check(account(60, stream(copied.replace("%d", "0"), "")))).isEmpty();
        assertThat(check(account(61, stream(copied.replace("%d", "1"), ""))))
                .containsExactly("warning origin_stalled S");
    }

    @Test
    void aDeadLetterStreamInTheOriginsRegionNeedsAFailoverMirror() {
        var copy = behind(0, "standby:true,config:{metadata:{'penstock.dead_letter_subject':'dead.c'}}", "");
        var mirror = stream("failover:{},config:{mirror:{name:'O'}}", "", copy);
        var origin = stream("config:{name:'O'}", "");
        var letters = stream("config:{name:'D',subjects:['dead.>']}", "");
        assertThat(check(account(0, mirror, origin, letters))).containsExactly("warning no_dead_letters C");
        var second = stream("failover:{},config:{name:'E',mirror:{name:'D'}}", "");
        assertThat(check(account(60, mirror, origin, letters, second))).isEmpty();
    }

    @Test
    void aSupersededStreamThatPassedItsSuccessorsFirstSequenceIsFound() {
        for (String note : List.of("'penstock.skipped_sequences':'8-100'", "'penstock.final_sequence':'100'")) {
            var live = stream("config:{name:'M',metadata:{" + note + "}}", "");
            assertThat(check(account(0, live, stream("superseded_by:{stream:'M'},state:{last_seq:100}", ""))))
                    .isEmpty();
            assertThat(check(account(0, live, stream("superseded_by:{stream:'M'},state:{last_seq:101}", ""))))
                    .containsExactly("warning stream_conflict S");
        }
    }

    @Test
    void aStreamThatHasFailedOverNeedsAStandbyAgain() {
        var live = stream("config:{metadata:{'penstock.former_names':'O'}}", "");
        var superseded = stream("config:{name:'O'},superseded_by:{stream:'S'}", "");
        var plain = stream("config:{name:'P',mirror:{name:'S'}}", "");
        assertThat(check(account(0, live, superseded, plain))).isEmpty();
        assertThat(check(account(900, live, superseded, plain))).containsExactly("warning no_standby S");

        for (String origin : List.of("S", "O")) {
            var standby = stream(
                    "config:{name:'M',mirror:{name:'" + origin + "'},metadata:{'penstock.failover':'true'}}", "");
            assertThat(check(account(960, live, standby))).isEmpty();
            assertThat(check(account(1800, live, standby))).isEmpty();
        }
    }

    @Test
    void aNewStreamOfAMirroredAccountNeedsAStandbyIfItCanHaveOne() {
        var fresh = stream("", "");
        var counter = stream("config:{name:'C',allow_msg_counter:true}", "");
        var plain = stream("config:{name:'P',mirror:{name:'S'}}", "");
        check(account(0, fresh, counter, plain));
        assertThat(check(account(900, fresh, counter, plain))).isEmpty();

        standbyRegion = Optional.of("west");
        check(account(960, fresh, counter, plain));
        assertThat(check(account(1860, fresh, counter, plain))).containsExactly("warning no_standby S");
        assertThat(review.entries().getFirst().finding().toString()).contains("Mirror the account to west again");
    }

    @Test
    void aConnectorsBacklogNamesTheConnectorAndNoWorker() {
        connectors = List.of(new ConnectorRows.Health("conn_1", "hook", ConnectorState.PAUSED, null, null));
        String hour = "config:{max_age:3600000000000}";
        String name = "name:'connector-conn_1'";
        assertThat(check(account(0, stream(hour, "", behind(10, name, IDLE)))))
                .containsExactly("info consumer_behind hook");
        assertThat(check(account(600, stream(hour, "expired_unread:1", behind(20, name, IDLE)))))
                .hasSize(3);
        assertThat(review.entries())
                .allSatisfy(
                        entry -> assertThat(entry.toString()).contains("hook").doesNotContain("worker"));
    }

    @Test
    void standbyCopiesAndSupersededStreamsAreNoProblem() {
        ConsumerSample copy = behind(60, "standby:true,num_pending:9,config:{metadata:null}", IDLE);
        for (String info :
                List.of("failover:{},config:{max_age:1000}", "superseded_by:{},config:{discard:'new',max_msgs:10}")) {
            check(account(0, stream(info, "", copy)));
            assertThat(check(account(900, stream(info, "expired_unread:5", copy))))
                    .isEmpty();
        }
    }

    @Test
    void reservationsFillAnAccountAndMatterToStreamsWithoutOne() {
        var reserving = stream("config:{max_bytes:2000}", "");
        var unbounded = stream("config:{name:'KV_b',max_bytes:-1}", "");
        assertThat(check(using("storage:6000,limits:{max_storage:10001}", reserving, unbounded)))
                .isEmpty();
        assertThat(check(using("storage:6000,limits:{max_storage:10000}", reserving, unbounded)))
                .containsExactly("warning storage_full account");
        assertThat(review.entries().getFirst().finding().summary()).startsWith("1000 B of");
        assertThat(check(using(
                        "tiers:{R3:{storage:1000,streams:1,limits:{max_storage:2000,max_streams:1}}}", reserving)))
                .containsExactly("critical streams_full account", "info storage_full account");
    }

    @Test
    void aFairQueueWithOneImportIsSteady() {
        String slow = "ack_latency:{count:9,p99:5000000000}," + keys("{key:'acme',waiting:200000,running:3}");
        for (int minute = 0; minute < 4; minute++) {
            var spare = fair(60, "num_pending:200002,num_ack_pending:4,num_waiting:16", slow);
            var busy = fair(60, "name:'busy',num_pending:200002,num_ack_pending:4", slow);
            var quick = fair(
                    60,
                    "name:'quick',num_pending:200040,num_ack_pending:4",
                    slow + ",ack_latency:{count:9,p99:100000000}");
            assertThat(check(account(minute * 60L, stream("", "", spare, busy, quick))))
                    .isEmpty();
            assertThat(ConsumerHealth.of(spare, START).state()).isEqualTo(Health.State.STEADY);
        }
    }

    @Test
    void aFairQueueIsBehindWhenOthersWaitTooOrTheImportStands() {
        var others = fair(60, "num_pending:205000,num_ack_pending:20", keys("{key:'acme',waiting:200000,running:3}"));
        var failing = fair(
                60,
                "name:'D',num_pending:200000,num_ack_pending:100,num_waiting:9",
                keys("{key:'acme',waiting:200000,retrying:100}"));
        assertThat(check(account(0, stream("", "", others, failing))))
                .containsExactly("warning consumer_behind C", "warning consumer_behind D");
        assertThat(finding().title()).isEqualTo("The consumer is behind");
    }

    @Test
    void namesTheKeyThatFillsTheWaitingBound() {
        String blocked = "stall_reason:'keys_blocked',";
        String status = blocked + keys("{key:'acme',waiting:249000,running:3},{key:'zoe',waiting:1000}");
        var one = fair(1, "num_pending:300000", status);
        assertThat(check(account(0, stream("", "", one)))).containsExactly("info consumer_behind C");
        assertThat(check(account(120, stream("", "", one)))).containsExactly("warning consumer_behind C");
        assertThat(finding().summary()).startsWith("The key “acme” has 249,000 messages waiting");
        assertThat(finding().advice()).startsWith("Raise key_limit");
        assertThat(check(account(3600, stream("", "", fair(60, "", status)))))
                .containsExactly("critical consumer_stuck C");
        assertThat(finding().summary()).contains("“acme”");
        var even = fair(1, "", blocked + keys("{key:'acme',waiting:125000},{key:'zoe',waiting:125000}"));
        check(account(3660, stream("", "", even)));
        assertThat(finding().summary()).doesNotContain("acme");
    }

    @Test
    void namesTheKeyThatFillsTheAckWindowWhateverWaitsForARetry() {
        String full = "stall_reason:'ack_window_full',";
        String info = "num_pending:905,num_ack_pending:6000";
        check(account(
                0,
                stream(
                        "",
                        "",
                        fair(
                                1,
                                info,
                                full + keys("{key:'zoe',waiting:900,running:1},{key:'acme',waiting:5,running:600}")))));
        assertThat(finding().summary()).startsWith("The key “acme” has 600 of the 1,000 messages");
        // The consumer's page tells such a finding by this label.
        assertThat(finding().evidence()).extracting(Finding.Evidence::label).contains("Waiting in the key");
        check(account(
                60, stream("", "", fair(1, info, full + keys("{key:'acme',waiting:5,running:500,retrying:100}")))));
        assertThat(finding().summary()).doesNotContain("acme");
    }

    @Test
    void namesTheKeyThatKeepsHoldingTheWorkers() {
        String info = "num_pending:5400,num_ack_pending:20";
        var acme = fair(1, info, keys("{key:'acme',waiting:5000,running:19}"));
        var zoe = fair(1, info, keys("{key:'zoe',waiting:5000,running:19}"));
        assertThat(check(account(0, stream("", "", zoe)))).isEmpty();
        assertThat(check(account(120, stream("", "", acme)))).isEmpty();
        assertThat(check(account(240, stream("", "", acme)))).containsExactly("warning consumer_behind C");
        assertThat(finding().summary())
                .startsWith("The key “acme” has 19 of the 20")
                .endsWith("400 more wait for a turn.");
        assertThat(finding().advice()).startsWith("Lower key_limit to 10 or less");
    }

    @Test
    void showsAKeyAsShortPrintableText() {
        String key = "%s$1<b>\\u0000\\u202e" + "😀".repeat(500);
        check(account(
                0,
                stream("", "", fair(1, "", "stall_reason:'keys_blocked'," + keys("{key:'" + key + "',waiting:9}")))));
        assertThat(finding().summary()).startsWith("The key “%s$1<b>\uFFFD\uFFFD" + "😀".repeat(55) + "…” has 9");
    }

    private static String keys(String keys) {
        return "keys:[" + keys + "]";
    }

    /** A consumer with a key limit, whose last ack came at the start. */
    private static ConsumerSample fair(long minutes, String info, String status) {
        return behind(
                minutes,
                "ack_floor:{last_active:'2030-01-10T00:00:00Z'},"
                        + "config:{metadata:{'penstock.key_token':'2','penstock.key_limit':'3'}}"
                        + (info.isEmpty() ? "" : "," + info),
                status);
    }

    private Finding finding() {
        return review.entries().getFirst().finding();
    }

    private static Sample using(String usage, StreamSample... streams) {
        var reserved = Reservations.addTo(
                SampleOf.json(usage), Stream.of(streams).map(StreamSample::info).toList());
        return new Sample("acct", START, List.of(streams), true, streams.length, reserved, Optional.empty());
    }

    private static ConsumerSample behind(long minutes, String info, String status) {
        ConsumerSample consumer = consumer(info, status);
        return new ConsumerSample(consumer.info(), consumer.status(), Optional.of(Duration.ofMinutes(minutes)));
    }

    private List<String> check(Sample sample) {
        Facts facts = new Facts(
                new SampleIndex(sample),
                false,
                3,
                10,
                List.of(),
                Optional.of(Set.of()),
                Optional.of(List.of()),
                connectors,
                new DeadLetterCounts.Counted(Set.of(), List.of(), true),
                List.of(),
                Optional.of(MissingNode.getInstance()),
                standbyRegion);
        review = review.next(facts, Thresholds.DEFAULTS);
        return review.entries().stream()
                .map(Review.Entry::finding)
                .map(one -> one.severity().code() + " " + one.kind().code() + " "
                        + one.target().name())
                .toList();
    }
}
