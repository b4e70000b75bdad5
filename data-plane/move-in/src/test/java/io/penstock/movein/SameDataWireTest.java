package io.penstock.movein;

import static io.penstock.movein.TestingAccount.PATIENCE;
import static io.penstock.movein.TestingAccount.fetch;
import static io.penstock.movein.TestingAccount.stored;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Message;
import io.nats.client.impl.Headers;
import io.penstock.movein.link.Link;
import io.penstock.movein.plan.StreamConfigs;
import io.penstock.movein.server.Server;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A move ends with the origin's data at the target, or fails while the origin still serves. */
@Tag("wire")
class SameDataWireTest {
    @AutoClose
    private static TestingServers servers;

    @AutoClose
    private TestingAccount account;

    @BeforeAll
    static void start(@TempDir Path folder) {
        servers = new TestingServers(folder, 24);
    }

    @BeforeEach
    void open() {
        account = servers.nextAccount();
    }

    private static long last(Server at) {
        return at.stream("S").at("/state/last_seq").asLong();
    }

    private static void awaitSequence(Server at, long sequence) {
        await().atMost(PATIENCE).until(() -> last(at) >= sequence);
    }

    private void assertBothHold(Long... sequences) {
        assertThat(stored(account.target, "S")).containsOnlyKeys(sequences).isEqualTo(stored(account.origin, "S"));
    }

    private void assertOriginServes(TestingCommand run, String reason) {
        assertThat(run.exit()).as(run.output()).isOne();
        assertThat(run.output()).contains(reason, "S works at the origin as before");
        long before = last(account.origin);
        account.publish("S.z");
        assertThat(last(account.origin)).isEqualTo(before + 1);
    }

    @Test
    void repairsAMirrorWithTheSameCountAndOtherMessages() {
        account.create("S", ",'max_msgs':5");
        account.publish("S.a", "S.a", "S.a", "S.a", "S.a");
        account.move("--mirror-only");
        account.delete("S", 3);
        account.delete("S", 4);
        account.publish("S.a", "S.a");

        assertThat(account.move()).contains("copying the stream again");
        assertBothHold(1L, 2L, 5L, 6L, 7L);
    }

    @Test
    void repairsAMirrorWithAnOldLimitAlthoughTheStreamAllowsTtls() {
        account.create("S", ",'allow_msg_ttl':true,'max_msgs_per_subject':1");
        account.publish("S.a");
        account.move("--mirror-only");
        account.edit("S", "'max_msgs_per_subject':5");
        account.publish("S.a", "S.a", "S.a");
        awaitSequence(account.target, 4);

        account.move();
        assertBothHold(1L, 2L, 3L, 4L);
    }

    @Test
    void repairsAMirrorWithTheSameSequencesAndOtherContents() {
        account.create("S", "");
        account.publish("S.a");
        account.move("--mirror-only");
        // Like a memory stream after a restart, the origin has new messages and still counts as the same stream.
        account.origin.api("STREAM.DELETE.S", null);
        account.create("S", "");
        account.publish("S.a");
        account.target.api("STREAM.UPDATE.S", StreamConfigs.mirror(account.origin.stream("S"), 1, "$JS.old.API"));

        assertThat(account.move()).contains("message 1 differs at the target");
        assertBothHold(1L);
    }

    @Test
    void givesTheWritesBackWhenTheMirrorLosesAMessageJustBeforeThePause() {
        account.create("S", ",'max_msgs_per_subject':2");
        account.declare("S", "c", "");
        account.publish("S.first", "S.a", "S.a");

        TestingCommand run = account.runWith("S: consumers paused", () -> {
            account.delete("S", 3);
            account.publish("S.a");
        });

        assertOriginServes(run, "the target lacks message 2");
        assertThat(fetch(account.origin, "S", "c", 1)).containsOnlyKeys(1L);
        account.move();
        assertBothHold(1L, 2L, 4L, 5L);
    }

    @Test
    void givesTheWritesBackWhenARestoredQueueLacksAMessage() {
        account.create("S", ",'retention':'workqueue'");
        account.publish("S.a", "S.a", "S.a");

        TestingCommand run = account.runWith(
                "S: backup restored",
                () -> account.target.api("STREAM.MSG.DELETE.S", Server.object().put("seq", 2)));

        assertOriginServes(run, "the target lacks message 2");
        assertThat(account.target.streams()).isEmpty();
        account.move();
        assertBothHold(1L, 2L, 3L, 4L);
    }

    @Test
    void givesTheWritesBackWhenAConsumerWouldSkipAMessage() {
        account.create("S", "");
        account.declare("S", "c", "");
        account.publish("S.a", "S.a", "S.a");

        TestingCommand run = account.runWith(
                "S: writes stopped",
                () -> account.target.api("CONSUMER.RESET.S.c", Server.object().put("seq", 3)));

        assertOriginServes(run, "S > c: it is owed 3 messages at the origin and 1 at the target");
        account.move();
        assertThat(fetch(account.target, "S", "c", 9)).containsOnlyKeys(1L, 2L, 3L, 4L);
    }

