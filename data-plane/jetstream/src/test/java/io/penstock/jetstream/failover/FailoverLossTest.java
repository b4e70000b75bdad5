package io.penstock.jetstream.failover;

import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.config;
import static io.penstock.jetstream.TestingRegions.description;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingLoops;
import io.penstock.jetstream.TestingSimNode.Message;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failovers in which the origin and a mirror do not have the same messages. */
class FailoverLossTest extends TestingFailover {
    private static final String SKIPPED = "/config/metadata/penstock.skipped_sequences";
    private static final String QUEUE = ",'retention':'workqueue'";

    /** M gets only the first of two messages. */
    private void lagging(String origin, String more) {
        west.stream(origin, "'subjects':['s.>']" + more);
        west.consumer(origin, "c", "");
        east.stream("M", mirrorOf(origin));
        publish(west, 1, 1);
        settle();
        deafen(origin);
        west.json("s.b", "never copied");
        settle();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    void readersThatWereAheadOfTheMirrorMissNothing(int idleSeconds) {
        lagging("S", "");
        north.stream("DOWN", "'mirror':{'name':'S'}");
        north.stream("ALL", "'sources':[{'name':'S'}]");
        settle();
        failOver();
        regions.run(idleSeconds * SECOND);
        publish(east, 3, 4);
        List<Message> ordered = north.subscribe("ordered");
        north.ok(
                "CONSUMER.CREATE.S",
                "{'stream_name':'S','config':{'deliver_subject':'ordered','ack_policy':'none',"
                        + "'deliver_policy':'by_start_sequence','opt_start_seq':3}}");
        regions.run(10 * SECOND);
        assertThat(ordered).map(Message::payload).containsExactly("3", "4");
        assertThat(List.of("DOWN", "ALL")).map(north::messages).containsOnly(4L);
        assertThat(work(east, "S.c", 9)).containsExactly("1", "3", "4");
    }

    @Test
    void aMirrorThatCannotCatchUpSkipsPastTheOriginsEndOnce() {
        lagging("S", "");
        assertThat(east.ok("STREAM.PROMOTE.M", "{'planned':false}").at(SKIPPED).asText())
                .isEqualTo("2-5000002");
        assertThat(description(east.api("STREAM.PROMOTE.M", ""))).isEmpty();
        east.ok("STREAM.UPDATE.M", config("M", "'subjects':['s.>'],'metadata':{'penstock.skipped_sequences':'1-9'}"));
        eastRegion.restart();
        settle();
        assertThat(east.info("M").at(SKIPPED).asText()).isEqualTo("2-5000002");
        assertThat(east.json("s.a", "x").get("seq").asLong()).isEqualTo(5_000_003);
    }

    @ParameterizedTest
    @ValueSource(strings = {"S", "KV_b"})
    void aPlannedPromotionSkipsNothing(String origin) {
        mirrored(origin, "");
        publish(west, 1, 2);
        east.ok("STREAM.UPDATE.M", config("M", "'subjects':['s.>'],'metadata':{'penstock.skipped_sequences':'3-9'}"));
        assertThat(east.json("s.a", "x").get("seq").asLong()).isEqualTo(3);
        assertThat(note("M", "final_sequence")).isEqualTo("2");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 7, 130})
    void mirrorsThatArePromotedApartBeginFarFromEachOther(int secondsLater) {
        mirrored("S", "");
        north.stream("N", mirrorOf("S"));
        settle();
        regions.cut(eastRegion);
        publish(west, 1, 3);
        failOver();
        regions.run(secondsLater * SECOND);
        north.ok("STREAM.PROMOTE.N", "");
        long distance = east.json("s.a", "x").get("seq").asLong()
                - north.json("s.a", "x").get("seq").asLong();
        assertThat(Math.abs(distance)).isGreaterThanOrEqualTo(100_000_000);
    }

