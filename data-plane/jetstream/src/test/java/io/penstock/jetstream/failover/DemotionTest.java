package io.penstock.jetstream.failover;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.config;
import static io.penstock.jetstream.TestingRegions.description;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingMessage;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.protocol.jetstream.GoTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a planned promotion, the superseded stream becomes its successor's standby in place. */
class DemotionTest extends TestingFailover {
    private static final String PLANNED = "{'planned':true}";
    private static final String QUEUE = ",'retention':'workqueue'";

    private void demote(String stream) {
        assertThat(description(north.manage("STREAM.DEMOTE." + stream, ""))).isEmpty();
    }

    private void switchOver(String from, String to) {
        north.ok("STREAM.PROMOTE." + to, PLANNED);
        demote(from);
        settle();
    }

    private String refusal() {
        JsonNode answer = north.manage("STREAM.DEMOTE.S", "");
        assertThat(error(answer)).isEqualTo(19030);
        assertThat(machine(westRegion, "S").config().mirror()).isNull();
        return description(answer);
    }

    @ParameterizedTest
    @ValueSource(strings = {"limits", "interest", "workqueue"})
    void everyJobRunsOnceThroughThreeRounds(String retention) {
        mirrored("S", ",'retention':'" + retention + "'");
        west.consumer("S", "c", "");
        List<String> done = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            publish(north, 3 * i + 1, 3 * i + 3);
            done.addAll(work(north, "S.c", 2));
            switchOver(i % 2 == 0 ? "S" : "M", i % 2 == 0 ? "M" : "S");
        }
        assertThat(east.manage("STREAM.INFO.M", "").get("failover").has("error"))
                .isFalse();
        failOver();
        done.addAll(work(east, "S.c", 99));
        assertThat(done)
                .isEqualTo(
                        IntStream.rangeClosed(1, 18).mapToObj(Integer::toString).toList());
    }

    @Test
    void aReaderOfTheMirrorKeepsItsPositionWhenTheMirrorIsAStandbyAgain() {
        mirrored("S", QUEUE);
        west.consumer("S", "c", "");
        east.consumer("M", "reader", "");
        publish(west, 1, 3);
        settle();
        assertThat(work(east, "M.reader", 1)).containsExactly("1");

        switchOver("S", "M");
        switchOver("M", "S");

        assertThat(machine(eastRegion, "M").consumer("reader")).isNotNull();
        switchOver("S", "M");
        assertThat(work(east, "M.reader", 9)).containsExactly("2", "3");
        assertThat(work(east, "S.c", 9)).containsExactly("1", "2", "3");
    }

    @Test
    void theStreamComesHomeWithItsConfigurationAndNothingIsCopiedAgain() {
        String settings = ",'first_seq':100,'persist_mode':'async','description':'d','metadata':{'owner':'o'},"
                + "'republish':{'src':'s.>','dest':'out.>'},'allow_msg_schedules':true,'duplicate_window':"
                + 600 * SECOND;
        mirrored("S", settings + QUEUE);
        west.json("s.a", "x".repeat(500_000), "Nats-Msg-Id", "first");
        settle();
        JsonNode before = west.info("S");
        regions.gateways.carriedBytes = 0;
        switchOver("S", "M");
        switchOver("M", "S");

        assertThat(regions.gateways.carriedBytes).isLessThan(250_000);
        JsonNode after = west.info("S");
        ((ObjectNode) after.at("/config/metadata"))
                .remove(List.of(
                        "penstock.promotion",
                        "penstock.former_names",
                        "penstock.final_sequence",
                        "penstock.copied_epochs",
                        "penstock.line"));
        assertThat(List.of("config", "state", "created"))
                .allSatisfy(field -> assertThat(after.get(field)).isEqualTo(before.get(field)));
        assertThat(west.json("s.a", "", "Nats-Msg-Id", "first").has("duplicate"))
                .isTrue();
    }

    @Test
    void whatTheSuccessorDidBeforeTheDemotionArrives() {
        mirrored("S", QUEUE);
        west.consumer("S", "c", "'filter_subject':'s.a'");
        west.consumer("S", "gone", "'filter_subject':'s.b'");
        publish(west, 1, 3);
        east.ok("STREAM.PROMOTE.M", PLANNED);
        assertThat(work(east, "S.c", 2)).hasSize(2);
        publish(east, 4, 4);
        east.ok("CONSUMER.DELETE.M.gone", "");
        east.ok("STREAM.UPDATE.M", config("M", "'subjects':['t','s.a'],'max_msgs':7" + QUEUE));
        demote("S");
        westRegion.restart();
        settle();

        regions.cut(eastRegion);
        assertThat(west.ok("STREAM.PROMOTE.S", "").at("/config/max_msgs").asInt())
                .isEqualTo(7);
        assertThat(west.info("S").at("/state/consumer_count").asInt()).isOne();
        assertThat(work(west, "S.c", 9)).containsExactly("3", "4");
    }

    @Test
    void beforeItsFirstCutItIsPromotedWithTheStateThatItHandedOver() {
        mirrored("S", QUEUE);
        west.consumer("S", "c", "");
        publish(west, 1, 3);
        work(west, "S.c", 1);
        east.ok("STREAM.PROMOTE.M", PLANNED);
        List<Message> answer = west.subscribe(TestingMessage.MANAGEMENT_INBOX);
        west.client.publish("$JS.API.STREAM.DEMOTE.S", TestingMessage.MANAGEMENT_INBOX, new byte[0], new byte[0]);
        for (int i = 0; i < 1_000 && answer.isEmpty(); i++) {
            regions.run(SECOND / 1_000);
        }
        regions.cut(eastRegion);
        long ofSuccessor = east.json("s.a", "east").get("seq").asLong();

        west.ok("STREAM.PROMOTE.S", "");
        assertThat(west.json("s.a", "4").get("seq").asLong()).isGreaterThan(ofSuccessor);
        assertThat(work(west, "S.c", 9)).containsExactly("2", "3", "4");
        regions.heal();
        assertThat(east.manage("STREAM.UNCOPIED.M", "").get("messages").asLong())
                .isPositive();
    }

    @Test
    void aBucketWhoseKeysExpireMeanwhileComesHome() {
        mirrored("KV_b", ",'max_age':" + 10 * SECOND + ",'subject_delete_marker_ttl':" + 600 * SECOND);
        publish(west, 1, 1);
        east.ok("STREAM.PROMOTE.M", PLANNED);
        regions.run(12 * SECOND);
        east.json("s.b", "new");
        demote("KV_b");
        settle();
        west.ok("STREAM.PROMOTE.KV_b", PLANNED);
        assertThat(payloads(westRegion, "KV_b"))
                .isEqualTo(payloads(eastRegion, "M"))
                .contains("new");
    }

    @Test
    void aScheduleFiresOnce() {
        mirrored("S", ",'allow_msg_schedules':true");
        String at = "@at " + GoTime.format(regions.loop.now() + 10 * SECOND);
        west.json("s.timer", "fired", "Nats-Schedule", at, "Nats-Schedule-Target", "s.a");
        west.consumer("S", "c", "'filter_subject':'s.a'");
        switchOver("S", "M");
        regions.run(20 * SECOND);
        switchOver("M", "S");
        assertThat(work(west, "S.c", 9)).containsExactly("fired");
    }

    @ParameterizedTest
    @ValueSource(strings = {"limits", "interest", "workqueue"})
    void sourcesAndMirrorsContinue(String retention) {
        north.stream("UP", "'subjects':['s.>'],'retention':'" + retention + "'");
        west.stream("S", "'sources':[{'name':'UP'}]");
        east.stream("M", mirrorOf("S"));
        north.stream("DOWN", "'mirror':{'name':'S'}");
        settle();
        publish(north, 1, 2);
        switchOver("S", "M");
        publish(north, 3, 4);
        switchOver("M", "S");
        publish(north, 5, 6);
        regions.run(15 * SECOND);
        assertThat(List.of(payloads(westRegion, "S"), payloads(eastRegion, "M"), payloads(regions.get(1), "DOWN")))
                .containsOnly(List.of("1", "2", "3", "4", "5", "6"));
    }

    @Test
    void aDryRunChangesNothingAndARepeatedDemotionSucceeds() {
        mirrored("S", "");
        east.ok("STREAM.PROMOTE.M", PLANNED);
        assertThat(north.manage("STREAM.UNCOPIED.S", "").get("in_place").asBoolean())
                .isTrue();
        assertThat(north.manage("STREAM.CHECK_DEMOTE.S", "")
                        .at("/config/mirror/name")
                        .asText())
                .isEqualTo("M");
        assertThat(machine(westRegion, "S").config().mirror()).isNull();

        JsonNode first = north.manage("STREAM.DEMOTE.S", "").get("config");
        assertThat(north.manage("STREAM.DEMOTE.S", "").get("config"))
                .isNotNull()
                .isEqualTo(first);
    }

    @Test
    void aStreamThatServesIsNotDemoted() {
        mirrored("S", "");
        assertThat(refusal()).contains("not superseded");
    }

    @Test
    void theOriginOfAnUnplannedPromotionIsNotDemoted() {
        mirrored("S", "");
        failOver();
        publish(west, 1, 1);
        regions.heal();
        assertThat(refusal()).contains("did not hand its final state");
        assertThat(north.manage("STREAM.UNCOPIED.S", "").get("in_place").asBoolean())
                .isFalse();
    }

    @Test
    void aStreamThatLacksMessagesOrItsSuccessorIsNotDemoted() {
        mirrored("S", "");
        publish(west, 1, 2);
        east.ok("STREAM.PROMOTE.M", PLANNED);
        west.manage("STREAM.MSG.DELETE.S", "{'seq':1}");
        assertThat(refusal()).contains("lacks earlier messages");
        east.ok("STREAM.DELETE.M", "");
        assertThat(refusal()).contains("successor is gone");
    }

    @Test
    void onlyTheAccountsManagementCanDemote() {
        mirrored("S", "");
        east.ok("STREAM.PROMOTE.M", PLANNED);
        assertThat(List.of(
                        west.api("STREAM.DEMOTE.S", ""),
                        east.api("STREAM.DEMOTE.S", ""),
                        east.api("west", "STREAM.DEMOTE.S", "")))
                .map(answer -> answer.at("/error/code").asInt())
                .containsOnly(403);
        assertThat(west.request("$JS.API.STREAM.CHECK_DEMOTE.S", "")).isNull();
        assertThat(error(west.api("STREAM.UPDATE.S", config("S", mirrorOf("M")))))
                .isEqualTo(10055);
        assertThat(error(westRegion.connect("B").manage("STREAM.DEMOTE.S", ""))).isEqualTo(10059);
        assertThat(machine(westRegion, "S").config().mirror()).isNull();
    }

    @Test
    void moreDemotionsAtOnceThanMayBeInFlightAllSucceed() {
        for (int i = 0; i < 70; i++) {
            west.stream("S" + i, "");
            east.stream("M" + i, mirrorOf("S" + i));
        }
        settle();
        IntStream.range(0, 70).forEach(i -> east.send("$JS.API.STREAM.PROMOTE.M" + i, PLANNED));
        settle();
        List<Message> answers = west.subscribe(TestingMessage.MANAGEMENT_INBOX);
        IntStream.range(0, 70)
                .forEach(i -> west.client.publish(
                        "$JS.API.STREAM.DEMOTE.S" + i, TestingMessage.MANAGEMENT_INBOX, new byte[0], new byte[0]));
        settle();
        assertThat(answers).hasSize(70).allMatch(answer -> answer.payload().contains("penstock.demoted"));
    }
}
