package io.penstock.jetstream.failover;

import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.config;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingRegions;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.protocol.jetstream.ProducerHeaders;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A message that passes from one stream to another is always in one of their standbys. */
class StandbyHandOverTest extends TestingFailover {
    private static final String QUEUE = ",'retention':'workqueue'";
    private static final String DEAD_LETTERS = "'metadata':{'penstock.dead_letter_subject':'dead'}";

    private void terminate(TestingRegions.Client client) {
        client.request(pull(client, "S.c", 1).getFirst().reply(), "+TERM");
    }

    @Test
    void aRewoundConsumersDeadLetterIsNotTakenForAnEarlierOne() {
        mirrored("S", QUEUE);
        north.stream("DEAD", "'subjects':['dead']");
        west.consumer("S", "c", DEAD_LETTERS);
        publish(west, 1, 3);
        terminate(west);
        settle();
        deafen("S");
        terminate(west);
        settle();
        failOver();
        assertThat(work(east, "S.c", 1)).containsExactly("2");
        terminate(east);
        settle();
        assertThat(payloads(regions.get(1), "DEAD")).containsExactly("1", "2", "3");
    }

    private void queueWithDeadLetters() {
        mirrored("S", QUEUE);
        west.stream("NEXT", "'subjects':['dead']");
        east.stream("NEXT_M", mirrorOf("NEXT"));
        west.consumer("S", "c", DEAD_LETTERS);
        publish(west, 1, 1);
        settle();
    }

    @Test
    void aDeadLetterStaysUntilTheReceiversStandbyHasIt() {
        queueWithDeadLetters();
        deafen("NEXT");
        terminate(west);
        assertHandedOverLater();
    }

    @Test
    void aSourcedJobStaysUntilTheReceiversStandbyHasIt() {
        mirrored("S", QUEUE);
        west.stream("NEXT", "'subjects':['next']");
        east.stream("NEXT_M", mirrorOf("NEXT"));
        publish(west, 1, 1);
        settle();
        deafen("NEXT");
        west.ok("STREAM.UPDATE.NEXT", config("NEXT", "'subjects':['next'],'sources':[{'name':'S'}]"));
        assertHandedOverLater();
    }

    private void assertHandedOverLater() {
        regions.run(200 * SECOND);
        assertThat(east.info("M").at("/failover/error").asText()).contains("reached the mirror NEXT_M");
        assertThat(List.of("S", "NEXT", "M", "NEXT_M")).map(east::messages).containsExactly(0L, 1L, 1L, 0L);
        regions.gateways.deaf.clear();
        regions.run(8 * SECOND);
        assertThat(List.of("M", "NEXT_M")).map(east::messages).containsExactly(0L, 1L);
    }

