package io.penstock.jetstream.schedule;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.protocol.jetstream.GoTime;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A delayed job runs when it is due, or its publish is refused. */
class DelayedJobsTest {
    private static final String BASE = "'subjects':['jobs.>'],'allow_msg_schedules':true";
    private static final String ACKS = "\"ack_policy\":\"explicit\"";

    private final TestingSimNode node = new TestingSimNode().start();

    private void stream(String more) {
        assertThat(error(node.create("S", BASE + "," + more))).isZero();
    }

    private void consumer(String name, String filter) {
        assertThat(error(node.createConsumer("S", name, ACKS + ",\"filter_subject\":\"" + filter + "\"")))
                .isZero();
    }

    private JsonNode delay(String job, long seconds, String... more) {
        return schedule(job, "@at " + GoTime.format(node.loop.now() + seconds * SECOND), more);
    }

    private JsonNode schedule(String job, String pattern, String... more) {
        List<String> headers = new ArrayList<>(List.of(more));
        headers.addAll(List.of("Nats-Schedule", pattern, "Nats-Schedule-Target", "jobs.run"));
        return node.publish("jobs.later." + job, job, headers.toArray(String[]::new));
    }

    private JsonNode cancel(String job, String payload, String id) {
        return node.publish(
                "jobs.run",
                payload,
                "Nats-Scheduler",
                "jobs.later." + job,
                "Nats-Schedule-Next",
                "purge",
                "Nats-Msg-Id",
                id);
    }

    /** Takes and acknowledges what a consumer has. */
    private List<String> work(String consumer) {
        TestingSimNode.Inbox inbox = node.inbox();
        node.send("$JS.API.CONSUMER.MSG.NEXT.S." + consumer, inbox.subject, "{\"batch\":1000,\"no_wait\":true}");
        node.loop.runAll();
        List<String> done = new ArrayList<>();
        for (TestingSimNode.Message message : inbox.messages) {
            if (message.reply() != null) {
                done.add(message.payload());
                node.request(message.reply(), "+ACK");
            }
        }
        inbox.close();
        return done;
    }

    private long pending(String consumer) {
        return node.api("CONSUMER.INFO.S." + consumer, "")
                .required("num_pending")
                .asLong();
    }

    private static void refused(JsonNode answer, int code, String cause) {
        assertThat(answer.at("/error/description").asText()).contains(cause);
        assertThat(error(answer)).isEqualTo(code);
    }

    @ParameterizedTest
    @CsvSource({"workqueue,''", "workqueue,jobs.>", "interest,''", "interest,jobs.run", "limits,''", "limits,jobs.>"})
    void aWorkerGetsTheJobOnceAndNotEarly(String retention, String filter) {
        stream("'retention':'" + retention + "'");
        consumer("W", filter);
        delay("passed", 3600);
        node.publish("jobs.run", "now");
        delay("ahead", 7200);
        assertThat(pending("W")).isOne();
        assertThat(work("W")).containsExactly("now");
        assertThat(node.api("CONSUMER.INFO.S.W", "").at("/ack_floor/stream_seq").asLong())
                .isGreaterThanOrEqualTo(2);

        node.crash();
        assertThat(pending("W")).isZero();
        node.loop.advance(3601 * SECOND);
        assertThat(pending("W")).isOne();
        assertThat(work("W")).containsExactly("passed");
        node.loop.advance(3600 * SECOND);
        assertThat(work("W")).containsExactly("ahead");
        assertThat(node.payloads("S")).hasSize(retention.equals("limits") ? 3 : 0);
    }

    @Test
    void aWidenedFilterDoesNotBringTheSchedulesBehindIt() {
        stream("'retention':'workqueue'");
        consumer("W", "jobs.run");
        delay("later", 60);
        node.publish("jobs.other", "earlier");
        node.publish("jobs.run", "now");
        assertThat(work("W")).containsExactly("now");
        consumer("W", "jobs.>");
        assertThat(pending("W")).isOne();
        assertThat(work("W")).containsExactly("earlier");
        node.loop.advance(61 * SECOND);
        assertThat(work("W")).containsExactly("later");
    }

