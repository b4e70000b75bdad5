package io.penstock.jetstream.backup;

import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static io.penstock.jetstream.TestingMessage.MANAGEMENT_INBOX;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.TestingStates;
import io.penstock.jetstream.state.feature.StateKind;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.stream.OptionalStateTest;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An interest stream is restored in a cluster. Only a connector's consumer needs the first of its two messages. */
class RestoredInterestClusterTest {
    private static final String INTEREST = "'retention':'interest','subjects':['s.*']";
    private static final String CONNECTOR = "connector-conn_" + "0".repeat(26);

    private final TestingSimNode original = new TestingSimNode().start();
    private final TestingMembers cluster = new TestingMembers(1, 3, 3, "");
    private final BlockingQueue<Message> answers = new LinkedBlockingQueue<>();
    private final BlockingQueue<Runnable> steps = new LinkedBlockingQueue<>();

    private int replicas = 3;

    @TempDir
    private Path staging;

    private void start() {
        cluster.staging = staging;
        for (String node : List.of("n1", "n2", "n3")) {
            cluster.crash(node, false);
            cluster.restart(node);
            cluster.members.get(node).loops.fromOtherThreads = steps::add;
        }
        cluster.withSoloStreams().awaitGroups(3);
        cluster.nodes.run(6 * SECOND);
        cluster.router.client("outside").subscribe(MANAGEMENT_INBOX, m -> answers.add(Message.of(m)));

        original.createStream("S", json(INTEREST));
        OptionalStateTest.manage(
                original,
                "CONSUMER.CREATE.S." + CONNECTOR,
                "{'stream_name':'S','config':{'durable_name':'" + CONNECTOR
                        + "','ack_policy':'explicit','filter_subject':'s.a'}}");
        original.createConsumer("S", "own", json("'ack_policy':'explicit','filter_subject':'s.b'"));
        original.publish("s.a", "1");
        original.publish("s.b", "2");
    }

    private void send(String subject, byte[] headers, byte[] body) {
        cluster.router.client("outside").publish(subject, MANAGEMENT_INBOX, headers, body);
    }

    /** Runs the cluster, and the steps of the restore's thread, until an answer comes. */
    private JsonNode answer() throws InterruptedException {
        for (int i = 0; i < 60_000 && answers.isEmpty(); i++) {
            Runnable step = steps.poll(1, TimeUnit.MILLISECONDS);
            if (step != null) {
                step.run();
            }
            cluster.nodes.run(SECOND / 1000);
        }
        JsonNode answer = TestingSimNode.json(answers.remove());
        assertThat(answer.get("error")).isNull();
        return answer;
    }

    private void restoreAndDeleteOwn(String metadata) throws InterruptedException {
        byte[] backup = OptionalStateTest.backUp(original, "S");
        send(
                "$JS.API.STREAM.RESTORE.S",
                TestingSimNode.headers("Penstock-Readers", json("{'connectors':[],'copies':false}")),
                json("{'config':{'name':'S','num_replicas':" + replicas + "," + INTEREST + ",'metadata':{" + metadata
                                + "}},'state':{}}")
                        .getBytes(UTF_8));
        String chunks = answer().path("deliver_subject").asText();
        send(chunks, Headers.NONE, backup);
        // The restore's thread confirms through the router, so the cluster must rest.
        assertThat(answers.poll(1, TimeUnit.MINUTES)).isNotNull();
        send(chunks, Headers.NONE, new byte[0]);
        answer();
        cluster.nodes.run(10 * SECOND);
        assertThat(cluster.api("CONSUMER.DELETE.S.own", "").get("error")).isNull();
        cluster.nodes.run(SECOND);
    }

    private List<StreamMachine> replicas() {
        return cluster.members.values().stream()
                .flatMap(member -> member.host.groups().stream())
                .flatMap(group -> group.streams().all().stream())
                .filter(stream -> stream.config().name().equals("S"))
                .toList();
    }

    private void assertFirstMessageStays() {
        assertThat(replicas()).hasSize(3).allSatisfy(stream -> {
            assertThat(Stored.messages(stream.store())).map(Stored::payload).containsExactly("1");
            assertThat(stream.features().has(StateKind.UNCLAIMED)).isTrue();
            assertThat(stream.consumers()).isEmpty();
        });
    }

    @Test
    void theListKeepsTheMessageOfAConsumerThatWasLeftOut() throws InterruptedException {
        start();
        restoreAndDeleteOwn("'penstock.restored_from':'snap'");
        assertFirstMessageStays();
    }

    @Test
    void aBackupKeepsTheListAfterAClientHasReplacedTheMetadata() throws InterruptedException {
        start();
        unclaimInTheOriginal();
        restoreAndDeleteOwn("");
        assertFirstMessageStays();
    }

    @ParameterizedTest
    @CsvSource({"1", "3"})
    void aConditionalDeleteAcceptsOnlyTheCreationTimeOfTheRestoredStreamsInfo(int count) throws InterruptedException {
        replicas = count;
        start();
        restoreAndDeleteOwn("");
        assertThat(deleteIfCreated("2020-01-01T00:00:00Z")).contains("created again");
        assertThat(deleteIfCreated(cluster.info("S").get("created").asText())).contains("\"success\":true");
    }

    /** Standbys, mirrors and sources take a stream with another identity for a new one. */
    @Test
    void aRestoredStreamKeepsItsIdentityInAMove() throws InterruptedException {
        replicas = 1;
        start();
        restoreAndDeleteOwn("");
        String identity = identity();

        assertThat(cluster.update("S", 3, "s.*", json("'retention':'interest'")).get("error"))
                .isNull();
        cluster.nodes.run(20 * SECOND);
        assertThat(replicas()).hasSize(3);
        assertThat(identity()).isEqualTo(identity);
    }

    private String identity() {
        return cluster.members.get(cluster.leader("S")).host.stream("S").identity();
    }

    private String deleteIfCreated(String time) {
        return cluster.request(
                        cluster.router, 5 * SECOND, "$JS.API.STREAM.DELETE.S", "", "Penstock-If-Stream", time + " 0")
                .payload();
    }

    private void unclaimInTheOriginal() {
        TestingStates.unclaimEveryThird(original.stream("S").machine(), 1);
        OptionalStateTest.manage(original, "CONSUMER.DELETE.S." + CONNECTOR, "");
    }

    @Test
    void aPromotedStandbyHasItsOriginsList() {
        TestingSimCluster nodes = new TestingSimCluster(1);
        nodes.create("S", json(INTEREST));
        nodes.settle();
        TestingStates.unclaimEveryThird(nodes.stream("S").machine(), 1);
        nodes.create("M", json(TestingFailover.mirrorOf("S")));
        nodes.cluster.run(3 * SECOND);

        StreamMachine standby = nodes.stream("M").machine();
        assertThat(standby.features().standby().dormant(StateKind.UNCLAIMED.name()))
                .isNotNull();
        nodes.assign(
                "M",
                standby.features().standby().config().toBuilder().name("M").build(),
                nodes.assignments.streams.get("M").group(),
                "");
        nodes.cluster.runUntil(() -> standby.config().mirror() == null, 20 * SECOND);
        assertThat(standby.features().has(StateKind.UNCLAIMED)).isTrue();
    }
}