    private void finishAllBut(String consumer, Long... unfinished) {
        fetch(account.origin, "S", consumer, 6).forEach((sequence, message) -> {
            if (!List.of(unfinished).contains(sequence)) {
                account.ack(message);
            }
        });
    }

    @Test
    void finishedJobsAboveTheAckFloorDoNotComeAgain() {
        account.create("S", "");
        account.declare("S", "all", "");
        account.declare("S", "new", ",'deliver_policy':'new','filter_subject':'S.a'");
        account.publish("S.a", "S.a", "S.b", "S.a", "S.a", "S.a");
        finishAllBut("all", 2L, 5L);
        finishAllBut("new", 1L);
        account.publish("S.a");

        account.move();

        assertThat(fetch(account.target, "S", "all", 9)).containsOnlyKeys(2L, 5L, 7L);
        assertThat(fetch(account.target, "S", "new", 9)).containsOnlyKeys(1L, 7L);
    }

    @Test
    void keepsTheStartThatAConsumerGotWhenItWasCreated() {
        String perSubject = ",'deliver_policy':'last_per_subject','filter_subject':'S.*'";
        account.create("S", "");
        account.publish("S.a", "S.b", "S.b", "S.b");
        account.declare("S", "last", ",'deliver_policy':'last'");
        account.declare("S", "begun", ",'deliver_policy':'last'");
        account.declare("S", "halfway", perSubject);
        account.declare("S", "unused", perSubject);
        account.declare("S", "early", ",'deliver_policy':'by_start_time','opt_start_time':'2100-01-01T00:00:00Z'");
        assertThat(fetch(account.origin, "S", "begun", 1)).containsOnlyKeys(4L);
        account.ack(fetch(account.origin, "S", "halfway", 1).get(1L));
        account.publish("S.a", "S.a");
        account.declare("S", "current", perSubject);

        assertThat(account.move())
                .containsPattern("S > unused: it is owed . messages at the origin and 6 at the target");

        for (String consumer : List.of("last", "begun", "halfway")) {
            assertThat(fetch(account.target, "S", consumer, 9)).as(consumer).containsOnlyKeys(4L, 5L, 6L);
        }
        assertThat(fetch(account.target, "S", "unused", 9)).containsKeys(1L, 4L, 5L, 6L);
        assertThat(fetch(account.target, "S", "early", 9)).containsOnlyKeys(5L, 6L);
        assertThat(fetch(account.target, "S", "current", 9)).containsOnlyKeys(4L, 6L);
    }