    @Test
    void anOriginThatPassesTheGapKeepsItsJobAndItsAckFinishesNoOther() {
        mirrored("S", QUEUE);
        west.consumer("S", "c", "");
        settle();
        failOver();
        long sequence = east.json("s.a", "east").get("seq").asLong();
        // Stands for millions of finished jobs.
        machine(westRegion, "S").store().skip(sequence - 1, regions.loop.now());
        assertThat(west.json("s.a", "west").get("seq").asLong()).isEqualTo(sequence);
        Message job = pull(west, "S.c", 1).getFirst();
        assertThat(pull(east, "S.c", 1)).hasSize(1);
        regions.heal();
        List.of(west, east).forEach(client -> client.send(job.reply(), "+ACK"));
        regions.run(40 * SECOND);
        assertThat(work(west, "S.c", 9)).containsExactly("east");
        west.stream("SIDE", "'mirror':{'name':'S','opt_start_seq':1,'external':{'api':'$JS.region-west.API'}}");
        settle();
        assertThat(payloads(westRegion, "SIDE")).containsExactly("west");
    }

    @ParameterizedTest
    @ValueSource(strings = {"S", "KV_b"})
    void aSecondMirrorKeepsWhatThePromotedOneNeverHad(String origin) {
        mirrored(origin, origin.equals("S") ? QUEUE : "");
        west.consumer(origin, "c", "");
        north.stream("SECOND", mirrorOf(origin));
        publish(west, 1, 1);
        settle();
        regions.gateways.silent.add("east");
        west.json("s.b", "only in the north");
        settle();
        regions.cut(westRegion);
        regions.gateways.silent.clear();
        failOver();
        publish(east, 3, 3);
        regions.run(10 * SECOND);
        work(east, "M.c", 9);
        settle();
        north.ok("STREAM.PROMOTE.SECOND", "{'planned':false}");
        settle();
        assertThat(north.ok("STREAM.MSG.GET.SECOND", "{'seq':2}")
                        .at("/message/subject")
                        .asText())
                .isEqualTo("s.b");
    }

