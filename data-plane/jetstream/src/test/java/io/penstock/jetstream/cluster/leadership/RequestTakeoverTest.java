package io.penstock.jetstream.cluster.leadership;

import static io.penstock.jetstream.TestingMembers.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A request that arrives between two leaders is answered once, and none that would do harm runs twice. */
class RequestTakeoverTest {
    private static final String STEP_DOWN = "$JS.API.STREAM.LEADER.STEPDOWN.S";
    private static final String ATOMIC = "\"allow_atomic\":true";

    private final TestingMembers cluster = new TestingMembers(1, 3, 3, "").withSoloStreams();
    private final Map<String, List<Message>> answers = new TreeMap<>();

    @BeforeEach
    void createStream() {
        cluster.awaitGroups(3);
        cluster.create("S", 3, ATOMIC);
        cluster.createConsumer("S", "c", "");
        cluster.store("S.1");
        cluster.client.subscribe(
                "reply.*", message -> answers.get(message.subject()).add(Message.of(message)));
        cluster.nodes.run(2 * SECOND);
    }

    private List<Message> send(String subject, String body, String... headers) {
        String inbox = "reply." + answers.size();
        answers.put(inbox, new ArrayList<>());
        cluster.client.publish(subject, inbox, TestingSimNode.headers(headers), body.getBytes(UTF_8));
        return answers.get(inbox);
    }

    private void assertEachAnsweredOnce(Runnable requests) {
        for (int i = 0; i < 300; i++) {
            requests.run();
            cluster.nodes.run(SECOND / 1000);
        }
        cluster.nodes.run(5 * SECOND);
        answers.forEach((inbox, got) -> {
            assertThat(got).as(inbox).hasSize(1);
            assertThat(got.getFirst().payload()).isNotEmpty().doesNotContain("err_code");
        });
    }

    private int messages() {
        return cluster.info("S").at("/state/messages").asInt();
    }

    private void read() {
        send("$JS.API.STREAM.MSG.GET.S", "{\"seq\":1}");
    }

    @Test
    void answersReadsDuringATransfer() {
        send(STEP_DOWN, "");

        assertEachAnsweredOnce(this::read);
    }

    @Test
    void answersReadsDuringATransferWhileANodeIsDown() {
        cluster.crash(cluster.leader("S"), false);
        cluster.nodes.run(8 * SECOND);
        send(STEP_DOWN, "");

        assertEachAnsweredOnce(this::read);
    }

    @Test
    void answersListsWhileTheMetadataLeaderHandsOver() {
        var _ = cluster.metaLeader().cluster.handOver();

        assertEachAnsweredOnce(() -> send("$JS.API.STREAM.NAMES", ""));
    }

    @Test
    void answersReadsDuringAMove() {
        send("$JS.API.STREAM.UPDATE.S", "{\"name\":\"S\",\"subjects\":[\"S.>\"],\"num_replicas\":1," + ATOMIC + "}");
        assertEachAnsweredOnce(this::read);
    }

    @Test
    void answersChangesAndAtomicBatchesDuringAMove() {
        send("$JS.API.STREAM.UPDATE.S", "{\"name\":\"S\",\"subjects\":[\"S.>\"],\"num_replicas\":1," + ATOMIC + "}");

        List<Message> commits = new ArrayList<>();
        cluster.client.subscribe("commit.*", message -> commits.add(Message.of(message)));
        byte[] commit =
                TestingSimNode.headers("Nats-Batch-Id", "b", "Nats-Batch-Sequence", "2", "Nats-Batch-Commit", "1");

        assertEachAnsweredOnce(() -> {
            send("$JS.API.CONSUMER.PAUSE.S.c", "");
            cluster.client.publish("S.1", "commit." + answers.size(), commit, new byte[0]);
        });

        assertThat(commits).hasSize(300).allMatch(answer -> answer.payload().contains("10176"));
    }

    private List<Message> createConsumer(String name, String settings) {
        String body = "{'stream_name':'S','config':{'ack_policy':'none','inactive_threshold':300000000000,%s}}";
        return send("$JS.API.CONSUMER.CREATE.S" + name, body.formatted(settings).replace('\'', '"'));
    }

    @Test
    void answersReadsAndNewOrderedConsumersThatAKilledLeaderMissed() {
        List<Message> earlier = send("$JS.API.STREAM.INFO.S", "");
        cluster.nodes.run(SECOND / 2);
        cluster.crash(cluster.leader("S"), false);
        List<Message> info = send("$JS.API.CONSUMER.INFO.S.c", "");
        List<Message> ordered = createConsumer(".ordered.S.1", "'num_replicas':1,'filter_subject':'S.1'");
        cluster.nodes.run(3 * SECOND);

        assertThat(List.of(earlier, info, ordered))
                .allSatisfy(got -> assertThat(got)
                        .singleElement()
                        .matches(one -> !one.payload().contains("err_code")));
    }

