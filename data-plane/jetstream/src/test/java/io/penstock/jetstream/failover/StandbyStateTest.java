package io.penstock.jetstream.failover;

import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.config;
import static io.penstock.jetstream.TestingRegions.description;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.state.cut.Deletions;
import io.penstock.jetstream.state.cut.Erasures;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.text.StreamBirth;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A promoted standby has its origin's state, whatever its own settings were. */
class StandbyStateTest extends TestingFailover {
    private static final String QUEUE = ",'retention':'workqueue'";

    /** The control plane gives a standby its origin's limits. */
    private void withLimits(String limits, String more) {
        west.stream("S", "'subjects':['s.>']," + limits + more);
        east.stream("M", mirrorOf("S") + "," + limits);
        settle();
    }

    private void promote() {
        assertThat(east.ok("STREAM.PROMOTE.M", "").at("/config/metadata").has("penstock.skipped_sequences"))
                .isFalse();
    }

    @Test
    void aBurstOfQuickJobsDoesNotDropASlowOne() {
        withLimits("'max_msgs':20", QUEUE);
        west.consumer("S", "c", "'filter_subject':'s.a'");
        west.json("s.slow", "slow");
        for (int batch = 0; batch < 30; batch++) {
            for (int i = 0; i < 10; i++) {
                west.send("s.a", "quick");
            }
            pull(west, "S.c", 10).forEach(job -> west.send(job.reply(), "+ACK"));
            regions.run(SECOND / 100);
        }
        promote();
        assertThat(payloads(eastRegion, "M")).containsExactly("slow");
    }

    @Test
    void aRaisedLimitFollows() {
        withLimits("'max_msgs':10", QUEUE);
        west.consumer("S", "c", "");
        west.ok("STREAM.UPDATE.S", config("S", "'subjects':['s.>'],'max_msgs':1000" + QUEUE));
        publish(west, 1, 50);
        promote();
        assertThat(pull(east, "S.c", 100)).hasSize(50);
    }

    @Test
    void redrivenJobsAreDelivered() {
        mirrored("S", QUEUE);
        west.stream("DEAD", "'subjects':['dead']");
        west.consumer("S", "c", "'metadata':{'penstock.dead_letter_subject':'dead'}");
        publish(west, 1, 5);
        pull(west, "S.c", 5).forEach(job -> west.request(job.reply(), "+TERM"));
        settle();
        west.ok("CONSUMER.REDRIVE.S.c", "{'all':true}");
        settle();
        assertThat(west.messages("DEAD") + west.messages("S")).isZero();
        promote();
        assertThat(work(east, "S.c", 9)).containsExactly("1", "2", "3", "4", "5");
    }

    @Test
    void onlyTheScheduleThatWasNotCancelledFires() {
        mirrored("S", ",'allow_msg_schedules':true");
        String at = "@at " + GoTime.format(regions.loop.now() + 20 * SECOND);
        west.json("s.cancelled", "cancelled", "Nats-Schedule", at, "Nats-Schedule-Target", "s.a");
        west.json("s.kept", "kept", "Nats-Schedule", at, "Nats-Schedule-Target", "s.a");
        west.consumer("S", "c", "'filter_subject':'s.a'");
        settle();
        west.ok("STREAM.PURGE.S", "{'filter':'s.cancelled'}");
        promote();
        regions.run(30 * SECOND);
        assertThat(work(east, "S.c", 9)).containsExactly("kept");
    }

    @ParameterizedTest
    @ValueSource(strings = {"workqueue", "interest"})
    void aScheduleThatAWorkerHasPassedFiresOnceAfterThePromotion(String retention) {
        mirrored("S", ",'allow_msg_schedules':true,'retention':'" + retention + "'");
        west.consumer("S", "c", "");
        String at = "@at " + GoTime.format(regions.loop.now() + 120 * SECOND);
        west.json("s.cancelled", "cancelled", "Nats-Schedule", at, "Nats-Schedule-Target", "s.a");
        west.json("s.kept", "kept", "Nats-Schedule", at, "Nats-Schedule-Target", "s.a");
        west.json("s.a", "now");
        assertThat(work(west, "S.c", 9)).containsExactly("now");
        west.json("s.ahead", "ahead", "Nats-Schedule", at, "Nats-Schedule-Target", "s.a");
        settle();
        west.json("s.a", "", "Nats-Scheduler", "s.cancelled", "Nats-Schedule-Next", "purge");
        promote();
        assertThat(work(east, "S.c", 9)).isEmpty();
        regions.run(120 * SECOND);
        assertThat(work(east, "S.c", 9)).containsExactly("kept", "ahead");
        assertThat(east.messages("S")).isZero();
    }

