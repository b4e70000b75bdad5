package io.penstock.jetstream.failover;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.description;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingRegions.Disks;
import io.penstock.jetstream.failover.wire.SuccessorPast;
import io.penstock.jetstream.state.cut.Erasures;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code STREAM.UNCOPIED} finds what only a superseded stream has. */
class UncopiedTest extends TestingFailover {
    private static final String QUEUE = ",'retention':'workqueue'";

    private JsonNode uncopied(String body) {
        JsonNode answer = north.manage("STREAM.UNCOPIED.S", body);
        assertThat(description(answer)).isEmpty();
        return answer;
    }

    private static List<Long> messages(JsonNode answer) {
        return List.of(answer.get("first_seq").asLong(), answer.get("messages").asLong());
    }

    private static List<String> jobs(JsonNode answer) {
        return answer.get("jobs").findValuesAsText("data").stream()
                .map(data -> new String(Base64.getDecoder().decode(data), StandardCharsets.UTF_8))
                .toList();
    }

    private void deadLetters(int count) {
        mirrored("S", QUEUE);
        west.stream("DEAD", "'subjects':['dead']");
        west.consumer("S", "c", "'metadata':{'penstock.dead_letter_subject':'dead'}");
        IntStream.rangeClosed(1, count).forEach(job -> west.send("s.a", Integer.toString(job), "Trace", "t" + job));
        settle();
        pull(west, "S.c", count).forEach(job -> west.send(job.reply(), "+TERM"));
        settle();
    }

    private void redrive(String what) {
        west.ok("CONSUMER.REDRIVE.S.c", what);
        regions.run(10 * SECOND);
    }

    @Test
    void onlyMessagesBehindThePromotedCutCountThoughTheEarlierOnesAreFinished() {
        mirrored("S", QUEUE);
        west.consumer("S", "c", "");
        publish(west, 1, 3);
        settle();
        failOver();
        publish(west, 4, 5);
        assertThat(work(east, "S.c", 9)).hasSize(3);
        regions.heal();

        assertThat(messages(uncopied(""))).containsExactly(4L, 2L);
        assertThat(messages(uncopied("{'start_seq':5}"))).containsExactly(5L, 1L);
    }

    @Test
    void anUncopiedScheduleThatHasFiredLiesBehindTheCopiedSequence() {
        mirrored("S", QUEUE + ",'allow_msg_schedules':true");
        west.send("s.copied", "", "Nats-Schedule", "@every 1h", "Nats-Schedule-Target", "s.run");
        settle();
        failOver();
        west.send("s.late", "", "Nats-Schedule", "@at 2020-01-01T00:00:00Z", "Nats-Schedule-Target", "s.run");
        regions.run(SECOND);
        regions.heal();

        assertThat(messages(uncopied(""))).containsExactly(3L, 1L);
        assertThat(uncopied("").get("copied_seq").asLong()).isEqualTo(1);
    }

    @Test
    void listsTheErasedMessagesThatTheSuccessorStillHasAndNoOtherRemoval() {
        mirrored("S", "");
        publish(west, 1, 5);
        west.ok("STREAM.MSG.DELETE.S", "{'seq':1}");
        settle();
        failOver();
        publish(west, 6, 6);
        List.of("{'seq':4}", "{'seq':2}", "{'seq':3,'no_erase':true}", "{'seq':6}")
                .forEach(request -> west.ok("STREAM.MSG.DELETE.S", request));
        regions.heal();

        assertThat(uncopied("").get("erased")).hasToString("[2,4]");
        east.ok("STREAM.MSG.DELETE.M", "{'seq':2}");
        assertThat(uncopied("").get("erased")).hasToString("[4]");
    }

    @Test
    void manyErasuresComeInPages() {
        mirrored("S", "");
        int count = SuccessorPast.MAX_UNERASED + 1;
        publish(west, 1, count);
        settle();
        failOver();
        IntStream.range(0, count).forEach(i -> west.ok("STREAM.MSG.DELETE.S", "{'seq':" + (count - i) + "}"));
        regions.heal();

        assertThat(uncopied("").get("erased")).hasSize(SuccessorPast.MAX_UNERASED);
        east.ok("STREAM.PURGE.M", "{'seq':" + count + "}");
        assertThat(uncopied("").get("erased")).hasToString("[" + count + "]");
    }