    @Test
    void answersOnlyThePurgeOfOneUploadThatAKilledLeaderMissed() {
        cluster.api("STREAM.CREATE.OBJ_B", "{\"name\":\"OBJ_B\",\"subjects\":[\"$O.B.>\"],\"num_replicas\":3}");
        cluster.nodes.run(SECOND);
        cluster.store("$O.B.C.old");
        cluster.store("$O.B.C.new");
        cluster.crash(cluster.leader("OBJ_B"), false);
        List<Message> upload = send("$JS.API.STREAM.PURGE.OBJ_B", "{\"filter\":\"$O.B.C.old\"}");
        List<Message> all = send("$JS.API.STREAM.PURGE.OBJ_B", "{\"filter\":\"$O.B.C.*\"}");
        cluster.nodes.run(3 * SECOND);

        assertThat(upload).singleElement().matches(answer -> answer.payload().contains("\"purged\":1"));
        assertThat(all).isEmpty();
    }

    @Test
    void refusesThePurgeOfAnUploadWhoseOnlyNodeWasKilled() {
        cluster.api("STREAM.CREATE.OBJ_B", "{\"name\":\"OBJ_B\",\"subjects\":[\"$O.B.>\"]}");
        cluster.nodes.run(SECOND);
        List<Message> upload = send("$JS.API.STREAM.PURGE.OBJ_B", "{\"filter\":\"$O.B.C.old\"}");
        cluster.nodes.run(SECOND);
        upload.clear();
        cluster.crash(cluster.leader("OBJ_B"), false);
        cluster.nodes.run(10 * SECOND);

        assertThat(upload).singleElement().matches(answer -> answer.payload().contains("10118"));
    }

    @Test
    void answersThePurgeOfAnUploadAgainThatALeaderGotLongBeforeItWasKilled() {
        cluster.api("STREAM.CREATE.OBJ_B", "{\"name\":\"OBJ_B\",\"subjects\":[\"$O.B.>\"],\"num_replicas\":3}");
        cluster.nodes.run(SECOND);
        List<Message> upload = send("$JS.API.STREAM.PURGE.OBJ_B", "{\"filter\":\"$O.B.C.old\"}");
        cluster.nodes.run(8 * SECOND);
        upload.clear();
        cluster.crash(cluster.leader("OBJ_B"), false);
        cluster.nodes.run(3 * SECOND);

        assertThat(upload).singleElement().matches(answer -> answer.payload().contains("\"success\":true"));
    }

    @Test
    void answersThePurgeOfAnUploadAgainAfterALeaderStepsDown() {
        cluster.api("STREAM.CREATE.OBJ_B", "{\"name\":\"OBJ_B\",\"subjects\":[\"$O.B.>\"],\"num_replicas\":3}");
        cluster.nodes.run(SECOND);
        List<Message> upload = send("$JS.API.STREAM.PURGE.OBJ_B", "{\"filter\":\"$O.B.C.old\"}");
        cluster.nodes.run(SECOND);
        upload.clear();
        send("$JS.API.STREAM.LEADER.STEPDOWN.OBJ_B", "");
        cluster.nodes.run(3 * SECOND);

        assertThat(upload).singleElement().matches(answer -> answer.payload().contains("\"success\":true"));
    }

    @Test
    void doesNotRepeatThePurgeOfAnUploadInANewBucketOfTheSameName() {
        String config = "{\"name\":\"OBJ_B\",\"subjects\":[\"$O.B.>\"],\"num_replicas\":3}";
        cluster.api("STREAM.CREATE.OBJ_B", config);
        cluster.nodes.run(SECOND);
        List<Message> upload = send("$JS.API.STREAM.PURGE.OBJ_B", "{\"filter\":\"$O.B.C.old\"}");
        cluster.nodes.run(SECOND);
        cluster.api("STREAM.DELETE.OBJ_B", "");
        cluster.api("STREAM.CREATE.OBJ_B", config);
        cluster.store("$O.B.C.old");
        send("$JS.API.STREAM.LEADER.STEPDOWN.OBJ_B", "");
        cluster.nodes.run(3 * SECOND);

        assertThat(upload).hasSize(1);
        assertThat(cluster.info("OBJ_B").at("/state/messages").asInt()).isOne();
    }

