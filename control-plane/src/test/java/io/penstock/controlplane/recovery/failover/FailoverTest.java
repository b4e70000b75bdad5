package io.penstock.controlplane.recovery.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.streams.stream.LiveStreams;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FailoverTest {
    private static JsonNode json(String text) throws JsonProcessingException {
        return new ObjectMapper().readTree(text.replace('\'', '"'));
    }

    private static StreamInfo at(long lastSeq) throws JsonProcessingException {
        return new StreamInfo(json("{'state':{'last_seq':" + lastSeq
                + "},'cluster':{'name':'east'},'mirror':{'lag':3,'active':2000000000}}"));
    }

    @Test
    void aMirrorGetsTheLimitsOfItsOriginButNotItsSubjects() throws JsonProcessingException {
        JsonNode origin = json("""
                {'config':{'name':'ORDERS','subjects':['o.>'],'max_bytes':9,'num_replicas':3,'discard':'new',
                 'metadata':{'a':'b'},'placement':{'tags':['az:a']}},'cluster':{'name':'east'}}""");

        assertThat(MirrorForm.of(new StreamInfo(origin), "west", null, false)).isEqualTo(json("""
                {'name':'ORDERS_WEST','max_bytes':9,'num_replicas':3,'discard':'new','mirror':{'name':'ORDERS'},
                 'placement':{'cluster':'west'}}"""));
        assertThatThrownBy(() -> MirrorForm.of(new StreamInfo(origin), "east", null, false))
                .hasMessageContaining("choose another region");
    }

    @Test
    void aFailoverMirrorOfAPromotedBucketKeepsItsMetadataButNotItsNames() throws JsonProcessingException {
        StreamInfo origin = new StreamInfo(json("""
                {'config':{'name':'KV_a_WEST','metadata':{'team':'red','_nats.ver':'2',
                 'penstock.promotion':'KV_a/1','penstock.former_names':'KV_a'}}}"""));

        assertThat(MirrorForm.of(origin, "east", null, true)).isEqualTo(json("""
                {'name':'KV_a_EAST','mirror':{'name':'KV_a_WEST'},'placement':{'cluster':'east'},
                 'metadata':{'team':'red','penstock.failover':'true','penstock.bucket_stream':'KV_a'}}"""));
        assertThatThrownBy(() -> MirrorForm.of(origin, "east", "a", true)).hasMessageContaining("needs KV_");
    }

    @Test
    void aNameIsServedByThePromotedMirrorAndNotByTheStreamThatHasIt() throws JsonProcessingException {
        StreamInfo promoted = new StreamInfo(json("{'config':{'name':'B','metadata':{'penstock.former_names':'A'}}}"));
        StreamInfo unaware = new StreamInfo(json("{'config':{'name':'A'}}"));
        StreamInfo superseded = new StreamInfo(json("{'config':{'name':'A'},'superseded_by':{}}"));
        StreamInfo wayBack = new StreamInfo(json("{'config':{'name':'A','mirror':{'name':'B'}}}"));

        assertThat(new LiveStreams(List.of(promoted, unaware)).serving("A")).contains(promoted);
        assertThat(new LiveStreams(List.of(superseded, wayBack)).serving("A")).isEmpty();
        assertThat(new LiveStreams(List.of(unaware)).serving("A")).contains(unaware);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'name':'KV_a'",
                "'name':'A','allow_msg_counter':true",
                "'name':'A','mirror':{'name':'B'}",
                "'name':'A','retention':'workqueue'",
                "'name':'A','retention':'interest'"
            })
    void whatAMirrorCannotStandInForIsRefused(String config) throws JsonProcessingException {
        JsonNode origin = json("{'config':{" + config + "}}");

        assertThatThrownBy(() -> MirrorForm.of(new StreamInfo(origin), "west", null, false))
                .hasMessageContaining("mirror");
    }

    @Test
    void theLagBehindAReachableOriginIsCountedFromBothEnds() throws JsonProcessingException {
        assertThat(Origin.reachable("O", at(10), at(10)).warning()).isNull();
        Origin behind = Origin.reachable("O", at(10), at(17));

        assertThat(behind.lag()).isEqualTo("7");
        assertThat(behind.afterPromotion(at(17), at(17)).warning()).isNull();
        assertThat(behind.afterPromotion(at(16), at(17)).warning()).startsWith("O keeps 1 message after sequence 16");
        StreamInfo bucket = new StreamInfo(
                json(
                        "{'config':{'name':'KV_b','metadata':{'penstock.skipped_sequences':'17-1000017'}},'state':{'last_seq':1000017}}"));
        assertThat(behind.afterPromotion(bucket, at(17)).lag()).isEqualTo("1");
    }

    @Test
    void anUnreachableOriginMayHoldMoreThanTheMirrorKnows() throws JsonProcessingException {
        Origin origin = Origin.unreachable("O", at(10));

        assertThat(origin.lag()).isEqualTo("3");
        assertThat(origin.lastContact()).isEqualTo("2s");
        assertThat(origin.warning()).contains("may hold acknowledged messages after sequence 10", "3 messages behind");
    }

    private static final String UNPLANNED = ",'penstock.skipped_sequences':'8-9000007'";
    private static final String DATED = ",'penstock.promoted_state_at':'2030-01-01T00:00:00Z'";

    private static StreamInfo promoted(int count, String metadata) throws JsonProcessingException {
        return new StreamInfo(json(
                "{'ts':'2030-01-01T00:00:04Z','state':{'first_seq':1,'last_seq':9000009},'config':{'name':'M','metadata':{"
                        + "'penstock.former_names':'O','penstock.promotion':'O/" + count + "'" + metadata + "}}}"));
    }

    @Test
    void aPromotionFromAnOlderStateSaysHowOldThatIs() throws JsonProcessingException {
        StreamInfo promoted = promoted(1, UNPLANNED + DATED);
        Origin lost = Origin.unreachable("O", at(10)).afterPromotion(promoted, null);
        assertThat(List.of(lost.stateAge(), lost.mirrorLastSeq())).containsExactly("4s", "7");
        assertThat(lost.warning()).contains("is 4s old", "skips their sequence numbers");
        assertThat(Origin.reachable("O", at(7), at(7))
                        .afterPromotion(promoted, at(7))
                        .warning())
                .contains("is 4s old");
    }

    @Test
    void aGapIsAWarningWithoutAnyLag() throws JsonProcessingException {
        StreamInfo mirror = new StreamInfo(json("{'failover':{'takes_cuts':true,'last_seq':7,'gap':2}}"));
        assertThat(Origin.reachable("O", mirror, at(7)).warning()).contains("lacks 2");
    }

    @Test
    void skippedSequencesAreNoMessages() throws JsonProcessingException {
        assertThat(Origin.reachable("M", at(5), promoted(1, UNPLANNED)).lag()).isEqualTo("4");
        assertThat(promoted(1, UNPLANNED).usedBelow(9_000_009)).isEqualTo(8);
    }

    @Test
    void failingBackKeepsAllThatIsNotKnownToBeCopied() throws JsonProcessingException {
        StreamInfo queue = new StreamInfo(json("{'config':{'retention':'workqueue'},'state':{'last_seq':10}}"));
        StreamInfo decided = new StreamInfo(
                json(
                        "{'config':{'retention':'workqueue','metadata':{'penstock.successor':'west/M'}},'state':{'last_seq':10}}"));
        FailbackPlan.Messages same = (_, query) -> message(query.get("seq").asLong(), "same");
        StreamInfo damaged = promoted(1, UNPLANNED + DATED);
        damaged.state().withObjectProperty("lost").put("bytes", 1);

        assertThat(FailbackPlan.firstUncopied(queue, promoted(1, UNPLANNED + DATED), same))
                .isEqualTo(8);
        assertThat(FailbackPlan.firstUncopied(decided, promoted(1, ""), same)).isEqualTo(11);
        assertThat(List.of(
                        FailbackPlan.firstUncopied(queue, promoted(1, UNPLANNED), same),
                        FailbackPlan.firstUncopied(queue, damaged, same),
                        FailbackPlan.firstUncopied(at(10), promoted(2, UNPLANNED + DATED), same),
                        FailbackPlan.firstUncopied(at(10), promoted(1, ""), same),
                        FailbackPlan.firstUncopied(decided, promoted(1, ""), (_, _) -> Optional.empty()),
                        FailbackPlan.firstUncopied(decided, promoted(1, ""), (stream, _) -> message(10, stream))))
                .containsOnly(1L);
    }

    @Test
    void aPlannedPromotionLeavesNothingUncopiedEvenIfTheLiveStreamHasFinishedEveryJob() throws JsonProcessingException {
        String last = ",'penstock.final_sequence':'10'";
        String handedOver = "{'config':{'metadata':{'penstock.successor':'west/%s'}},'state':{'last_seq':10}}";
        StreamInfo old = new StreamInfo(json(handedOver.replace("%s", "M")));
        FailbackPlan.Messages onlyInOld = (stream, _) -> stream.equals("M") ? Optional.empty() : message(10, "");

        assertThat(FailbackPlan.firstUncopied(old, promoted(1, last), onlyInOld))
                .isEqualTo(11);
        assertThat(List.of(
                        FailbackPlan.firstUncopied(at(10), promoted(1, last), onlyInOld),
                        FailbackPlan.firstUncopied(
                                new StreamInfo(json(handedOver.replace("%s", "N"))), promoted(1, last), onlyInOld),
                        FailbackPlan.firstUncopied(old, promoted(2, last), onlyInOld),
                        FailbackPlan.firstUncopied(old, promoted(1, UNPLANNED + DATED), onlyInOld)))
                .containsOnly(1L);
    }

    private static Optional<JsonNode> message(long sequence, String time) {
        return Optional.of(
                JsonNodeFactory.instance.objectNode().put("seq", sequence).put("time", time));
    }

    @Test
    void failingBackKeepsWhatARecreatedOrRestoredOriginHasUnderCopiedSequences() throws JsonProcessingException {
        StreamInfo live = promoted(1, UNPLANNED + DATED);
        assertThat(FailbackPlan.firstUncopied(at(10), live, (_, _) -> Optional.empty()))
                .isEqualTo(1);
        FailbackPlan.Messages sameUpToFour = (stream, query) -> {
            long sequence = query.get("seq").asLong();
            return message(sequence, sequence <= 4 ? "same" : stream);
        };
        assertThat(FailbackPlan.firstUncopied(at(10), live, sameUpToFour)).isEqualTo(5);
    }

    private static final FailbackPlan PLAN = new FailbackPlan(
            new StandbyForm("O", "east", StandbyForm.flags(false, false)),
            "",
            10,
            new StandbyForm("M", "west", StandbyForm.flags(false, false)),
            "SIDE",
            8);

    /** One run, which has time for one message. */
    private static boolean compare(FailbackProgress progress, List<Integer> old, List<Integer> side) {
        ObjectNode info = JsonNodeFactory.instance.objectNode();
        info.putObject("state")
                .put("messages", side.size())
                .put("first_seq", side.getFirst())
                .put("last_seq", 11);
        FailbackPlan.Messages messages = (stream, query) -> {
            int asked = query.get("seq").asInt();
            List<Integer> stored = stream.equals("O") ? old : side;
            return stored.stream()
                    .filter(sequence -> query.has("next_by_subj") ? sequence >= asked : sequence == asked)
                    .findFirst()
                    .flatMap(sequence -> message(sequence, ""));
        };
        return progress.compare(PLAN, new StreamInfo(info), messages, () -> false);
    }

    private static FailbackProgress stored(FailbackProgress progress) {
        return StoredRequests.read(StoredRequests.write(progress), FailbackProgress.class);
    }

    private static int runsToCompare(FailbackProgress from, List<Integer> old, List<Integer> side) {
        int runs = 1;
        for (FailbackProgress progress = from; !compare(progress, old, side); runs++) {
            progress = stored(progress);
        }
        return runs;
    }

    @Test
    void onlyASideStreamWithGapsIsComparedMessageByMessage() {
        assertThat(runsToCompare(new FailbackProgress(), List.of(7, 8, 9, 10, 11), List.of(8, 9, 10, 11)))
                .isEqualTo(2);
        assertThat(runsToCompare(new FailbackProgress(), List.of(8, 10, 11), List.of(8, 10, 11)))
                .isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 9, 11})
    void failingBackStopsWhenTheSideStreamLosesAnyMessage(int lost) {
        // Message 10 has expired in the origin, so both have three in the end.
        List<Integer> old = List.of(8, 9, 11);
        List<Integer> whole = List.of(8, 9, 10, 11);
        List<Integer> rest = whole.stream().filter(sequence -> sequence != lost).toList();
        FailbackProgress progress = new FailbackProgress();
        assertThat(compare(progress, old, whole)).isFalse();
        assertThatThrownBy(() -> runsToCompare(progress, old, rest)).hasMessageContaining("lost message " + lost);
    }

    @Test
    void failingBackRefusesANameThatTwoRegionsHave() throws JsonProcessingException {
        StreamInfo old = new StreamInfo(
                json("{'config':{'name':'O'},'superseded_by':{},'conflicts':[{'kind':'name','region':'north'}]}"));
        assertThatThrownBy(() -> FailbackTask.requireReplaced(old, promoted(1, "")))
                .hasMessageContaining("Two regions");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 9})
    void failingBackPausesTheWriterOnlyForAMirrorThatIsClose(int age) throws JsonProcessingException {
        StreamInfo mirror = new StreamInfo(json("{'ts':'2030-01-01T00:00:0" + age
                + "Z','mirror':{'lag':0},'failover':{'copied_at':'2030-01-01T00:00:00Z'}}"));
        assertThat(FailbackTask.isCaughtUp(mirror)).isEqualTo(age == 1);
    }

    @Test
    void eachAbortedPromotionDoublesTheWait() {
        FailbackProgress progress = new FailbackProgress();
        for (int seconds : List.of(2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 2048, 4096, 4096)) {
            progress.countPromotion();
            assertThat(progress.waitAfterRefusal()).hasSeconds(seconds);
            progress = stored(progress);
        }
    }

    @Test
    void failingBackStopsForNewProtection() throws JsonProcessingException {
        FailbackTask.requireUnchanged(at(10), PLAN);
        StreamInfo guarded = new StreamInfo(
                json("{'config':{'metadata':{'penstock.deletion_protection':'true'}},'state':{'last_seq':10}}"));
        assertThatThrownBy(() -> FailbackTask.requireUnchanged(guarded, PLAN)).hasMessageContaining("has changed");
    }

    @Test
    void aPromotionWithoutAWholeStateSaysSo() throws JsonProcessingException {
        Origin plain = Origin.unreachable("O", at(10));
        assertThat(plain.warning()).doesNotContain("may lack");
        assertThat(plain.afterPromotion(promoted(1, UNPLANNED), null).warning()).contains("may lack");
    }

    @Test
    void keptMessagesAndRaisedLimitsAreNamed() throws JsonProcessingException {
        Origin before = Origin.unreachable("O", new StreamInfo(json("{'failover':{'kept_messages':2}}")));
        assertThat(before.warning()).contains("also keeps 2 messages", "A promotion raises");
        String kept = ",'penstock.kept_messages':'3','penstock.raised_limits':'max_msgs max_bytes'";
        assertThat(before.afterPromotion(promoted(1, UNPLANNED + DATED + kept), null)
                        .warning())
                .contains("also keeps 3 messages", "raised max_msgs and max_bytes");
    }

    @Test
    void failingBackKeepsMessagesWhoseSequencesTheLiveStreamHasUsedToo() throws JsonProcessingException {
        StreamInfo live = promoted(1, UNPLANNED + DATED);
        FailbackPlan.Messages same = (_, query) -> message(query.get("seq").asLong(), "same");
        assertThat(FailbackPlan.firstUncopied(at(9_000_009), live, same)).isEqualTo(8);
        StreamInfo promotedApart = promoted(1, UNPLANNED + DATED);
        assertThat(FailbackPlan.firstUncopied(promotedApart, live, same)).isEqualTo(1);
    }
}