    @Test
    void theErasuresOfAnotherStreamOfTheNameAreNotListed() {
        mirrored("S", "");
        publish(west, 1, 2);
        settle();
        regions.cut(westRegion);
        west.ok("STREAM.DELETE.S", "");
        west.stream("S", "'subjects':['s.>']");
        publish(west, 1, 2);
        west.ok("STREAM.MSG.DELETE.S", "{'seq':1}");
        east.ok("STREAM.PROMOTE.M", "");
        regions.heal();

        assertThat(uncopied("").get("erased")).isEmpty();
    }

    @Test
    void aPlannedPromotionLeavesNothing() {
        deadLetters(2);
        redrive("{'all':true}");
        publish(west, 3, 3);
        east.ok("STREAM.PROMOTE.M", "{'planned':true}");
        assertThat(work(east, "S.c", 9)).hasSize(3);

        JsonNode answer = uncopied("");
        assertThat(messages(answer)).containsExactly(0L, 0L);
        assertThat(answer.get("total").asLong()).isZero();
    }

    @Test
    void jobsThatWereRedrivenAfterThePromotedCutAreListed() {
        deadLetters(3);
        redrive("{'sequences':[1]}");
        regions.cut(eastRegion);
        redrive("{'all':true}");
        east.ok("STREAM.PROMOTE.M", "");
        regions.heal();

        JsonNode answer = uncopied("");
        assertThat(jobs(answer)).containsExactly("2", "3");
        assertThat(answer.at("/jobs/0/consumer").asText()).isEqualTo("c");
        assertThat(answer.at("/jobs/0/subject").asText()).isEqualTo("s.a");
        assertThat(Base64.getDecoder().decode(answer.at("/jobs/0/hdrs").asText()))
                .asString(StandardCharsets.UTF_8)
                .contains("Trace: t2");
        assertThat(work(east, "S.c", 9)).containsExactly("1");
    }

