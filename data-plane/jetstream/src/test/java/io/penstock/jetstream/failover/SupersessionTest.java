package io.penstock.jetstream.failover;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.config;
import static io.penstock.jetstream.TestingRegions.description;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingLoops;
import io.penstock.jetstream.TestingRegions;
import io.penstock.jetstream.TestingSimNode.Message;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A promotion's count only grows, and a superseded stream serves again only when it is promoted. */
class SupersessionTest extends TestingFailover {
    private static final String PLANNED = "{'planned':true}";
    private static final String QUEUE = ",'retention':'workqueue'";
    private static final String SUBJECTS = "'subjects':['s.>']";

    /** Leaves S live in the west with a count of 2, and M superseded in the east. */
    private void failOverAndBack() {
        east.ok("STREAM.PROMOTE.M", PLANNED);
        west.ok("STREAM.DELETE.S", "");
        west.stream("S", mirrorOf("M"));
        settle();
        west.ok("STREAM.PROMOTE.S", PLANNED);
    }

    private void loseWest() {
        regions.cut(westRegion);
        retireWest("east");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void inASecondDisasterTheLaterPromotionWinsThoughItsOriginWasUnknown(boolean beforeFirstCut) {
        mirrored("S", "");
        failOverAndBack();
        east.ok("STREAM.DELETE.M", "");
        if (beforeFirstCut) {
            regions.gateways.deaf.add("S");
        }
        east.stream("M", mirrorOf("S"));
        settle();
        loseWest();
        east.ok("STREAM.PROMOTE.M", "{" + SUBJECTS + "}");
        publish(east, 1, 2);
        regions.heal();

        assertThat(note("M", "promotion")).isEqualTo("S/3");
        publish(west, 3, 3);
        assertThat(List.of(east, north, west))
                .map(client -> client.messages("S"))
                .containsOnly(3L);
    }

    @Test
    void aLateConditionalDeleteSparesAStreamThatWasPromotedOrCreatedAgain() {
        mirrored("S", "");
        String standby = east.info("M").get("created").asText() + " 0";
        String origin = west.info("S").get("created").asText() + " 0";
        east.ok("STREAM.PROMOTE.M", PLANNED);
        assertThat(deleteIf(west, "S", origin).has("error")).isFalse();
        west.stream("S", mirrorOf("M"));
        settle();

        assertThat(List.of(deleteIf(west, "S", origin), deleteIf(east, "M", standby)))
                .map(TestingRegions::description)
                .containsOnly("stream was created again or promoted meanwhile");
    }

    private static JsonNode deleteIf(TestingRegions.Client client, String stream, String condition) {
        return client.json("$JS.API.STREAM.DELETE." + stream, "", "Penstock-If-Stream", condition);
    }

    @Test
    void aSecondStandbyCountsThePromotionOfTheStreamThatItFollowed() {
        north.stream("S", SUBJECTS);
        west.stream("A", mirrorOf("S"));
        east.stream("M", mirrorOf("S"));
        settle();
        west.ok("STREAM.PROMOTE.A", PLANNED);
        north.ok("STREAM.DELETE.S", "");
        settle();
        loseWest();
        east.ok("STREAM.PROMOTE.M", "");
        regions.heal();
        publish(west, 1, 1);
        assertThat(payloads(eastRegion, "M")).containsExactly("1");
    }

    @Test
    void deletingTheLiveStreamAndDeclaringItAgainRunsNoFinishedJob() {
        mirrored("S", QUEUE);
        west.consumer("S", "c", "");
        publish(west, 1, 5);
        failOverAndBack();
        assertThat(work(west, "S.c", 9)).hasSize(5);

        west.ok("STREAM.DELETE.S", "");
        settle();
        west.stream("S", SUBJECTS + QUEUE);
        west.consumer("S", "c", "");
        publish(east, 6, 6);
        assertThat(work(east, "S.c", 9)).containsExactly("6");
        assertThat(payloads(eastRegion, "M")).hasSize(5);
        assertThat(west.info("S").has("conflicts")).isFalse();
        assertThat(description(east.api("STREAM.PROMOTE.M", ""))).isEqualTo("another stream has its former name S");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSupersededStreamWhoseSuccessorIsGoneServesOnlyOnceItIsPromoted(boolean planned) {
        queueWithOneJob();
        if (planned) {
            east.ok("STREAM.PROMOTE.M", PLANNED);
        } else {
            failOver();
            regions.heal();
        }
        east.ok("STREAM.DELETE.M", "");
        settle();
        // The node then knows of no stream in another region.
        regions.cut(westRegion);
        westRegion.restart();
        regions.run(20 * SECOND);
        assertThat(west.client.hasInterest("s.a")).isFalse();
        regions.heal();
        assertThat(pull(west, "S.c", 9)).isEmpty();
        assertThat(west.info("S").at("/superseded_by/missing").asBoolean()).isTrue();

        assertThat(error(north.manage("STREAM.CHECK_PROMOTE.S", ""))).isZero();
        assertThat(west.client.hasInterest("s.a")).isFalse();
        north.ok("STREAM.PROMOTE.S", "");
        assertThat(west.info("S").has("superseded_by")).isFalse();
        assertThat(note("S", "promotion")).isEqualTo("S/2");
        publish(east, 2, 2);
        assertThat(work(north, "S.c", 9)).containsExactly("1", "2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSuccessorIsDeletedOnlyOnceItsOriginHasHeardOfIt(boolean silent) {
        queueWithOneJob();
        westRegion.kill();
        failOver();
        assertThat(work(east, "S.c", 9)).containsExactly("1");
        if (silent) {
            regions.gateways.heal();
        }
        JsonNode refusal = east.api("STREAM.DELETE.M", "");
        assertThat(error(refusal)).isEqualTo(19030);
        assertThat(description(refusal)).contains("has replaced S, whose region \"west\" has not heard");

        regions.gateways.heal();
        westRegion.start();
        east.ok("STREAM.DELETE.M", "");
        assertOriginDoesNotServeFor(6_000);
    }

    /** The west reads the promotion, but its log takes nothing for 8 s. */
    private void promoteWhileWestCannotRecord() {
        queueWithOneJob();
        failOver();
        westRegion.loops.stall(1, 8 * SECOND);
        regions.heal();
    }

    @Test
    void aSuccessorIsNotDeletedWhileItsOriginsRegionIsSlowToRecordIt() {
        promoteWhileWestCannotRecord();
        assertThat(description(east.api("STREAM.DELETE.M", ""))).contains("has not recorded that yet");
        regions.run(6 * SECOND);
        east.ok("STREAM.DELETE.M", "");
        assertOriginDoesNotServeFor(2_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOriginWhoseRegionHadOnlyReadThePromotionOutlivesItsSuccessorsDisks(boolean eastReturnsFirst) {
        queueWithOneJob();
        failOver();
        TestingRegions.Disks unrecorded = westRegion.copyDisks();
        regions.heal();
        westRegion.kill();
        westRegion.replaceDisks(new TestingRegions.Disks(
                unrecorded.log(), westRegion.copyDisks().files()));
        eastRegion.kill();
        eastRegion.replaceDisks(eastRegion.emptyDisks());
        if (!eastReturnsFirst) {
            westRegion.start();
            settle();
        }
        eastRegion.start();
        if (eastReturnsFirst) {
            settle();
            westRegion.start();
            westRegion.loops.stall(1, 3 * SECOND);
        }
        assertOriginDoesNotServeFor(8_000);
        assertThat(west.info("S").at("/superseded_by/missing").asBoolean()).isTrue();
    }

    @Test
    void anOldPromotionInANodesFileDoesNotReplaceANewStreamOfThatName() {
        mirrored("S", "");
        east.ok("STREAM.PROMOTE.M", PLANNED);
        settle();
        TestingRegions.Disks old = westRegion.copyDisks();
        west.ok("STREAM.DELETE.S", "");
        east.ok("STREAM.DELETE.M", "");
        settle();
        west.stream("S", SUBJECTS);
        westRegion.kill();
        westRegion.replaceDisks(new TestingRegions.Disks(westRegion.copyDisks().log(), old.files()));
        regions.cut(westRegion);
        westRegion.start();
        settle();
        regions.heal();
        publish(west, 1, 1);
    }

    @Test
    void aSuccessorWhoseOriginHasHeardOfItIsDeletedDuringAnOutage() {
        mirrored("S", "");
        east.ok("STREAM.PROMOTE.M", PLANNED);
        settle();
        regions.cut(westRegion);
        east.ok("STREAM.DELETE.M", "");
    }

    @Test
    void aRevivedStreamSupersedesItsSuccessorIfThatReturns() {
        mirrored("S", "");
        failOverAndBack();
        loseWest();
        assertThat(description(east.api("STREAM.PROMOTE.M", PLANNED))).contains("can not be reached");
        east.ok("STREAM.PROMOTE.M", "");
        regions.heal();
        publish(west, 1, 1);
        assertThat(payloads(eastRegion, "M")).containsExactly("1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSupersededStreamIsNotPromotedWhileItsSuccessorExists(boolean unreachable) {
        mirrored("S", "");
        failOverAndBack();
        if (unreachable) {
            regions.cut(westRegion);
        }
        JsonNode answer = east.api("STREAM.PROMOTE.M", "");
        assertThat(error(answer)).isEqualTo(19030);
        assertThat(description(answer)).contains("superseded by S");
    }

    @Test
    void aSupersededStreamIsNotPromotedOverAnotherStreamsSubjects() {
        mirrored("S", "");
        east.ok("STREAM.PROMOTE.M", PLANNED);
        east.ok("STREAM.DELETE.M", "");
        north.stream("OTHER", "'subjects':['s.a']");
        assertThat(description(west.api("STREAM.PROMOTE.S", ""))).isEqualTo("another stream has one of its subjects");
    }

    @Test
    void aClientCanNeitherForgeNorRemoveTheRecords() {
        String forged = "'penstock.superseded':'1/east/M','penstock.origin_promotion':'S/9 S X'";
        west.stream("S", SUBJECTS + ",'metadata':{" + forged + "}");
        publish(west, 1, 1);
        east.stream("M", "'mirror':{'name':'S'},'metadata':{'penstock.failover':'true'," + forged + "}");
        settle();
        east.ok("STREAM.UPDATE.M", config("M", SUBJECTS + ",'metadata':{" + forged + "}"));
        assertThat(List.of(note("M", "promotion"), note("M", "former_names"))).containsExactly("S/1", "S");

        east.ok("STREAM.DELETE.M", "");
        west.ok("STREAM.UPDATE.S", config("S", SUBJECTS));
        settle();
        assertThat(west.client.hasInterest("s.a")).isFalse();
    }

    @Test
    void aSupersededBucketExpiresItsKeysWithoutStoringMarkers() {
        mirrored("KV_b", ",'max_age':" + 10 * SECOND + ",'subject_delete_marker_ttl':" + 10 * SECOND);
        publish(west, 1, 1);
        east.ok("STREAM.PROMOTE.M", PLANNED);
        regions.run(15 * SECOND);
        assertThat(east.info("M").at("/state/last_seq").asLong()).isEqualTo(2);
        assertThat(machine(westRegion, "KV_b").store().state().lastSequence()).isOne();
        assertThat(payloads(westRegion, "KV_b")).isEmpty();
    }

    @Test
    void anOriginThatWasInTheTrashAtThePromotionReturnsSuperseded() {
        mirrored("S", "");
        west.ok(
                "STREAM.UPDATE.S",
                config("S", "'subjects':['$PENSTOCK.deleted.S'],'metadata':{'penstock.suspended':'true'}"));
        settle();
        east.ok("STREAM.PROMOTE.M", "{'planned':false}");

        JsonNode restored = west.manage("STREAM.UPDATE.S", config("S", SUBJECTS));
        assertThat(restored.at("/config/subjects/0").asText()).isEqualTo("s.>");
        assertThat(west.manage("STREAM.INFO.S", "").at("/superseded_by/stream").asText())
                .isEqualTo("M");
        publish(west, 1, 1);
        assertThat(payloads(eastRegion, "M")).containsExactly("1");
    }

    @Test
    void aPromotionInAShortPauseOfTheOriginLeavesOneWriter() {
        for (int millis = 1_500; millis <= 4_500; millis += 20) {
            new SupersessionTest().promoteInAPause(millis);
        }
    }

    private void promoteInAPause(int pauseMillis) {
        mirrored("S", "");
        for (int loop = 0; loop <= TestingLoops.GROUP_LOOPS; loop++) {
            westRegion.loops.stall(loop, pauseMillis * (SECOND / 1_000));
        }
        List<Message> promotion = east.send("$JS.API.STREAM.PROMOTE.M", "");
        Map<String, List<Message>> publishes = new LinkedHashMap<>();
        for (int i = 0; i < 240; i++) {
            publishes.put("job" + i, west.send("s.a", "job" + i));
            regions.run(SECOND / 50);
        }
        regions.run(6 * SECOND);
        assertThat(promotion.getFirst().payload()).contains("former_names");
        publishes
                .values()
                .removeIf(replies -> replies.stream()
                        .noneMatch(reply ->
                                reply.status().isEmpty() && !reply.payload().contains("error")));
        assertThat(payloads(eastRegion, "M")).as("after %d ms", pauseMillis).containsAll(publishes.keySet());
    }

    @Test
    void theWaitForAnOriginThatStaysSilentEndsWithinAClientsFiveSeconds() {
        mirrored("S", "");
        regions.gateways.silent.add("west");
        List<Message> promotion = east.send("$JS.API.STREAM.PROMOTE.M", "");
        regions.run(4 * SECOND);
        assertThat(promotion).isEmpty();
        regions.run(SECOND / 2);
        assertThat(promotion.getFirst().payload()).contains("former_names");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void anOriginThatIsKilledInItsMirrorsFirstSecondChecksForAPromotion(int quarters) {
        west.stream("S", SUBJECTS);
        regions.run(2 * SECOND + quarters * SECOND / 4);
        east.stream("M", mirrorOf("S"));
        westRegion.kill();
        failOver();
        regions.gateways.heal();

        westRegion.start();
        west.send("s.a", "1");
        settle();
        assertThat(payloads(westRegion, "S")).isEmpty();
    }
}
