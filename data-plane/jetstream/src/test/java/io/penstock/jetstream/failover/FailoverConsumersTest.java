package io.penstock.jetstream.failover;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.config;
import static io.penstock.jetstream.TestingRegions.description;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingSimNode.Message;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a failover mirror copies beside messages. */
class FailoverConsumersTest extends TestingFailover {
    @Test
    void aWorkerRepeatsOnlyWhatWasUnacknowledged() {
        mirrored("S", "");
        west.consumer("S", "c", "");
        publish(west, 1, 6);
        List<Message> slow = pull(west, "S.c", 2);
        assertThat(work(west, "S.c", 2)).containsExactly("3", "4");
        settle();
        assertThat(pull(east, "M.c", 1)).isEmpty();
        assertThat(east.ok("CONSUMER.INFO.M.c", "").path("standby").asBoolean()).isTrue();
        assertThat(east.info("M").at("/failover/consumers").asInt()).isOne();

        failOver();
        eastRegion.restart();
        settle();
        ack(north, slow.getLast());
        assertThat(work(north, "S.c", 9)).containsExactly("5", "6");
        regions.run(30 * SECOND);
        assertThat(work(east, "S.c", 9)).containsExactly("1");
    }

    @Test
    void copiesFollowChangesAndAnIdleMirrorWritesNothing() {
        mirrored("S", "");
        east.consumer("M", "own", "'description':'mine'");
        west.consumer("S", "own", "");
        west.consumer("S", "gone", "");
        west.consumer("S", "c", "'inactive_threshold':20000000000");
        publish(west, 1, 2);
        pull(west, "S.c", 1);
        settle();
        west.ok("CONSUMER.DELETE.S.gone", "");
        west.consumer("S", "c", "'inactive_threshold':20000000000,'metadata':{'penstock.hold':'5m'}");
        west.ok("CONSUMER.PAUSE.S.c", "{'pause_until':'2099-01-01T00:00:00Z'}");
        settle();
        assertThat(east.ok("CONSUMER.INFO.M.c", "").get("config"))
                .isEqualTo(west.ok("CONSUMER.INFO.S.c", "").get("config"));
        assertThat(east.info("M").at("/failover/failed/0/error").asText()).contains("of its own");
        assertThat(description(east.api("CONSUMER.CREATE.M.c", "{'stream_name':'M','config':{'durable_name':'c'}}")))
                .contains("is a copy");

        west.ok("CONSUMER.DELETE.S.own", "");
        settle();
        long index = eastRegion.log.appliedIndex();
        settle();
        assertThat(eastRegion.log.appliedIndex()).isEqualTo(index);

        regions.cut(westRegion);
        regions.run(90 * SECOND);
        assertThat(east.info("M").at("/failover/error").asText()).contains("does not answer");
        failOver();
        assertThat(consumers("S")).containsExactly("c", "own");
        assertThat(pull(east, "S.c", 1)).isEmpty();
        assertThat(east.ok("CONSUMER.INFO.M.own", "").at("/config/description").asText())
                .isEqualTo("mine");
    }