    @Test
    void readersOfALimitsStreamStillGetItsSchedules() {
        stream("'retention':'limits'");
        consumer("AUDIT", "jobs.later.*");
        node.api("CONSUMER.CREATE.S.VIEW", json("{'stream_name':'S','config':{'name':'VIEW','ack_policy':'none'}}"));
        delay("a", 3600);
        assertThat(List.of(pending("AUDIT"), pending("VIEW"))).containsExactly(1L, 1L);
        assertThat(work("AUDIT")).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"workqueue", "limits"})
    void thePendingCountFollowsWhatBecomesOfSchedules(String retention) {
        stream("'retention':'" + retention + "'");
        consumer("W", "jobs.>");
        Random random = new Random(1);
        for (int step = 0; step < 300; step++) {
            String job = "j" + random.nextInt(8);
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> delay(job, 1 + random.nextInt(5), "Nats-Rollup", "sub");
                case 3 -> cancel(job, random.nextBoolean() ? "" : "now", "c" + step);
                case 4 -> node.publish("jobs.later." + job, "plain");
                case 5 -> node.api("STREAM.PURGE.S", json("{'filter':'jobs.later." + job + "'}"));
                case 6 -> node.loop.advance(SECOND);
                default -> {
                    long counted = pending("W");
                    assertThat(work("W")).as("step %d", step).hasSize((int) counted);
                }
            }
        }
    }

    @Test
    void aScheduleOutlastsTheConsumersOfAnInterestStream() {
        stream("'retention':'interest'");
        delay("a", 60);
        consumer("OLD", "");
        assertThat(work("OLD")).isEmpty();
        node.api("CONSUMER.DELETE.S.OLD", "");
        consumer("W", "jobs.run");
        node.loop.advance(61 * SECOND);
        assertThat(work("W")).containsExactly("a");
    }

    @ParameterizedTest
    @CsvSource({"workqueue,sources", "limits,sources", "workqueue,mirror", "limits,mirror"})
    void aWorkerOnACopyGetsTheJobOnceAndNotEarly(String retention, String kind) {
        node.create("O", BASE + ",'retention':'" + retention + "'");
        node.create("S", kind.equals("mirror") ? "'mirror':{'name':'O'}" : "'sources':[{'name':'O'}]");
        consumer("W", "");
        delay("a", 60);
        node.publish("jobs.run", "now");
        node.loop.advance(30 * SECOND);
        assertThat(work("W")).containsExactly("now");
        node.loop.advance(31 * SECOND);
        assertThat(work("W")).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"workqueue", "interest"})
    void aMirrorThatIsAQueueGivesTheJobOnceAndNotEarly(String retention) {
        node.create("O", BASE);
        assertThat(error(node.create("S", "'mirror':{'name':'O'},'retention':'" + retention + "'")))
                .isZero();
        consumer("W", "");
        delay("a", 60);
        node.loop.advance(30 * SECOND);
        assertThat(work("W")).isEmpty();
        node.loop.advance(31 * SECOND);
        assertThat(work("W")).containsExactly("a");
        assertThat(node.payloads("S")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'sources':[{'name':'O','filter_subject':'jobs.run'}]",
                "'sources':[{'name':'O'}]",
                "'mirror':{'name':'O'}"
            })
    void aCopyOfAQueueDoesNotRemoveTheSchedulesBeforeAFiring(String copy) {
        node.create("O", BASE + ",'retention':'workqueue'");
        node.create("S", copy);
        consumer("W", "jobs.run");
        for (int left = 3; left > 0; left--) {
            delay("j" + left, left * 30L);
        }
        node.loop.advance(100 * SECOND);
        assertThat(work("W")).containsExactly("j1", "j2", "j3");
    }

    @Test
    void aPromotedMirrorTakesAScheduleWhereAnEarlierOneHasFired() {
        node.create("O", BASE);
        node.create("S", "'mirror':{'name':'O'}");
        consumer("W", "");
        delay("a", 10);
        node.loop.advance(15 * SECOND);
        node.api("STREAM.DELETE.O", "");
        node.update("S", BASE);
        assertThat(error(delay("a", 10))).isZero();
        node.loop.advance(15 * SECOND);
        assertThat(work("W")).containsExactly("a", "a");
    }

    @Test
    void theMarkerOfAnExpiredScheduleDoesNotBlockItsSubject() {
        stream("'allow_msg_ttl':true,'subject_delete_marker_ttl':" + 60 * SECOND);
        schedule("a", "@every 50s", "Nats-TTL", "60s");
        node.loop.advance(61 * SECOND);
        assertThat(node.payloads("S")).containsExactly("a", "");
        assertThat(error(delay("a", 10))).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFiringThatTheStreamRefusesWaitsUntilItFits(boolean repeats) {
        String queue = BASE + ",'retention':'workqueue'";
        node.create("S", queue);
        consumer("W", "");
        assertThat(error(repeats ? schedule("a", "@every 1h") : delay("a", 3600)))
                .isZero();
        node.update("S", queue + ",'max_msg_size':10");
        node.loop.advance(3700 * SECOND);
        assertThat(work("W")).isEmpty();
        node.crash();
        node.update("S", queue);
        node.loop.advance(300 * SECOND);
        assertThat(work("W")).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'max_msgs':10", "'max_bytes':1000"})
    void aBurstDoesNotRemoveTomorrowsJob(String limit) {
        stream("'retention':'workqueue'," + limit);
        consumer("W", "");
        delay("tomorrow", 86_400);
        for (int i = 0; i < 100; i++) {
            assertThat(error(node.publish("jobs.run", "b" + i))).isZero();
            if (i == 50) {
                node.checkpoint();
            }
        }
        JsonNode state = node.api("STREAM.INFO.S", "").get("state");
        assertThat(state.get(limit.contains("msgs") ? "messages" : "bytes").asLong())
                .isLessThanOrEqualTo(limit.contains("msgs") ? 10 : 1000);
        List<Long> hashes = node.stateHashes();
        node.crash();
        assertThat(node.stateHashes()).isEqualTo(hashes);
        assertThat(work("W")).endsWith("b99").doesNotContain("tomorrow", "b0");
        node.loop.advance(86_401 * SECOND);
        assertThat(work("W")).containsExactly("tomorrow");
    }

    @ParameterizedTest
    @CsvSource({"max_msgs,10", "max_bytes,1500"})
    void everyScheduleThatAFullStreamTookFires(String limit, int most) {
        stream("'retention':'workqueue','" + limit + "':" + most);
        consumer("W", "");
        List<String> taken = new ArrayList<>();
        JsonNode answer = delay("j0", 60);
        while (error(answer) == 0 && taken.size() < 20) {
            taken.add("j" + taken.size());
            answer = delay("j" + taken.size(), 60);
        }
        refused(answer, 19060, limit);
        assertThat(error(delay("j0", 60))).as("a replacement").isZero();
        node.loop.advance(61 * SECOND);
        assertThat(work("W")).hasSizeGreaterThan(5).containsExactlyInAnyOrderElementsOf(taken);
    }

    @Test
    void aMessageThatOnlyASchedulesRoomWouldHoldIsRefused() {
        stream("'max_bytes':1000");
        delay("a", 60);
        refused(node.publish("jobs.run", "x".repeat(900)), 10077, "waiting schedules fill the stream's max_bytes");
    }

    @Test
    void aBatchCannotOverfillAStreamWithSchedules() {
        stream("'max_msgs':2,'allow_atomic':true");
        node.send(
                "jobs.later.a",
                null,
                "",
                "Nats-Schedule",
                "@daily",
                "Nats-Schedule-Target",
                "jobs.run",
                "Nats-Batch-Id",
                "b",
                "Nats-Batch-Sequence",
                "1");
        refused(
                delay("b", 60, "Nats-Batch-Id", "b", "Nats-Batch-Sequence", "2", "Nats-Batch-Commit", "1"),
                19060,
                "max_msgs");
    }

    @Test
    void aRollingClusterKeepsToTheRulesOfTheLastRelease() {
        TestingSimCluster cluster = new TestingSimCluster(1);
        cluster.assignments.upgraded = false;
        cluster.create("S", json(BASE + ",'retention':'interest'"));
        for (boolean upgraded : List.of(false, true)) {
            cluster.assignments.upgraded = upgraded;
            cluster.request(5 * SECOND, "jobs.a", "", "Nats-Schedule", "@yearly", "Nats-Schedule-Target", "jobs.run");
        }
        String follower = cluster.follower();
        cluster.crash(follower, false);
        cluster.restart(follower);
        cluster.settle();
        cluster.assertEqualReplicas();
        var state = cluster.stream("S").machine().store().state();
        assertThat(List.of(state.messages(), state.firstSequence())).containsExactly(1L, 2L);
    }

    @Test
    void aLoweredLimitRemovesSchedulesLast() {
        stream("'max_msgs':10");
        delay("a", 60);
        delay("b", 60);
        node.publish("jobs.run", "now");
        node.update("S", BASE + ",'max_msgs':1");
        assertThat(node.payloads("S")).containsExactly("b");
    }

    @Test
    void aScheduleThatWouldExpireFirstIsRefused() {
        stream("'allow_msg_ttl':true,'max_age':" + 600 * SECOND);
        refused(delay("a", 601), 19060, "max_age of 10m0s would remove this schedule before it is due");
        refused(delay("a", 601, "Nats-TTL", "1h"), 19060, "max_age");
        refused(delay("a", 60, "Nats-TTL", "30s"), 19060, "Nats-TTL ends before it is due");
        refused(schedule("a", "@every 1m"), 19060, "would end this repeating schedule");
        refused(
                schedule("a", "0 1 8 * * *", "Nats-TTL", "5m", "Nats-Schedule-Time-Zone", "America/Lima"),
                19060,
                "Nats-TTL");
        assertThat(error(schedule("a", "nonsense"))).isEqualTo(10189);

        consumer("W", "");
        assertThat(error(schedule("twice", "@every 1m", "Nats-TTL", "150s"))).isZero();
        assertThat(error(delay("soon", 599))).isZero();
        assertThat(error(delay("late", 620, "Nats-TTL", "never"))).isZero();
        node.loop.advance(630 * SECOND);
        assertThat(work("W")).containsExactly("twice", "twice", "soon", "late");
    }

    @Test
    void overdueSchedulesFireBeforeTheirAgeRemovesThem() {
        String config = BASE + ",'max_age':" + 600 * SECOND;
        node.create("S", config);
        node.client.egressRate = 20_000;
        for (int i = 0; i < 600; i++) {
            delay("j" + i, 599);
        }
        node.loop.advance(700 * SECOND);
        assertThat(node.payloads("S")).hasSize(600);
    }

    @Test
    void aScheduleWhoseFiringWouldBeTooLargeIsRefused() {
        stream("'max_msg_size':200");
        refused(delay("j".repeat(80), 60), 19060, "max_msg_size");
    }

    @Test
    void aScheduleDoesNotRemoveTheJobsOnItsSubject() {
        stream("'retention':'workqueue'");
        node.publish("jobs.later.a", "waiting");
        refused(delay("a", 60), 19060, "would remove the messages on its subject");
        assertThat(node.payloads("S")).containsExactly("waiting");
    }

    @Test
    void aReplacedScheduleIsNoJob() {
        stream("'retention':'workqueue'");
        consumer("W", "");
        delay("a", 60);
        node.publish("jobs.later.a", "instead");
        node.loop.advance(61 * SECOND);
        assertThat(work("W")).containsExactly("instead");
    }

    @ParameterizedTest
    @ValueSource(strings = {"workqueue", "interest"})
    void aCancellationLeavesNoJobAndFailsOnceTheJobHasFired(String retention) {
        stream("'retention':'" + retention + "'");
        consumer("W", "");
        delay("cancelled", 60);
        delay("fired", 60);
        delay("hastened", 60);
        assertThat(error(cancel("cancelled", "", "1"))).isZero();
        assertThat(cancel("cancelled", "", "1").get("duplicate").asBoolean()).isTrue();
        assertThat(error(cancel("hastened", "at once", "2"))).isZero();
        node.loop.advance(61 * SECOND);
        refused(cancel("fired", "", "3"), 19061, "it has fired");
        assertThat(work("W")).containsExactly("at once", "fired");
        assertThat(node.payloads("S")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"limits", "workqueue", "interest"})
    void aPromotedBackupFiresNothingThatItsOriginCancelled(String retention) {
        node.create("O", BASE + ",'retention':'" + retention + "'");
        node.create("BETWEEN", "'mirror':{'name':'O'}");
        node.create("S", "'mirror':{'name':'BETWEEN'}");
        node.loop.advance(SECOND);
        List.of("deleted", "purged", "cancelled", "wanted").forEach(job -> delay(job, 60));
        for (int i = 0; i < 2_100; i++) {
            delay("many." + i, 60);
        }
        node.loop.advance(3 * SECOND);
        node.api("STREAM.MSG.DELETE.O", "{\"seq\":1,\"no_erase\":true}");
        node.api("STREAM.PURGE.O", "{\"filter\":\"jobs.later.purged\"}");
        node.api("STREAM.PURGE.O", "{\"filter\":\"jobs.later.many.*\"}");
        assertThat(error(cancel("cancelled", "", "1"))).isZero();
        node.loop.advance(6 * SECOND);
        assertThat(node.payloads("S")).contains("deleted", "purged", "cancelled");

        node.api("STREAM.DELETE.O", "");
        assertThat(error(node.update("S", BASE))).isZero();
        consumer("W", "jobs.run");
        node.loop.advance(60 * SECOND);
        assertThat(work("W")).filteredOn(job -> !job.isEmpty()).containsExactly("wanted");
    }

    @Test
    void aBackupKeepsAScheduleWhoseFiringItCouldNotCopy() {
        node.create("O", BASE);
        node.create("S", "'mirror':{'name':'O'},'max_msgs':1,'discard':'new'");
        delay("a", 10);
        node.loop.advance(20 * SECOND);
        node.api("STREAM.DELETE.O", "");
        assertThat(error(node.update("S", BASE))).isZero();
        consumer("W", "jobs.run");
        node.loop.advance(SECOND);
        assertThat(work("W")).containsExactly("a");
    }

    @Test
    void aFiringNamesItsScheduleOnceTheStreamIsCopied() {
        node.create("S", BASE);
        node.create("M", "'mirror':{'name':'S'}");
        node.publish("jobs.other", "");
        delay("a", 10);
        node.loop.advance(11 * SECOND);
        assertThat(node.stream("S").machine().store().load(3).headers())
                .asString(StandardCharsets.UTF_8)
                .contains("Nats-Schedule-Sequence: 2\r\n");
    }
}