    @Test
    void aSecondMirrorBesideThePromotedOneCannotTakeItsName() {
        mirrored("S", "");
        east.stream("SECOND", mirrorOf("S"));
        failOver();
        assertThat(description(east.api("STREAM.PROMOTE.SECOND", "{'subjects':['other']}")))
                .contains("stream M has already taken over");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 60})
    void workOnAQueueThatWasCreatedAgainDoesNotFinishTheEarlierJobs(int secondsAhead) {
        eastRegion.loops.skew = secondsAhead * SECOND;
        mirrored("S", QUEUE);
        west.consumer("S", "c", "");
        publish(west, 1, 2);
        settle();
        west.ok("STREAM.DELETE.S", "");
        west.stream("S", "'subjects':['s.>']" + QUEUE);
        assertEarlierJobsSurvive();
    }

    @Test
    void aQueueInMemoryThatRestartsDoesNotEmptyItsMirror() {
        mirrored("S", QUEUE + ",'storage':'memory'");
        west.consumer("S", "c", "");
        publish(west, 1, 2);
        settle();
        westRegion.restart();
        settle();
        west.stream("S", "'subjects':['s.>'],'allow_direct':true,'storage':'memory'" + QUEUE);
        assertEarlierJobsSurvive();
    }

    @Test
    void aMirrorDoesNotInheritTheDeletionOfItsOrigin() {
        mirrored("S", "");
        west.consumer("S", "c", "");
        publish(west, 1, 1);
        settle();
        west.ok(
                "STREAM.UPDATE.S",
                config("S", "'subjects':['$PENSTOCK.deleted.S'],'metadata':{'penstock.suspended':'true'}"));
        west.ok("CONSUMER.PAUSE.S.c", "{'pause_until':'2099-01-01T00:00:00Z'}");
        settle();
        east.ok("STREAM.PROMOTE.M", "{'planned':false}");
        assertThat(work(east, "S.c", 9)).containsExactly("1");
    }

    private void assertEarlierJobsSurvive() {
        west.consumer("S", "c", "");
        publish(west, 3, 5);
        assertThat(work(west, "S.c", 9)).containsExactly("3", "4", "5");
        regions.run(10 * SECOND);
        String error = east.info("M").at("/failover/error").asText();
        failOver();
        assertThat(work(east, "S.c", 9)).containsExactly("1", "2");
        assertThat(error).contains("created again");
    }

    @ParameterizedTest
    @ValueSource(strings = {"limits", "interest", "workqueue"})
    void aWorkersConsumerWithoutADurableNameFailsOverAndStillExpires(String retention) {
        mirrored("S", ",'retention':'" + retention + "'");
        long threshold = (retention.equals("limits") ? 60 : 20) * SECOND;
        west.ok(
                "CONSUMER.CREATE.S.n",
                "{'stream_name':'S','config':{'name':'n','ack_policy':'explicit','inactive_threshold':" + threshold
                        + "}}");
        for (int i = 1; i < 9; i++) {
            publish(west, i, i);
            regions.run(10 * SECOND);
            work(west, "S.n", 1);
        }
        publish(west, 9, 9);
        east.ok("STREAM.PROMOTE.M", "{'planned':true}");
        publish(east, 10, 10);
        settle();
        assertThat(work(east, "S.n", 99)).containsExactly("9", "10");
        regions.run(2 * threshold);
        assertThat(consumers("M")).isEmpty();
    }

    @Test
    void aSupersededOriginTakesNoSubjectThatItsSuccessorGivesUp() {
        mirrored("S", "");
        east.ok("STREAM.PROMOTE.M", "{'planned':true}");
        east.ok("STREAM.UPDATE.M", config("M", "'subjects':['other']"));
        settle();
        west.send("s.a", "x");
        settle();
        assertThat(payloads(westRegion, "S")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOriginThatWakesFromAPauseAsksBeforeItAcknowledges(boolean promoted) {
        mirrored("S", "");
        regions.gateways.silent.add("west");
        for (int loop = 0; loop <= TestingLoops.GROUP_LOOPS; loop++) {
            // The control loop wakes last.
            westRegion.loops.stall(loop, 10 * SECOND + (loop == 0 ? SECOND / 4 : 0));
        }
        regions.run(6 * SECOND);
        if (promoted) {
            east.ok("STREAM.PROMOTE.M", "");
        }
        List<Message> answers = west.send("s.a", "1");
        west.send("s.a", "2");
        regions.gateways.silent.clear();
        regions.run(6 * SECOND);
        assertThat(payloads(westRegion, "S")).isEqualTo(promoted ? List.of() : List.of("1", "2"));
        assertThat(answers).map(Message::isNotTaken).containsExactly(promoted);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void limitsThatRefuseMessagesStayUnlessTheMirrorHasExtraHistory(boolean history) {
        mirrored("S", ",'discard':'new','max_msgs_per_subject':1,'discard_new_per_subject':true");
        publish(west, 1, 1);
        settle();
        if (history) {
            west.ok("STREAM.PURGE.S", "");
            publish(west, 2, 2);
        }
        east.ok("STREAM.PROMOTE.M", "{'planned':true}");
        east.json("s.a", "3");
        assertThat(payloads(eastRegion, "M")).isEqualTo(history ? List.of("1", "2", "3") : List.of("1"));
    }

    @Test
    void aPromotionInASilentOutageReportsTheLostPullsOnce() {
        mirrored("S", "");
        regions.gateways.silent.add("west");
        regions.run(6 * SECOND);
        east.ok("STREAM.PROMOTE.M", "");
        east.ok("STREAM.UPDATE.M", config("M", "'subjects':['s.>'],'max_msgs':9"));
        assertThat(eastRegion.lostPulls).containsExactly("S", "M");
    }
}