    @Test
    void aPositionStopsAtTheMirrorsEndAndALateAckHitsNoOtherMessage() {
        mirrored("S", "");
        west.consumer("S", "c", "");
        publish(west, 1, 1);
        work(west, "S.c", 1);
        settle();
        deafen("S");
        west.json("s.a", "never copied");
        Message lost = pull(west, "S.c", 1).getFirst();
        settle();
        failOver();
        publish(east, 2, 2);
        assertThat(pull(east, "S.c", 9)).map(Message::payload).containsExactly("2");
        east.request(lost.reply(), "+ACK");
        assertThat(east.ok("CONSUMER.INFO.S.c", "").get("num_ack_pending").asInt())
                .isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",'first_seq':10"})
    void anOriginThatIsCreatedAgainDeletesNothing(String start) {
        mirrored("S", ",'retention':'workqueue'");
        west.consumer("S", "c", "");
        publish(west, 1, 2);
        settle();
        west.ok("STREAM.DELETE.S", "");
        west.stream("S", "'subjects':['s.>'],'retention':'workqueue'" + start);
        regions.run(10 * SECOND);
        assertThat(consumers("M")).containsExactly("c");
        assertThat(east.messages("M")).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "'mem_storage':true"})
    void aPlannedPromotionTakesTheFinalPositionsAndStopsTheOrigin(String more) {
        mirrored("S", "");
        west.consumer("S", "c", more);
        publish(west, 1, 3);
        settle();
        work(west, "S.c", 3);
        List<Message> waiting = west.send("$JS.API.CONSUMER.MSG.NEXT.S.c", "1");
        west.ok("STREAM.PROMOTE.M", "");
        publish(west, 4, 4);
        assertThat(waiting).map(Message::status).containsExactly("408 Request Timeout");
        regions.run(60 * SECOND);
        assertThat(work(west, "S.c", 9)).containsExactly("4");
    }

    @ParameterizedTest
    @ValueSource(strings = {"workqueue", "interest"})
    void finishedJobsLeaveTheMirrorOfAQueue(String retention) {
        mirrored("S", ",'retention':'" + retention + "'");
        west.consumer("S", "c", "");
        publish(west, 1, 6);
        work(west, "S.c", 1);
        pull(west, "S.c", 1);
        work(west, "S.c", 2);
        settle();
        assertThat(List.of(west.messages("S"), east.messages("M"))).containsOnly(3L);

        failOver();
        publish(west, 7, 7);
        work(west, "S.c", 9);
        assertThat(west.messages("S")).as("a mirror that is away keeps no job").isOne();
        regions.run(30 * SECOND);
        assertThat(work(east, "S.c", 9)).containsExactly("2", "5", "6");
        assertThat(east.messages("S")).isZero();
    }

    @Test
    void anExistingMirrorOfAWorkQueueStopsTakingItsJobs() {
        west.stream("S", "'subjects':['s.>'],'retention':'workqueue'");
        east.stream("M", "'mirror':{'name':'S'}");
        settle();
        east.ok("STREAM.UPDATE.M", config("M", mirrorOf("S")));
        east.ok("STREAM.UPDATE.M", config("M", "'mirror':{'name':'S'}"));
        east.consumer("M", "reader", "");
        settle();
        publish(west, 1, 2);
        settle();
        assertThat(work(east, "M.reader", 9)).hasSize(2);
        assertThat(consumers("S")).isEmpty();
        assertThat(west.messages("S")).isEqualTo(2);
        failOver();
        assertThat(east.messages("S")).isEqualTo(2);
    }

    @Test
    void aKeyValueBucketNeverUsesALostRevisionAgain() {
        mirrored("KV_b", ",'max_msgs_per_subject':1,'allow_rollup_hdrs':true,'discard':'new'");
        publish(west, 1, 2);
        west.json("s.purged", "x");
        west.ok("STREAM.PURGE.KV_b", "{'filter':'s.purged'}");
        settle();
        assertThat(east.messages("M")).isOne();
        regions.cut(westRegion);
        publish(west, 4, 4);
        failOver();

        List<Message> watcher = north.subscribe("watch");
        north.ok(
                "CONSUMER.CREATE.KV_b",
                "{'stream_name':'KV_b','config':{'deliver_subject':'watch','ack_policy':'none',"
                        + "'deliver_policy':'by_start_sequence','opt_start_seq':5}}");
        assertThat(north.request("$JS.API.DIRECT.GET.KV_b.s.a", "").header("Nats-Sequence"))
                .isEqualTo("2");
        assertThat(error(north.json("s.a", "new", "Nats-Expected-Last-Subject-Sequence", "2")))
                .isZero();
        assertThat(error(north.json("s.a", "stale", "Nats-Expected-Last-Subject-Sequence", "4")))
                .isEqualTo(10071);
        assertThat(watcher).map(Message::payload).containsExactly("new");
        assertThat(east.messages("KV_b")).isOne();
    }

    @Test
    void deadLettersGoOnAndEarlierOnesCanBeRedriven() {
        mirrored("S", "");
        north.stream("DEAD", "'subjects':['dead']");
        west.consumer("S", "c", "'metadata':{'penstock.dead_letter_subject':'dead'}");
        publish(west, 1, 2);
        west.request(pull(west, "S.c", 1).getFirst().reply(), "+TERM");
        settle();
        failOver();
        east.request(pull(east, "S.c", 1).getFirst().reply(), "+TERM");
        settle();
        assertThat(north.messages("DEAD")).isEqualTo(2);
        east.ok("CONSUMER.REDRIVE.S.c", "{'all':true}");
        settle();
        assertThat(work(east, "S.c", 9)).containsExactly("1", "2");
    }

    @Test
    void aNewConsumerRepeatsNoJobThatWasHeldForAMirrorAtTheFailover() {
        west.stream("S", "'subjects':['s.>'],'retention':'workqueue'");
        east.stream("M", mirrorOf("S"));
        west.ok(
                "CONSUMER.CREATE.S.copy",
                "{'stream_name':'S','config':{'durable_name':'copy','sourcing':true,"
                        + "'ack_policy':'flow_control','deliver_subject':'copy'}}");
        west.consumer("S", "c", "");
        publish(west, 1, 3);
        assertThat(work(west, "S.c", 2)).containsExactly("1", "2");
        settle();
        failOver();
        assertThat(east.messages("M")).isEqualTo(3);

        east.ok("CONSUMER.DELETE.M.c", "");
        east.consumer("M", "d", "");

        assertThat(work(east, "M.d", 9)).containsExactly("3");
    }

    @Test
    void aConsumerGoesOnAmongItsOlderJobs() {
        int count = 17_000;
        west.stream("S", "'subjects':['s.>'],'retention':'workqueue'");
        east.stream("M", mirrorOf("S"));
        west.consumer("S", "c", "'filter_subjects':['s.a']");
        for (int i = 1; i <= count + 1; i++) {
            west.client.publish(
                    i <= count ? "s.b" : "s.a",
                    null,
                    new byte[0],
                    Integer.toString(i).getBytes(UTF_8));
            regions.loop.runAll();
        }
        work(west, "S.c", 1);
        west.consumer("S", "c", "'filter_subjects':['s.a','s.b'],'ack_wait':3600000000000");
        settle();
        assertThat(pull(west, "S.c", 2)).hasSize(2);
        settle();
        failOver();

        assertThat(work(east, "S.c", 2)).containsExactly("3", "4");
        assertThat(east.ok("CONSUMER.INFO.M.c", "").path("num_pending").asInt()).isEqualTo(count - 4);
    }
}