    private void waitingForTheReceiver() {
        queueWithDeadLetters();
        deafen("NEXT");
        terminate(west);
        regions.run(30 * SECOND);
        publish(west, 2, 2);
        regions.run(30 * SECOND);
        assertThat(payloads(eastRegion, "M")).containsExactly("1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"deleted", "promoted", "suspended", "stopped"})
    void theWaitEndsWithTheReceiversStandby(String end) {
        waitingForTheReceiver();
        switch (end) {
            case "deleted" -> east.ok("STREAM.DELETE.NEXT_M", "");
            case "promoted" -> east.ok("STREAM.PROMOTE.NEXT_M", "{'planned':false}");
            case "suspended" ->
                east.ok(
                        "STREAM.UPDATE.NEXT_M",
                        config(
                                "NEXT_M",
                                "'mirror':{'name':'NEXT'},'metadata':{'penstock.failover':'true','penstock.suspended':'true'}"));
            default -> {
                west.ok("STREAM.DELETE.NEXT", "");
                west.stream("NEXT", "'subjects':['dead']");
                regions.gateways.deaf.clear();
            }
        }
        regions.run(10 * SECOND);
        assertThat(payloads(eastRegion, "M")).containsExactly("2");
    }

    @Test
    void aJobSurvivesWhenTheReceiverFailsOverFirst() {
        waitingForTheReceiver();
        assertThat(east.api("STREAM.PROMOTE.M", "{'planned':true}")
                        .at("/error/description")
                        .asText())
                .contains("NEXT_M");
        regions.cut(westRegion);
        east.ok("STREAM.PROMOTE.NEXT_M", "");
        regions.run(30 * SECOND);
        east.ok("STREAM.PROMOTE.M", "");
        assertThat(work(east, "S.c", 9)).containsExactly("1");
    }

    @Test
    void onlyTheReceiversStandbyInTheSameRegionIsAwaited() {
        queueWithDeadLetters();
        north.stream("AWAY", mirrorOf("NEXT"));
        regions.cut(regions.get(1));
        terminate(west);
        publish(west, 2, 2);
        regions.run(15 * SECOND);
        assertThat(payloads(eastRegion, "M")).containsExactly("2");
        deafen("NEXT");
        terminate(west);
        regions.run(4 * SECOND);
        assertThat(payloads(westRegion, "S")).isEmpty();
        assertThat(payloads(eastRegion, "M")).containsExactly("2");
    }

    @Test
    void aRedrivenJobIsInAStandbyBeforeItsDeadLetterIsDeleted() {
        queueWithDeadLetters();
        terminate(west);
        settle();
        west.send("$JS.API.CONSUMER.REDRIVE.S.c", "{'all':true}");
        for (int i = 0; i < 1_000 && !payloads(westRegion, "NEXT").isEmpty(); i++) {
            regions.run(SECOND / 1_000);
        }
        assertThat(payloads(westRegion, "NEXT")).isEmpty();
        failOver();
        assertThat(work(east, "S.c", 9)).containsExactly("1");
    }

    @Test
    void aDeadLetterStaysWhileTheStandbyLacksTheConsumerThatGotItsJob() {
        queueWithDeadLetters();
        west.ok("CONSUMER.DELETE.S.c", "");
        settle();
        east.consumer("M", "c", "");
        west.consumer("S", "c", DEAD_LETTERS);
        terminate(west);
        settle();
        west.ok("CONSUMER.REDRIVE.S.c", "{'all':true}");
        regions.run(30 * SECOND);
        assertThat(payloads(westRegion, "NEXT")).isEmpty();
        assertThat(payloads(eastRegion, "NEXT_M")).containsExactly("1");

        assertThat(work(west, "S.c", 9)).containsExactly("1");
        regions.run(15 * SECOND);
        assertThat(payloads(eastRegion, "NEXT_M")).isEmpty();
    }

    @Test
    void redrivenDeadLettersStayInTheirStandbyUntilTheOtherHasTheJobs() {
        redriveWhileTheStandbyIsBehind();
        // Another job dies meanwhile, so messages pass in both directions.
        publish(west, 2, 2);
        west.request(pull(west, "S.c", 2).getLast().reply(), "+TERM");
        regions.gateways.deaf.clear();
        regions.run(10 * SECOND);
        assertThat(payloads(eastRegion, "NEXT_M")).containsExactly("2");
        failOver();
        regions.run(30 * SECOND);
        assertThat(work(east, "S.c", 9)).containsExactly("1");
    }

    /** Job 1 is redriven and job 2 dies while the standbys are away. */
    private void exchangeInAnOutage() {
        queueWithDeadLetters();
        terminate(west);
        publish(west, 2, 2);
        settle();
        regions.cut(eastRegion);
        terminate(west);
        west.ok("CONSUMER.REDRIVE.S.c", "{'sequences':[1]}");
        settle();
        assertThat(redrive()).isEqualTo("done");
        regions.gateways.heal();
    }

    private String redrive() {
        return west.ok("CONSUMER.STATUS.S.c", "").at("/redrive/state").asText();
    }

    @Test
    void aRedriveInAnOutageLosesNoJobAtTheFirstCommitAfterIt() {
        exchangeInAnOutage();
        for (int i = 0;
                i < 20_000
                        && payloads(eastRegion, "M").contains("2")
                        && payloads(eastRegion, "NEXT_M").contains("1");
                i++) {
            regions.run(SECOND / 1_000);
        }
        failOver();
        east.ok("STREAM.PROMOTE.NEXT_M", "");
        assertThat(work(east, "S.c", 9)).containsExactly("1");
        assertThat(payloads(eastRegion, "NEXT_M")).contains("2");
    }

    @Test
    void standbysCatchUpAfterARedriveWhileJobsKeepDying() {
        exchangeInAnOutage();
        for (int i = 3; i < 80; i++) {
            publish(west, i, i);
            west.request(pull(west, "S.c", 2).getLast().reply(), "+TERM");
        }
        assertThat(payloads(eastRegion, "NEXT_M")).doesNotContain("1").contains("2", "70");
        assertThat(List.of("M", "NEXT_M"))
                .noneMatch(name -> east.info(name).get("failover").has("error"));
    }

    @Test
    void aPromotedRedriveDeletesNothingThatItsTargetsStandbyLacked() {
        queueWithDeadLetters();
        west.stream("X", "'subjects':['x']");
        east.stream("X_M", mirrorOf("X"));
        terminate(west);
        deafen("X");
        west.ok("CONSUMER.REDRIVE.S.c", "{'all':true,'subject':'x'}");
        regions.run(3 * SECOND / 2);
        failOver();
        List.of("X_M", "NEXT_M").forEach(name -> east.ok("STREAM.PROMOTE." + name, ""));
        regions.run(20 * SECOND);
        assertThat(east.messages("X_M") + east.messages("NEXT_M")).isOne();
    }

    @Test
    void standbysThatNeedEachOthersRedrivenJobsWaitUntilOneConsumerIsDone() {
        queueWithDeadLetters();
        west.stream("X", "'subjects':['x','bulk'],'max_msgs':3" + QUEUE);
        east.stream("X_M", mirrorOf("X"));
        west.consumer("X", "c", "'filter_subject':'x'," + DEAD_LETTERS);
        west.json("x", "x");
        settle();
        regions.cut(eastRegion);
        for (String consumer : List.of("S.c", "X.c")) {
            west.request(pull(west, consumer, 1).getFirst().reply(), "+TERM");
            west.ok("CONSUMER.REDRIVE." + consumer, "{'all':true}");
            settle();
        }
        regions.heal();
        for (int i = 0; i < 60; i++) {
            west.json("bulk", "x".repeat(200_000));
            regions.run(SECOND);
        }
        List<String> standbys = List.of("M", "X_M", "NEXT_M");
        assertThat(standbys)
                .map(name -> east.info(name).at("/failover/error").asText())
                .allMatch(error -> error.contains("acknowledge their redriven jobs"));
        assertThat(east.messages("X_M")).isLessThan(35);
        assertThat(work(west, "S.c", 9)).containsExactly("1");
        regions.run(10 * SECOND);
        assertThat(standbys).noneMatch(name -> east.info(name).get("failover").has("error"));
    }

    private void slowRedrive(int jobs) {
        queueWithDeadLetters();
        publish(west, 2, jobs);
        pull(west, "S.c", jobs).forEach(job -> west.request(job.reply(), "+TERM"));
        settle();
        west.ok("CONSUMER.REDRIVE.S.c", "{'all':true,'rate':5}");
        regions.run(SECOND);
    }

    @Test
    void standbysCatchUpDuringARedriveWhoseJobsDieAgain() {
        slowRedrive(200);
        regions.cut(eastRegion);
        for (int i = 0; i < 200; i++) {
            pull(west, "S.c", 9).forEach(job -> west.request(job.reply(), "+TERM"));
            if (i == 50) {
                regions.gateways.heal();
            }
        }
        assertThat(redrive()).isEqualTo("running");
        assertThat(List.of("M", "NEXT_M"))
                .noneMatch(name -> east.info(name).get("failover").has("error"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"M", "NEXT_M", "M NEXT_M", "NEXT_M M"})
    void aRedriveGoesOnThroughPlannedPromotions(String promoted) {
        slowRedrive(20);
        List.of(promoted.split(" ")).forEach(name -> east.ok("STREAM.PROMOTE." + name, "{'planned':true}"));
        regions.run(20 * SECOND);
        assertThat(redrive()).isEqualTo("done");
        assertThat(payloads(eastRegion, "NEXT_M")).isEmpty();
        assertThat(work(east, "S.c", 99)).hasSize(20).doesNotHaveDuplicates();
    }

    @Test
    void anOriginRedrivesNothingAfterItsLastCut() {
        slowRedrive(20);
        east.send("$JS.API.STREAM.PROMOTE.M", "{'planned':true}");
        for (int i = 0; i < 20_000 && machine(eastRegion, "M").config().mirror() != null; i++) {
            regions.run(SECOND / 10_000);
        }
        regions.cut(eastRegion);
        regions.run(10 * SECOND);
        regions.heal();
        regions.run(20 * SECOND);
        assertThat(work(east, "S.c", 99)).hasSize(20).doesNotHaveDuplicates();
    }

    @Test
    void aRedriveGoesOnAfterTheLossOfItsRegion() {
        slowRedrive(20);
        failOver();
        east.ok("STREAM.PROMOTE.NEXT_M", "");
        regions.run(20 * SECOND);
        assertThat(work(east, "S.c", 99)).hasSize(20).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(strings = {"source", "source through a consumer", "subjects", "consumer"})
    void aReceiverThatWasDisconnectedBeforeTheCutIsAwaited(String removed) {
        mirrored("S", QUEUE);
        west.stream("NEXT", "'subjects':['dead']");
        east.stream("NEXT_M", mirrorOf("NEXT"));
        publish(west, 1, 1);
        settle();
        deafen("NEXT");
        deafen("S");
        if (removed.equals("source")) {
            west.ok("STREAM.UPDATE.NEXT", config("NEXT", "'subjects':['dead'],'sources':[{'name':'S'}]"));
        } else if (removed.startsWith("source")) {
            sourceConsumer("S", "s.a");
            west.ok("STREAM.UPDATE.NEXT", config("NEXT", "'subjects':['dead']" + sourceThroughConsumer("S")));
        } else {
            west.consumer("S", "c", DEAD_LETTERS);
            terminate(west);
        }
        regions.run(10 * SECOND);
        if (removed.equals("consumer")) {
            west.ok("CONSUMER.DELETE.S.c", "");
        } else {
            west.ok("STREAM.UPDATE.NEXT", config("NEXT", "'subjects':['other']"));
        }
        settle();
        westRegion.restart();
        regions.gateways.deaf.remove("S");
        assertHandedOverLater();
    }

    private void redriveWhileTheStandbyIsBehind() {
        queueWithDeadLetters();
        terminate(west);
        settle();
        deafen("S");
        west.ok("CONSUMER.REDRIVE.S.c", "{'all':true}");
        regions.run(90 * SECOND);
        assertThat(payloads(eastRegion, "NEXT_M")).containsExactly("1");
        assertThat(redrive()).isEqualTo("done");
        assertThat(east.info("NEXT_M").at("/failover/error").asText()).contains("reached the mirror M");
    }

    /** Each of the streams Q0, Q1 and so on has given one job to the next, unseen by the standbys. */
    private List<String> ring(int size) {
        return ring(size, "", () -> {});
    }

    private List<String> ring(int size, String settings, Runnable unseen) {
        for (int i = 0; i < size; i++) {
            west.stream("Q" + i, "'subjects':['job.%d','dead.%d','more.%d.*']".formatted(i, i, i) + QUEUE + settings);
            east.stream("M" + i, mirrorOf("Q" + i));
        }
        for (int i = 0; i < size; i++) {
            west.consumer(
                    "Q" + i,
                    "c",
                    "'filter_subject':'job.%d','metadata':{'penstock.dead_letter_subject':'dead.%d'}"
                            .formatted(i, (i + 1) % size));
            west.json("job." + i, "M" + i);
        }
        settle();
        regions.cut(eastRegion);
        for (int i = 0; i < size; i++) {
            west.request(pull(west, "Q" + i + ".c", 1).getFirst().reply(), "+TERM");
        }
        settle();
        unseen.run();
        regions.heal();
        return IntStream.range(0, size).mapToObj(i -> "M" + i).toList();
    }

    private boolean hasGivenUpItsJob(String standby) {
        return machine(eastRegion, standby).store().state().firstSequence() > 1;
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void standbysThatWaitForEachOtherCatchUp(int size) {
        List<String> standbys = ring(size);
        regions.run(20 * SECOND);
        assertThat(standbys)
                .allMatch(this::hasGivenUpItsJob)
                .noneMatch(name -> east.info(name).get("failover").has("error"));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aFailoverAfterTheFirstCommitOfACycleLosesNoJob(int size) {
        failOverAfterTheFirstCommit(ring(size));
    }

    @Test
    void keptMessagesHaveTheirIdsAndSchedulesAndPushNoJobOut() {
        List<String> both = List.of("more.0.", "more.1.");
        List<String> standbys = ring(
                2,
                ",'max_msgs':3,'allow_msg_schedules':true",
                () -> both.forEach(prefix -> {
                    west.json(prefix + "id", "x", "Nats-Msg-Id", "a");
                    west.json(
                            prefix + "plan",
                            "x",
                            "Nats-Schedule",
                            "@every 1h",
                            "Nats-Schedule-Target",
                            prefix + "fired");
                }));
        failOverAfterTheFirstCommit(standbys);
        assertThat(standbys).map(east::messages).containsExactlyInAnyOrder(3L, 4L);
        assertThat(standbys).map(name -> note(name, "kept_messages")).containsExactlyInAnyOrder("", "3");
        assertThat(standbys).map(name -> note(name, "raised_limits")).containsExactlyInAnyOrder("", "max_msgs");
        assertThat(both)
                .allMatch(prefix ->
                        east.json(prefix + "id", "x", "Nats-Msg-Id", "a").has("duplicate"));
        assertThat(standbys)
                .allMatch(
                        name -> machine(eastRegion, name).features().schedules().size() == 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 500_000})
    void theOldestOfManyKeptMessagesHaveTheirState(int bytes) {
        int count = bytes == 1 ? 5_000 : 18;
        // The ids of the small messages fill more than one part.
        String id = "i".repeat(250);
        String[] produced = {ProducerHeaders.PRODUCER, "p", ProducerHeaders.SEQUENCE, "1", "Nats-TTL", "60s"};
        List<String> standbys = ring(2, ",'allow_msg_ttl':true,'allow_msg_schedules':true", () -> {
            for (String prefix : List.of("more.0.", "more.1.")) {
                west.json(prefix + "a", "x", produced);
                west.json(
                        prefix + "plan",
                        "plan",
                        "Nats-Schedule",
                        "@every 2m",
                        "Nats-Schedule-Target",
                        prefix + "fired");
                for (int i = 0; i < count; i++) {
                    byte[] headers = TestingSimNode.headers("Nats-Msg-Id", id + i, "Nats-TTL", "60s");
                    west.client.publish(prefix + "a", null, headers, new byte[bytes]);
                    regions.run(SECOND / 10_000);
                }
            }
        });
        failOverAfterTheFirstCommit(standbys);
        int waited = hasGivenUpItsJob("M0") ? 1 : 0;
        assertThat(List.of(produced, new String[] {"Nats-Msg-Id", id + 0}))
                .allMatch(headers ->
                        east.json("more." + waited + ".a", "x", headers).has("duplicate"));
        assertThat(east.messages("M" + waited)).isEqualTo(count + 4);
        regions.run(130 * SECOND);
        assertThat(payloads(eastRegion, "M" + waited)).containsExactlyInAnyOrder("M0", "M1", "plan", "plan");
    }

    @Test
    void aCycleThatNeverPausesStagesABoundedAmount() {
        List<String> standbys = ring(2, ",'max_msgs':20", () -> {});
        String payload = "x".repeat(5_000);
        west.client.subscribe(
                "jobs",
                job -> west.client.publish(job.reply(), null, new byte[0], "+TERM".getBytes(StandardCharsets.UTF_8)));
        for (int i = 0; i < 2; i++) {
            west.client.publish(
                    "$JS.API.CONSUMER.MSG.NEXT.Q" + i + ".c",
                    "jobs",
                    new byte[0],
                    "100000".getBytes(StandardCharsets.UTF_8));
        }
        for (int i = 0; i < 12_000; i++) {
            west.client.publish("job." + i % 2, null, new byte[0], payload.getBytes(StandardCharsets.UTF_8));
            regions.run(SECOND / 1_000);
        }
        assertThat(standbys).map(east::messages).allMatch(count -> count < 1_000);
        assertThat(east.info("M0").at("/failover/error").asText()).contains("without a pause");
        regions.run(30 * SECOND);
        assertThat(payloads(eastRegion, "M0")).hasSameSizeAs(payloads(westRegion, "Q0"));
    }

    private void failOverAfterTheFirstCommit(List<String> standbys) {
        for (int i = 0; i < 20_000 && standbys.stream().noneMatch(this::hasGivenUpItsJob); i++) {
            regions.run(SECOND / 1_000);
        }
        regions.cut(westRegion);
        eastRegion.restart();
        settle();
        assertThat(standbys).map(this::hasGivenUpItsJob).contains(true, false);
        standbys.forEach(name -> east.ok("STREAM.PROMOTE." + name, ""));
        assertThat(standbys).flatMap(name -> payloads(eastRegion, name)).containsAll(standbys);
    }

    @Test
    void aPlannedPromotionStoresNoDeadLetterTwice() {
        mirrored("S", QUEUE);
        north.stream("DEAD", "'subjects':['dead']");
        west.consumer("S", "c", DEAD_LETTERS);
        publish(west, 1, 3);
        List<Message> jobs = pull(west, "S.c", 3);
        regions.gateways.unconfirmedLetters = true;
        west.request(jobs.get(0).reply(), "+TERM");
        settle();
        assertThat(payloads(regions.get(1), "DEAD")).containsExactly("1");
        east.ok("STREAM.PROMOTE.M", "{'planned':true}");
        east.request(jobs.get(1).reply(), "+TERM");
        eastRegion.restart();
        regions.gateways.unconfirmedLetters = false;
        regions.run(10 * SECOND);
        assertThat(payloads(regions.get(1), "DEAD")).containsExactly("1", "2");

        // The origin serves again, and its next number must not count as stored.
        east.ok("STREAM.DELETE.M", "");
        west.ok("STREAM.PROMOTE.S", "");
        regions.run(10 * SECOND);
        west.request(jobs.get(2).reply(), "+TERM");
        settle();
        assertThat(payloads(regions.get(1), "DEAD")).containsExactly("1", "2", "3");
    }
}