    @Test
    void losesNothingThatARepublishFeedsIntoAnotherStream() throws Exception {
        account.create("S", ",'republish':{'src':'S.>','dest':'JOBS.>'}");
        account.create("JOBS", ",'retention':'workqueue'");
        TestingCommand alone = account.run(_ -> {}, "--stream=JOBS", "--dry-run");
        assertThat(alone.exit()).isEqualTo(3);
        assertThat(alone.output()).contains("JOBS: it stores what S republishes");

        try (TestingPublisher publisher = new TestingPublisher(account.origin.nats(), "S.a")) {
            publisher.awaitMore();
            assertThat(account.move())
                    .containsSubsequence(
                            "share one write pause",
                            "\nS: writes stopped",
                            "JOBS: writes stopped",
                            "JOBS: the target takes",
                            "\nS: the target takes");
            int count = publisher.finish().size();
            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(stored(account.target, "JOBS")).hasSize(count));
        }
    }

    @Test
    void republishesEachFiringOnceAndNoneAfterTheCancel() {
        account.create("S", ",'allow_msg_schedules':true,'republish':{'src':'S.due','dest':'heard'}");
        List<Long> heard = new CopyOnWriteArrayList<>();
        account.target
                .nats()
                .createDispatcher(
                        message -> heard.add(Long.valueOf(message.getHeaders().getLast("Nats-Sequence"))))
                .subscribe("heard");
        assertThat(new Link(account.origin, account.target).awaitInterest()).isTrue();
        account.publish(
                "S.plan", new Headers().put("Nats-Schedule", "@every 1s").put("Nats-Schedule-Target", "S.due"));

        TestingCommand run =
                account.runWith("S: writes stopped", () -> awaitSequence(account.origin, last(account.origin) + 1));
        assertThat(run.exit()).as(run.output()).isZero();
        awaitSequence(account.target, last(account.target) + 1);
        account.target.api("STREAM.PURGE.S", Server.object().put("filter", "S.plan"));
        awaitSequence(account.origin, last(account.origin) + 1);

        List<Long> firings =
                LongStream.rangeClosed(2, last(account.target)).boxed().toList();
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(heard).containsExactlyInAnyOrderElementsOf(firings));
    }

    @Test
    void movesAStreamWhoseLimitsWouldRefuseAReader() {
        account.create("S", ",'max_consumers':1");
        account.publish("S.a");
        account.declare("S", "c", ",'max_ack_pending':5");
        account.edit("S", "'max_msg_size':1,'consumer_limits':{'max_ack_pending':10,'inactive_threshold':9000000000}");

        account.move();

        assertBothHold(1L);
        assertThat(account.target.stream("S")
                        .at("/config/consumer_limits/max_ack_pending")
                        .asInt())
                .isEqualTo(10);
        assertThat(account.target.consumers("S").getFirst().get("config").has("inactive_threshold"))
                .isFalse();
    }

    @Test
    void movesAStreamThatHoldsMoreThanItsLimitsAllow() {
        account.create("S", ",'discard':'new'");
        account.publish("S.a", "S.a", "S.a");
        account.edit("S", "'max_msgs':1,'max_bytes':50");

        account.move();

        assertThat(stored(account.target, "S")).isNotEmpty().isEqualTo(stored(account.origin, "S"));
    }

    @Test
    void comparesASmallBucketWithALongHistoryByItsMessages() {
        account.create("S", ",'max_msgs_per_subject':1");
        account.publish("S.kept", "S.purged");
        for (int i = 0; i < 2000; i++) {
            account.origin.nats().publish("S.busy", null);
        }
        account.publish("S.busy");
        account.move("--mirror-only");
        account.api("STREAM.PURGE.S", "'filter':'S.purged'");
        List<String> requests = new CopyOnWriteArrayList<>();
        account.origin
                .nats()
                .createDispatcher(message -> requests.add(new String(message.getData(), UTF_8)))
                .subscribe("$JS.API.STREAM.INFO.S");
        account.origin.flush();

        account.move();

        assertBothHold(1L, 2003L);
        assertThat(requests).isNotEmpty().noneMatch(request -> request.contains("deleted_details"));
    }

    @Test
    void readsPastFlowControlAndHeadersThatAreNotAscii() throws Exception {
        account.create("S", "");
        URI url = URI.create(account.origin.nats().getConnectedUrl());
        String login = "{'headers':true,'user':'%s','pass':'p'}"
                .formatted(url.getUserInfo().replace(":p", ""));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), url.getPort())) {
            socket.getOutputStream()
                    .write(("CONNECT " + TestingJson.of(login) + "\r\nHPUB S.a 20 20\r\nNATS/1.0\r\nü: ü\r\n\r\n\r\n")
                            .getBytes(UTF_8));
            awaitSequence(account.origin, 1);
        }
        for (int i = 0; i < 24; i++) {
            assertThat(account.origin.request("S.a", null, new byte[500_000], PATIENCE))
                    .isNotNull();
        }

        account.move();

        assertThat(last(account.target)).isEqualTo(25);
        assertThat(account.target.messageFrom("S", ">", 1)).isEqualTo(account.origin.messageFrom("S", ">", 1));
    }

    @Test
    void expiresCopiedMessagesWhenTheOriginAllowedTtlsAfterTheCopyBegan() {
        account.create("S", "");
        account.publish("S.a");
        account.move("--mirror-only");
        account.edit("S", "'allow_msg_ttl':true");
        account.publish("S.a", new Headers().put("Nats-TTL", "3s"));
        awaitSequence(account.target, 2);

        account.move();

        await().atMost(PATIENCE).untilAsserted(() -> assertBothHold(1L));
    }

    @Test
    void leavesTheConsumerOfASourceThatStaysBehind() {
        account.create("S", ",'retention':'interest'");
        account.declare("S", "c", "");
        account.api("STREAM.CREATE.ALL", "'name':'ALL','sources':[{'name':'S'}],'max_msgs':1,'discard':'new'");
        await().atMost(PATIENCE).until(() -> account.origin.consumers("S").size() == 2);
        account.publish("S.a", "S.a", "S.a");
        account.ack(fetch(account.origin, "S", "c", 1).get(1L));

        assertThat(account.move("--skip=ALL", "--dry-run"))
                .contains("S: ALL copies it from the origin", "stays at the origin", "keeps no messages for it");
        account.move("--skip=ALL");

        assertThat(account.target.consumers("S"))
                .extracting(consumer -> consumer.get("name").asText())
                .containsExactly("c");
        fetch(account.target, "S", "c", 9).values().forEach(Message::ack);
        await().atMost(PATIENCE).until(() -> stored(account.target, "S").isEmpty());
    }

    @Test
    void pausesAWorkerWithoutADurableNameAndOneThatIsCreatedDuringTheCutOver() {
        account.create("S", ",'retention':'workqueue'");
        account.api(
                "CONSUMER.CREATE.S.named",
                "'stream_name':'S','config':{'name':'named','ack_policy':'explicit','filter_subject':'S.a',"
                        + "'inactive_threshold':3600000000000}");
        account.publish("S.a", "S.b");

        TestingCommand run =
                account.runWith("S: writes stopped", () -> account.declare("S", "late", ",'filter_subject':'S.b'"));

        assertThat(run.exit()).as(run.output()).isZero();
        assertThat(account.origin.consumers("S"))
                .hasSize(2)
                .allMatch(consumer -> consumer.path("paused").asBoolean());
        assertThat(fetch(account.target, "S", "named", 1)).containsOnlyKeys(1L);
        assertThat(fetch(account.target, "S", "late", 1)).containsOnlyKeys(2L);
    }
}