    private void startWestFrom(Disks disks) {
        westRegion.kill();
        westRegion.replaceDisks(disks);
        westRegion.start();
        regions.run(6 * SECOND);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatARolledBackOriginStoresUnderCopiedNumbersCounts(boolean clockWentBack) {
        deadLetters(3);
        redrive("{'sequences':[1]}");
        publish(west, 4, 4);
        Disks earlier = westRegion.copyDisks();
        westRegion.loops.skew = clockWentBack ? 3_600 * SECOND : 0;
        redrive("{'sequences':[2]}");
        publish(west, 5, 6);
        settle();
        failOver();
        assertThat(work(east, "S.c", 9)).hasSize(5);

        westRegion.loops.skew = 0;
        startWestFrom(earlier);
        redrive("{'sequences':[3]}");
        publish(west, 7, 7);
        westRegion.restart();
        regions.heal();

        JsonNode answer = uncopied("");
        assertThat(jobs(answer)).containsExactly("3");
        assertThat(messages(answer)).containsExactly(5L, 1L);
    }

    @Test
    void anErasureUnderASequenceThatARollbackHasReusedIsNotListed() {
        mirrored("S", "");
        publish(west, 1, 2);
        settle();
        Disks earlier = westRegion.copyDisks();
        publish(west, 3, 4);
        settle();
        failOver();
        startWestFrom(earlier);
        publish(west, 5, 5);
        west.ok("STREAM.MSG.DELETE.S", "{'seq':3}");
        west.ok("STREAM.MSG.DELETE.S", "{'seq':2}");
        regions.heal();

        assertThat(uncopied("").get("erased")).hasToString("[2]");
    }

    @Test
    void aSupersededStreamRemembersAllErasuresThatItsSuccessorLacks() {
        mirrored("S", "");
        int count = 2 * Erasures.MIN_KEPT + 2;
        publish(west, 1, count);
        settle();
        failOver();
        IntStream.range(1, count).forEach(seq -> west.ok("STREAM.MSG.DELETE.S", "{'seq':" + seq + "}"));
        regions.heal();
        settle();
        assertThat(description(west.api("west", "STREAM.MSG.DELETE.S", "{'seq':" + count + "}")))
                .isEmpty();

        assertThat(uncopied("").at("/erased/0").asLong()).isOne();
    }

    @Test
    void whatTheOriginStoredBeforeItWasRolledBackCountsWhenThoseDisksReturn() {
        deadLetters(2);
        publish(west, 3, 3);
        settle();
        Disks earlier = westRegion.copyDisks();
        regions.cut(eastRegion);
        redrive("{'sequences':[1]}");
        publish(west, 4, 4);
        Disks later = westRegion.copyDisks();

        startWestFrom(earlier);
        regions.heal();
        redrive("{'sequences':[2]}");
        publish(west, 5, 6);
        settle();
        failOver();
        startWestFrom(later);
        regions.heal();

        JsonNode answer = uncopied("");
        assertThat(messages(answer)).containsExactly(4L, 1L);
        assertThat(jobs(answer)).containsExactly("1");
    }

    @Test
    void restartsOfEitherStreamMakeNoCopiedJobCount() {
        deadLetters(1);
        redrive("{'all':true}");
        for (int job = 2; job < 100; job++) {
            if (job == 25) {
                settle();
                failOver();
            }
            westRegion.restart();
            eastRegion.restart();
            regions.run(6 * SECOND);
            publish(job < 25 ? west : east, job, job);
        }
        regions.heal();

        JsonNode answer = uncopied("");
        assertThat(messages(answer)).containsExactly(0L, 0L);
        assertThat(jobs(answer)).isEmpty();
    }

    @Test
    void jobsComeInPages() {
        deadLetters(300);
        regions.cut(eastRegion);
        redrive("{'all':true}");
        east.ok("STREAM.PROMOTE.M", "");
        regions.heal();

        List<String> all = new ArrayList<>(jobs(uncopied("")));
        assertThat(all).hasSize(256);
        JsonNode second = uncopied("{'offset':256}");
        all.addAll(jobs(second));
        assertThat(all).hasSize(300).doesNotHaveDuplicates();
        assertThat(second.get("total").asLong()).isEqualTo(300);
    }

    @Test
    void everythingCountsOnceTheSuccessorIsGone() {
        deadLetters(1);
        redrive("{'all':true}");
        publish(west, 2, 3);
        east.ok("STREAM.PROMOTE.M", "{'planned':true}");
        east.ok("STREAM.DELETE.M", "");

        JsonNode answer = uncopied("");
        assertThat(messages(answer)).containsExactly(2L, 2L);
        assertThat(jobs(answer)).containsExactly("1");
    }

    @Test
    void everythingCountsIfTheSuccessorCopiedAnEarlierStreamOfTheName() {
        mirrored("S", "");
        publish(west, 1, 3);
        settle();
        west.ok("STREAM.DELETE.S", "");
        west.stream("S", "'subjects':['s.>']");
        publish(west, 4, 5);
        failOver();
        regions.heal();
        assertThat(messages(uncopied(""))).containsExactly(1L, 2L);
    }

    @Test
    void itDoesNotGuessWhileTheSuccessorIsUnreachable() {
        mirrored("S", "");
        east.ok("STREAM.PROMOTE.M", "{'planned':true}");
        regions.cut(eastRegion);
        assertThat(error(west.manage("STREAM.UNCOPIED.S", ""))).isEqualTo(10008);
    }

    @Test
    void onlyTheAccountsManagementCanAskAndOnlyAboutASupersededStream() {
        mirrored("S", "");
        assertThat(error(west.manage("STREAM.UNCOPIED.S", ""))).isEqualTo(19030);
        east.ok("STREAM.PROMOTE.M", "{'planned':true}");

        assertThat(error(west.manage("STREAM.UNCOPIED.S", "{'offset':-1}"))).isEqualTo(10003);
        assertThat(List.of(west.api("STREAM.UNCOPIED.S", ""), east.api("west", "STREAM.UNCOPIED.S", "")))
                .map(answer -> answer.at("/error/code").asInt())
                .containsOnly(403);
        assertThat(error(westRegion.connect("B").manage("STREAM.UNCOPIED.S", "")))
                .isEqualTo(10059);
    }
}
