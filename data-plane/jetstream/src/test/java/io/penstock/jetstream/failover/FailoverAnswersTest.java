package io.penstock.jetstream.failover;

import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.description;
import static io.penstock.jetstream.TestingRegions.texts;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.state.source.SkippedSequences;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients are told after an unplanned promotion. */
class FailoverAnswersTest extends TestingFailover {

    @Test
    void aReturningOriginAcknowledgesAndDeliversNothing() {
        mirrored("S", "");
        west.consumer("S", "push", "'deliver_subject':'to'");
        publish(west, 1, 1);
        settle();
        westRegion.stop();
        failOver();
        regions.gateways.heal();

        westRegion.start();
        List<Message> pushed = west.subscribe("to");
        assertThat(west.request("s.a", "2").isNotTaken()).isTrue();
        publish(west, 2, 2);
        settle();
        assertThat(east.messages("M")).isEqualTo(2);
        assertThat(pushed).map(Message::payload).containsExactly("1", "2");
    }

    @Test
    void aRestartedOriginServesOnceItsStandbysRegionAnswersOrStaysSilent() {
        west.stream("ALONE", "");
        mirrored("S", "");
        westRegion.restart();
        regions.run(SECOND / 10);
        publish(west, 1, 1);

        regions.cut(eastRegion);
        westRegion.restart();
        List<Message> alone = west.send("ALONE", "");
        List<Message> held = west.send("s.a", "2");
        regions.run(3 * SECOND);
        assertThat(alone).hasSize(1);
        assertThat(held).isEmpty();
        regions.run(SECOND);
        assertThat(held.getFirst().payload()).contains("\"seq\":2");
    }

    @Test
    void theGapCoversTheSilenceAndTheAnswerSaysHowOldTheStateIs() {
        mirrored("S", "");
        publish(west, 1, 1);
        settle();
        regions.cut(westRegion);
        regions.run(100 * SECOND);

        JsonNode answer = east.ok("STREAM.PROMOTE.M", "");
        Instant stateAt = Instant.parse(
                answer.at("/config/metadata/penstock.promoted_state_at").asText());
        assertThat(Duration.between(stateAt, Instant.parse(answer.get("ts").asText()))
                        .toSeconds())
                .isBetween(100L, 104L);
        assertThat(east.json("s.a", "x").get("seq").asLong()).isBetween(100_000_000L, 110_000_000L);
    }

    @Test
    void aGapLeavesSequencesThatJavaScriptCanCount() {
        long high = (1L << 53) - 1_001;
        assertThat(SkippedSequences.after(high, high, 60).last()).isEqualTo(high + 500);
    }

    @Test
    void skippedSequencesAreNotDeletedOnesAlsoAfterFailingBack() {
        mirrored("S", "");
        publish(west, 1, 2);
        settle();
        failOver();
        String third = east.json("s.a", "3").get("seq").asText();
        publish(east, 4, 4);
        assertThat(east.info("M").get("state").has("num_deleted")).isFalse();

        east.ok("STREAM.MSG.DELETE.M", "{'seq':2}");
        east.ok("STREAM.MSG.DELETE.M", "{'seq':" + third + "}");
        north.stream("BACK", mirrorOf("M"));
        settle();
        north.ok("STREAM.PROMOTE.BACK", "");
        JsonNode state =
                north.ok("STREAM.INFO.BACK", "{'deleted_details':true}").get("state");
        assertThat(state.get("num_deleted").asLong()).isEqualTo(2);
        assertThat(texts(state.get("deleted"))).containsExactly("2", third);
    }

    @Test
    void deletingABucketByItsFormerNameDeletesOnlyTheOldOrigin() {
        mirrored("KV_b", "");
        east.ok("STREAM.PROMOTE.M", "");
        north.ok("STREAM.DELETE.KV_b", "");
        for (var client : List.of(east, north, west)) {
            assertThat(description(client.api("STREAM.DELETE.KV_b", ""))).isEqualTo("stream not found");
        }
        publish(west, 1, 1);
        assertThat(east.messages("M")).isEqualTo(1);

        north.ok("STREAM.DELETE.M", "");
        assertThat(description(north.api("STREAM.INFO.KV_b", ""))).isEqualTo("stream not found");
    }