    @Test
    void createsNoOtherConsumerThatAKilledLeaderMayHaveCreated() {
        createConsumer(".deleted", "'num_replicas':1");
        cluster.nodes.run(SECOND / 50);
        send("$JS.API.CONSUMER.DELETE.S.deleted", "");
        cluster.nodes.run(SECOND / 50);
        cluster.crash(cluster.leader("S"), false);
        createConsumer("", "'num_replicas':1");
        createConsumer(".durable", "'num_replicas':1,'durable_name':'durable'");
        cluster.nodes.run(8 * SECOND);

        assertThat(cluster.api("CONSUMER.NAMES.S", "").path("consumers")).hasToString("[\"c\"]");
    }

    @Test
    void doesNotRepeatAPurgeAfterATransferOrACrash() {
        List<Message> purged = send("$JS.API.STREAM.PURGE.S", "");
        cluster.nodes.run(SECOND / 10);
        cluster.store("S.1");
        String first = cluster.leader("S");

        send(STEP_DOWN, "");
        cluster.nodes.run(SECOND);
        cluster.crash(first, false);
        cluster.nodes.run(10 * SECOND);

        assertThat(purged).hasSize(1);
        assertThat(messages()).isEqualTo(1);
    }

    @Test
    void doesNotRepeatAPurgeWhoseInboxWasUsedUnderAnotherLeader() {
        String first = cluster.leader("S");
        List<Message> purged = send("$JS.API.STREAM.PURGE.S", "");
        cluster.nodes.run(SECOND / 2);
        send(STEP_DOWN, "");
        cluster.nodes.run(SECOND);
        cluster.client.publish("$JS.API.STREAM.PURGE.S", "reply.0", TestingSimNode.headers(), new byte[0]);
        cluster.nodes.run(SECOND / 2);

        send(STEP_DOWN, "{\"placement\":{\"preferred\":\"" + first + "\"}}");
        cluster.nodes.run(5 * SECOND);

        assertThat(cluster.leader("S")).as("%s", answers).isEqualTo(first);
        assertThat(purged).hasSize(2);
    }

    @Test
    void keepsOnlyTheNewestMebibyteOfAnAccountsRequests() {
        send(STEP_DOWN, "");
        while (cluster.led().size() == 3 && answers.get("reply.0").isEmpty()) {
            cluster.nodes.run(SECOND / 100_000);
        }
        String half = " ".repeat(512 << 10);
        List<Message> older = send("$JS.API.STREAM.INFO.S", half);
        List<Message> newer = send("$JS.API.STREAM.INFO.S", half);
        cluster.nodes.run(5 * SECOND);

        assertThat(older).isEmpty();
        assertThat(newer).hasSize(1);
    }

    @Test
    void refusesAPurgeThatIsConfirmedAfterItsClientHasGoneOn() {
        List<String> followers = cluster.info("S").at("/cluster/replicas").findValuesAsText("name");
        cluster.crash(followers.getFirst(), false);
        cluster.nodes.run(3 * SECOND);
        send(STEP_DOWN, "{\"placement\":{\"preferred\":\"" + followers.getLast() + "\"}}");
        while (cluster.led().size() == 3 && answers.get("reply.0").isEmpty()) {
            cluster.nodes.run(SECOND / 100_000);
        }
        List<Message> purged = send("$JS.API.STREAM.PURGE.S", "");
        cluster.nodes.run(3 * SECOND / 2);
        cluster.store("S.1");
        cluster.nodes.run(8 * SECOND);
        assertThat(messages()).isEqualTo(2);
        assertThat(purged).singleElement().matches(answer -> answer.payload().contains("10008"));
    }

    @Test
    void aWatcherWhoseBucketsOnlyNodeIsAwayIsToldToAskAgain() {
        cluster.api("STREAM.CREATE.KV_B", "{\"name\":\"KV_B\",\"subjects\":[\"$KV.B.>\"]}");
        cluster.nodes.run(SECOND);
        cluster.crash(cluster.leader("KV_B"), false);
        cluster.nodes.run(10 * SECOND);

        List<Message> create = send("$JS.API.CONSUMER.CREATE.KV_B", "{\"stream_name\":\"KV_B\",\"config\":{}}");
        List<Message> info = send("$JS.API.STREAM.INFO.KV_B", "");
        cluster.nodes.run(3 * SECOND);

        assertThat(create)
                .singleElement()
                .matches(answer -> answer.payload().contains("\"code\":503,\"err_code\":10023"));
        assertThat(info).singleElement().matches(answer -> answer.payload().contains("10118"));
    }
}