    @Test
    void keepsUpWithAQueueOfOneJobASubject() {
        withLimits("'discard':'new','discard_new_per_subject':true,'max_msgs_per_subject':1", QUEUE);
        west.consumer("S", "c", "");
        for (int i = 1; i <= 40; i++) {
            publish(west, i, i);
            work(west, "S.c", 1);
        }
        west.json("s.b", "open");
        promote();
        assertThat(work(east, "S.c", 9)).containsExactly("open");
    }

    @Test
    void theDuplicateWindowKeepsItsLength() {
        mirrored("S", ",'duplicate_window':" + 3600 * SECOND);
        west.json("s.a", "1", "Nats-Msg-Id", "A");
        regions.run(126 * SECOND);
        west.json("s.a", "2", "Nats-Msg-Id", "B");
        promote();
        assertThat(east.json("s.a", "1", "Nats-Msg-Id", "A").path("duplicate").asBoolean())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"3,0", "30,200"})
    void anAtomicBatchOnASlowLinkIsPromotedWholeOrNotAtAll(int seconds, int promoted) {
        mirrored("S", ",'allow_atomic':true");
        regions.gateways.nanosPerByte = SECOND / 400_000;
        publishBatch("b", 200);
        regions.run(seconds * SECOND);
        assertThat(east.messages("M")).isPositive();
        failOver();
        assertThat(east.messages("M")).isEqualTo(promoted);
    }

    private void publishBatch(String id, int size) {
        String payload = "x".repeat(20_000);
        for (int i = 1; i < size; i++) {
            west.send("s.a", payload, "Nats-Batch-Id", id, "Nats-Batch-Sequence", Integer.toString(i));
        }
        west.json(
                "s.a",
                payload,
                "Nats-Batch-Id",
                id,
                "Nats-Batch-Sequence",
                Integer.toString(size),
                "Nats-Batch-Commit",
                "1");
    }

    @Test
    void aPromotionBeforeTheFirstCutKeepsTheBirthThatSharesName() {
        west.stream("S", "'subjects':['s.>']");
        String birth = Long.toString(machine(westRegion, "S").created());
        regions.gateways.deaf.add("S");
        settle();
        east.stream("M", mirrorOf("S"));
        settle();
        failOver();

        assertThat(note("M", "line")).as("what a cut leaves").isEmpty();
        var promoted = machine(eastRegion, "M");
        assertThat(StreamBirth.of(promoted.config().metadata(), promoted.created()))
                .isEqualTo(birth);
    }

    @Test
    void aPromotionBeforeTheFirstCutKeepsOnlyWholeBatches() {
        west.stream("S", "'subjects':['s.>'],'allow_atomic':true");
        publishBatch("a", 5);
        publishBatch("b", 200);
        regions.gateways.nanosPerByte = SECOND / 400_000;
        east.stream("M", mirrorOf("S"));
        settle();
        regions.cut(westRegion);
        eastRegion.restart();
        settle();
        assertThat(east.messages("M")).isBetween(6L, 204L);
        failOver();
        assertThat(east.messages("M")).isEqualTo(5);
        assertThat(east.info("M")
                        .at("/config/metadata/penstock.skipped_sequences")
                        .asText())
                .startsWith("6-");
    }

    @Test
    void aConsumerOfTheLastValuesKeepsItsStart() {
        mirrored("S", "");
        west.json("s.b", "only");
        publish(west, 1, 3);
        west.consumer("S", "c", "'deliver_policy':'last_per_subject','filter_subject':'s.>'");
        promote();
        assertThat(work(east, "S.c", 9)).containsExactly("only", "3");
    }

    @Test
    void aSealedStreamStaysSealed() {
        mirrored("S", "");
        publish(west, 1, 1);
        west.ok("STREAM.UPDATE.S", config("S", "'subjects':['s.>'],'sealed':true"));
        promote();
        assertThat(description(east.json("s.a", "2"))).contains("sealed");
        assertThat(east.messages("M")).isOne();
    }

    @Test
    void aStandbyInMemoryCopiesAgainAfterARestart() {
        withLimits("'storage':'memory'", QUEUE);
        west.consumer("S", "c", "");
        publish(west, 1, 3);
        work(west, "S.c", 1);
        settle();
        eastRegion.restart();
        regions.run(6 * SECOND);
        promote();
        assertThat(work(east, "S.c", 9)).containsExactly("2", "3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"max_msgs", "max_msgs_per_subject"})
    void longerLimitsKeepExtraHistoryButNoErasedMessage(String limit) {
        west.stream("S", "'subjects':['s.>'],'" + limit + "':2");
        east.stream("M", mirrorOf("S") + ",'" + limit + "':5");
        west.consumer("S", "c", "");
        for (int i = 1; i <= 8; i++) {
            publish(west, i, i);
            settle();
        }
        regions.cut(eastRegion);
        west.ok("STREAM.MSG.DELETE.S", "{'seq':7}");
        eastRegion.restart();
        regions.heal();
        settle();
        assertThat(east.info("M").at("/failover/gap").asLong()).isZero();
        promote();
        assertThat(payloads(eastRegion, "M")).containsExactly("4", "5", "6", "8");
        assertThat(work(east, "S.c", 9)).containsExactly("8");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "MSG.DELETE|{'seq':3}|1 2 4 5",
                "MSG.DELETE|{'seq':4,'no_erase':true}|1 2 3 5",
                "PURGE|{'filter':'s.a','keep':1}|1 2 5"
            })
    void aDeletionReachesAStandbyWithHistoryAfterTheOriginsRestart(String request, String body, String kept) {
        mirrored("S", ",'max_msgs':3");
        for (int i = 1; i <= 5; i++) {
            publish(west, i, i);
            settle();
        }
        regions.cut(eastRegion);
        west.ok("STREAM." + request + ".S", body);
        restartOriginAndHeal();
        assertThat(payloads(eastRegion, "M")).containsExactly(kept.split(" "));
        assertThat(east.info("M").get("failover").has("error")).isFalse();
    }

    @Test
    void manyErasuresReachAStandbyWithHistoryAfterTheOriginsRestart() {
        mirrored("S", ",'max_msgs':10000");
        int count = 8_000;
        publish(west, 1, count);
        settle();
        regions.cut(eastRegion);
        IntStream.rangeClosed(1, count).forEach(i -> west.ok("STREAM.MSG.DELETE.S", "{'seq':" + i + "}"));
        restartOriginAndHeal();
        assertThat(east.messages("M")).isZero();

        publish(west, 1, 1);
        west.ok("STREAM.MSG.DELETE.S", "{'seq':" + (count + 1) + "}");
        Erasures left = westRegion.hosts.all().getFirst().account("A").stream("S")
                .machine()
                .features()
                .erasures();
        assertThat(left.count() - left.forgotten()).as("not forgotten").isEqualTo(Erasures.MIN_KEPT);
    }

    private void send(String subject, String payload, String... headers) {
        byte[] block = headers.length == 0 ? new byte[0] : TestingSimNode.headers(headers);
        west.client.publish(subject, null, block, payload.getBytes(StandardCharsets.UTF_8));
        regions.loop.runAll();
    }

    @ParameterizedTest
    @CsvSource({"sub, 1 2 4 6", "all, 1 6"})
    void whatATtlOrRollupRemovesInAnOutageIsNoExtraHistory(String rollup, String kept) {
        west.stream("S", "'subjects':['s.>'],'max_msgs':4,'allow_msg_ttl':true,'allow_rollup_hdrs':true");
        east.stream("M", mirrorOf("S") + ",'max_msgs':99");
        send("s.b", "1");
        send("s.a", "2");
        settle();
        send("s.b", "3");
        send("s.a", "4");
        send("s.a", "5", "Nats-TTL", "20s");
        settle();
        regions.cut(eastRegion);
        regions.run(30 * SECOND);
        send("s.b", "6", "Nats-Rollup", rollup);

        restartOriginAndHeal();

        assertThat(payloads(eastRegion, "M")).containsExactly(kept.split(" "));
        assertThat(east.info("M").at("/failover/gap").asLong()).isZero();
    }

    @Test
    void aStandbyWithLongerLimitsSurvivesAMistakenPurge() {
        mirrored("S", ",'max_msgs':3");
        publish(west, 1, 2);
        settle();
        west.ok("STREAM.PURGE.S", "");
        restartOriginAndHeal();
        assertThat(payloads(eastRegion, "M")).containsExactly("1", "2");
    }

    @Test
    void aStandbyGetsAnErasureBehindMoreDeletionsThanTheOriginRemembers() {
        mirrored("S", ",'max_msgs':200");
        String prefix = "s." + "x".repeat(Deletions.MAX_BYTES / 150);
        IntStream.range(0, 200).forEach(i -> west.json(prefix + i, "x"));
        settle();
        regions.cut(eastRegion);
        west.ok("STREAM.MSG.DELETE.S", "{'seq':1}");
        IntStream.range(1, 200).forEach(i -> west.ok("STREAM.PURGE.S", "{'filter':'" + prefix + i + "'}"));
        restartOriginAndHeal();
        assertThat(east.info("M").at("/state/first_seq").asLong()).isGreaterThan(1);
        assertThat(east.info("M").at("/failover/error").asText()).doesNotContain("erasures");
    }

    private void restartOriginAndHeal() {
        settle();
        westRegion.restart();
        regions.heal();
        regions.run(10 * SECOND);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStandbySaysWhenItHasMissedMoreDeletionsThanTheOriginRemembers(boolean away) {
        mirrored("S", ",'max_msgs':200");
        String prefix = "s." + "x".repeat(Deletions.MAX_BYTES / 150);
        publish(west, 1, 1);
        settle();
        IntStream.range(0, 200).forEach(i -> west.json(prefix + i, "x"));
        settle();
        if (away) {
            regions.cut(eastRegion);
        }
        IntStream.range(0, 200).forEach(i -> west.ok("STREAM.PURGE.S", "{'filter':'" + prefix + i + "'}"));
        restartOriginAndHeal();
        assertThat(east.messages("M") > 1).isEqualTo(away);
        assertThat(east.info("M").at("/failover/error").asText().contains("missed more deletions"))
                .isEqualTo(away);
        east.ok("STREAM.PURGE.M", "");
        settle();
        assertThat(east.info("M").get("failover").has("error")).isFalse();
    }

    @Test
    void aNewStandbyReplacesOneWithAGap() {
        west.stream("S", "'subjects':['s.>']");
        west.consumer("S", "c", "");
        east.stream("OLD", "'mirror':{'name':'S'},'max_msgs':2");
        publish(west, 1, 3);
        settle();
        makeStandby("OLD", "S", ",'max_msgs':2");
        assertThat(east.info("OLD").at("/failover/error").asText())
                .contains("lacks 1 ", "create a new failover mirror");
        east.stream("M", mirrorOf("S"));
        settle();
        east.ok("STREAM.DELETE.OLD", "");
        promote();
        assertThat(work(east, "S.c", 9)).containsExactly("1", "2", "3");
    }

    @Test
    void theFirstCutKeepsThePlainMirrorsHistoryButNoDeletedMessage() {
        west.stream("S", "'subjects':['s.>']");
        east.stream("M", "'mirror':{'name':'S'}");
        publish(west, 1, 5);
        settle();
        west.ok("STREAM.PURGE.S", "{'seq':3}");
        west.ok("STREAM.MSG.DELETE.S", "{'seq':4,'no_erase':true}");
        makeStandby("M", "S", "");
        eastRegion.restart();
        settle();
        west.ok("STREAM.MSG.DELETE.S", "{'seq':5,'no_erase':true}");
        promote();
        assertThat(payloads(eastRegion, "M")).containsExactly("1", "2", "3");
    }

    @Test
    void largeRemovalsPassOverExtraHistoryUntilTheOriginBecomesAQueue() {
        mirrored("S", ",'max_msgs':20000");
        for (int i = 0; i < 10_000; i++) {
            west.client.publish("s." + i % 2, null, new byte[0], new byte[1]);
            regions.loop.runAll();
        }
        west.consumer("S", "c", "");
        settle();
        west.ok("STREAM.PURGE.S", "{'seq':5001}");
        west.ok("STREAM.PURGE.S", "{'filter':'s.0'}");
        settle();
        assertThat(east.messages("M")).isEqualTo(7_500);
        west.ok("STREAM.UPDATE.S", config("S", "'subjects':['s.>'],'retention':'interest'"));
        settle();
        assertThat(east.messages("M")).isEqualTo(2_500);
        assertThat(east.info("M").at("/failover/gap").asLong()).isZero();
    }

    @Test
    void cutsGoOnWhileHistoryExpiresFasterThanTheLogCommits() {
        west.stream("S", "'subjects':['s.>'],'max_age':" + 5 * SECOND);
        east.stream("M", mirrorOf("S") + ",'max_age':" + 10 * SECOND);
        settle();
        for (int i = 0; i < 145; i++) {
            west.client.publish("s.a", null, new byte[0], new byte[1]);
            regions.run(SECOND / 10);
            // The log commits what has waited, and holds the next record.
            eastRegion.log.release();
            StreamLeader.of(machine(eastRegion, "M")).group().loop().execute(eastRegion.log::hold);
            regions.loop.runAll();
        }
        assertThat(machine(eastRegion, "M").features().standby().cut().last()).isGreaterThan(130);
        assertThat(machine(eastRegion, "M").store().state().firstSequence()).isGreaterThan(15);
    }

    @Test
    void extraHistoryExpiresWhileTheOriginIsAwayAndNothingElseDoes() {
        west.stream("S", "'subjects':['s.>'],'max_age':" + 10 * SECOND);
        east.stream("M", mirrorOf("S") + ",'max_age':" + 30 * SECOND);
        publish(west, 1, 1);
        regions.run(12 * SECOND);
        publish(west, 2, 2);
        settle();
        assertThat(payloads(eastRegion, "M")).containsExactly("1", "2");
        regions.cut(westRegion);
        regions.run(60 * SECOND);
        assertThat(payloads(eastRegion, "M")).containsExactly("2");
    }

    @Test
    void readersAndRepublishingOfAStandbyGoOnAndAChangedCopyComesBack() {
        west.stream("S", "'subjects':['s.>']");
        west.consumer("S", "c", "");
        east.stream("M", mirrorOf("S") + ",'republish':{'src':'s.>','dest':'seen.>'}");
        List<Message> seen = east.subscribe("seen.a");
        east.consumer("M", "reader", "");
        settle();
        List<Message> read = east.send("$JS.API.CONSUMER.MSG.NEXT.M.reader", "1");
        east.ok("CONSUMER.DELETE.M.c", "");
        publish(west, 1, 1);
        regions.run(SECOND / 5);
        assertThat(List.of(read, seen))
                .allSatisfy(got -> assertThat(got).map(Message::payload).containsExactly("1"));
        regions.run(12 * SECOND);
        assertThat(consumers("M")).containsExactly("c", "reader");
    }

    @ParameterizedTest
    @ValueSource(ints = {600, 6_000})
    void trafficFollowsTheChangeAndNotTheSize(int size) {
        west.stream("S", "'subjects':['s.>'],'allow_msg_ttl':true,'max_msgs_per_subject':1");
        for (int i = 0; i < size; i++) {
            // Every other message is replaced, and the larger state takes several records.
            byte[] headers = TestingSimNode.headers("Nats-Msg-Id", "x".repeat(200) + i, "Nats-TTL", "1h");
            west.client.publish("s." + i / 2, null, headers, new byte[1]);
            regions.loop.runAll();
        }
        east.stream("M", mirrorOf("S") + ",'max_msgs_per_subject':1");
        regions.run(10 * SECOND);
        long index = eastRegion.log.appliedIndex();
        regions.gateways.carriedBytes = 0;
        regions.run(10 * SECOND);
        assertThat(regions.gateways.carriedBytes).as("ten idle seconds").isLessThan(1_000);
        assertThat(eastRegion.log.appliedIndex()).isEqualTo(index);
        regions.gateways.carriedBytes = 0;
        west.json("s.7", "new", "Nats-Msg-Id", "new", "Nats-TTL", "1m");
        regions.run(SECOND);
        assertThat(regions.gateways.carriedBytes).as("one change").isLessThan(1_500);
        failOver();
        assertThat(payloads(eastRegion, "M")).hasSize(size / 2).endsWith("new");
        assertThat(east.json("s.a", "", "Nats-Msg-Id", "x".repeat(200) + 0)
                        .path("duplicate")
                        .asBoolean())
                .isTrue();
    }
}