    @Test
    void morePromotionsAtOnceThanMayBeInFlightAllSucceed() {
        for (int i = 0; i < 70; i++) {
            west.stream("S" + i, "");
            east.stream("M" + i, mirrorOf("S" + i));
        }
        settle();
        List<List<Message>> answers = IntStream.range(0, 70)
                .mapToObj(i -> east.send("$JS.API.STREAM.PROMOTE.M" + i, ""))
                .toList();
        settle();
        assertThat(answers)
                .map(replies -> replies.getFirst().payload())
                .allSatisfy(
                        answer -> assertThat(answer).contains("former_names").doesNotContain("skipped"));
    }

    @Test
    void aSlowStartDoesNotUseUpTheWaitForTheStandbysRegion() {
        mirrored("S", "");
        westRegion.stop();
        failOver();
        westRegion.listening = false;
        westRegion.start();
        regions.run(20 * SECOND);
        westRegion.listening = true;
        List<Message> answers = west.send("s.a", "");
        regions.run(SECOND);
        assertThat(answers).isEmpty();
    }

    @Test
    void theOriginOfAPlainMirrorServesAtOnceAfterARestart() {
        west.stream("S", "'subjects':['s.>']");
        east.stream("PLAIN", "'mirror':{'name':'S'}");
        settle();
        regions.cut(eastRegion);
        westRegion.restart();
        List<Message> answers = west.send("s.a", "");
        regions.run(SECOND / 10);
        assertThat(answers).hasSize(1);
    }

    @Test
    void theGapLastsABusyOriginADay() {
        mirrored("S", "");
        for (int second = 0; second < 60; second++) {
            IntStream.range(0, 200).forEach(_ -> west.client.publish("s.a", null, new byte[0], new byte[0]));
            regions.run(SECOND);
        }
        failOver();
        assertThat(east.json("s.a", "x").get("seq").asLong()).isBetween(200 * 86_400L, 400 * 86_400L);
    }

    @Test
    void aMirrorCanAskForALongGap() {
        west.stream("S", "'subjects':['s.>']");
        east.stream("M", "'mirror':{'name':'S'},'metadata':{'penstock.failover':'true','penstock.long_gap':'true'}");
        settle();
        failOver();
        assertThat(east.json("s.a", "x").get("seq").asLong()).isEqualTo(1_000_000_000_001L);
    }

    @Test
    void aReplacedOriginAcknowledgesNothingOnceItsLinkIsUp() {
        mirrored("S", "");
        failOver();
        publish(west, 1, 1);
        regions.gateways.heal();
        assertThat(west.request("s.a", "2").isNotTaken()).isTrue();
        publish(west, 2, 2);
        assertThat(payloads(westRegion, "S")).containsExactly("1");
        assertThat(payloads(eastRegion, "M")).containsExactly("2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOriginThatWasNotReplacedStoresAllThatWaitedForTheCheck(boolean standbySilent) {
        mirrored("S", "");
        regions.cut(eastRegion);
        publish(west, 1, 1);
        regions.gateways.systemSilent = standbySilent;
        regions.gateways.heal();
        regions.run(1);
        west.client.publish("s.a", null, new byte[0], new byte[] {'2'});
        List<Message> answers = west.send("s.a", "3");
        regions.run(1);
        assertThat(answers).isEmpty();
        assertThat(west.client.hasInterest("$JS.API.DIRECT.GET.S")).isTrue();

        regions.run(standbySilent ? 4 * SECOND : SECOND / 10);
        assertThat(answers).hasSize(1);
        assertThat(payloads(westRegion, "S")).containsExactly("1", "2", "3");
    }

    @Test
    void ofTwoMirrorsPromotedApartTheFirstByNameRemains() {
        mirrored("S", "");
        west.consumer("S", "c", "");
        north.stream("N", mirrorOf("S"));
        settle();
        regions.cut(eastRegion);
        failOver();
        north.ok("STREAM.PROMOTE.N", "");
        publish(north, 1, 1);
        regions.heal();

        for (var client : List.of(east, north, west)) {
            publish(client, 2, 2);
            assertThat(work(client, "S.c", 9)).containsExactly("2");
        }
        assertThat(payloads(eastRegion, "M")).hasSize(3);
        assertThat(payloads(regions.get(1), "N")).containsExactly("1");
        assertThat(north.info("N").at("/superseded_by/stream").asText()).isEqualTo("M");
        assertThat(east.info("M").has("conflicts")).isFalse();
    }
}
