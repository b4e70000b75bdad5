package io.penstock.jetstream.consumer;

import static io.penstock.jetstream.TestingWorker.SECOND;
import static io.penstock.jetstream.TestingWorker.payloads;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.TestingWorker;
import io.penstock.jetstream.backup.TestingArchives;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.RestoredStream;
import io.penstock.jetstream.state.consumer.ConsumerProgress;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.stream.OptionalStateTest;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A work queue's jobs run once, whichever consumer's filter comes to match them. */
class WorkQueueFiltersTest {
    private static final String QUEUE = "'subjects':['j.*'],'retention':'workqueue'";

    private final TestingSimNode node = new TestingSimNode().start();
    private final TestingWorker first = new TestingWorker(node, "Q", "first");
    private final TestingWorker second = new TestingWorker(node, "Q", "second");

    @BeforeEach
    void createQueue() {
        node.create("Q", QUEUE);
    }

    /** A job's first letter is its subject. */
    private void publish(String... jobs) {
        for (String job : jobs) {
            node.send("j." + job.charAt(0), null, job);
        }
        node.loop.runAll();
    }

    private static String filters(String letters) {
        return Stored.json("'filter_subjects':"
                + letters.chars().mapToObj(c -> "'j." + (char) c + "'").toList());
    }

    private static JsonNode filter(TestingWorker worker, String letters) {
        JsonNode answer = worker.put(letters.isEmpty() ? "" : filters(letters));
        assertThat(answer.has("error")).as(answer.toString()).isFalse();
        return answer;
    }

    @ParameterizedTest
    @ValueSource(strings = {"ab", "*", ""})
    void aWiderFilterDeliversOlderJobsFirstAndRepeatsNone(String wider) {
        filter(first, "a");
        publish("b1", "a1", "b2", "a2", "b3");
        List<Message> taken = first.fetch(9);
        first.answer("+ACK", taken.getLast());

        assertThat(filter(first, wider).path("num_pending").asInt()).isEqualTo(3);

        assertThat(first.answerAll("+ACK")).containsExactly("b1", "b2", "b3");
        first.answer("+ACK", taken.getFirst());
        assertThat(node.payloads("Q")).isEmpty();
        assertThat(first.info().at("/ack_floor/stream_seq").asInt()).isEqualTo(5);
    }

    @Test
    void jobsThatWereSkippedUnderTheOldFilterStaySkipped() {
        filter(first, "a");
        publish("a1", "b1", "a2");
        first.api("RESET", "{\"seq\":3}");

        filter(first, "ab");

        assertThat(first.answerAll("+ACK")).containsExactly("b1", "a2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aJobStaysWithItsWorkerWhileItsSubjectIsTakenOver(boolean byNewConsumer) {
        filter(first, "ab");
        publish("b1", "b2", "b3", "c1");
        if (!byNewConsumer) {
            filter(second, "c");
            second.answerAll("+ACK");
        }
        List<Message> taken = first.fetch(2);
        filter(first, "a");
        filter(second, byNewConsumer ? "b" : "bc");
        assertThat(second.fetch(9)).isEmpty();

        first.answer("+ACK", taken.getFirst());
        first.answer("-NAK", taken.getLast());

        assertThat(first.fetch(9)).isEmpty();
        assertThat(second.answerAll("+ACK")).containsExactly("b2", "b3");
        assertThat(node.payloads("Q")).doesNotContain("b1", "b2", "b3");
    }

    @Test
    void aJobStaysWithItsWorkerAcrossARestartDuringTheTakeover() {
        filter(first, "ab");
        publish("b1", "b2");
        Message taken = first.next();
        filter(first, "a");
        filter(second, "b");

        node.crash();

        assertThat(second.fetch(9)).isEmpty();
        first.answer("+ACK", taken);
        assertThat(second.answerAll("+ACK")).containsExactly("b2");
    }

    /** The consumer of a mirror that is not connected. */
    private void addLaggingCopy() {
        String copy = "'sourcing':true,'ack_policy':'flow_control','deliver_subject':'copy'";
        assertThat(node.createConsumer("Q", "copy", Stored.json(copy)).has("error"))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewConsumerPassesOverFinishedJobsThatAMirrorHasYetToCopy(boolean restart) {
        addLaggingCopy();
        filter(first, "");
        publish("a1", "a2", "a3", "a4");
        List<Message> taken = first.fetch(3);
        first.answer("+ACK", taken.getFirst(), taken.getLast());
        first.api("DELETE", "");
        if (restart) {
            node.checkpoint();
            node.crash();
        }

        assertThat(filter(first, "").path("num_pending").asInt()).isEqualTo(2);

        assertThat(payloads(first.fetch(1))).containsExactly("a2");
        assertThat(first.info().path("num_pending").asInt()).isOne();
        assertThat(first.answerAll("+ACK")).containsExactly("a4");
        assertThat(node.payloads("Q")).hasSize(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTakeoverRepeatsNoJobThatAMirrorHasYetToCopy(boolean byNewConsumer) {
        addLaggingCopy();
        filter(first, "ab");
        publish("b1", "b2", "b3", "c1");
        if (!byNewConsumer) {
            filter(second, "c");
            second.answerAll("+ACK");
        }
        List<Message> taken = first.fetch(2);
        first.answer("+ACK", taken.getFirst());
        filter(first, "a");
        filter(second, byNewConsumer ? "b" : "bc");
        assertThat(second.fetch(9)).isEmpty();

        first.answer("+ACK", taken.getLast());

        assertThat(second.answerAll("+ACK")).containsExactly("b3");
        assertThat(second.info().path("num_pending").asInt()).isZero();
    }

    @Test
    void finishedJobsGoWithTheMirrorAlsoIfTheirConsumerIsGone() {
        addLaggingCopy();
        filter(first, "a");
        publish("b1", "a1", "a2");
        first.answer("+ACK", first.next());
        first.api("DELETE", "");

        node.api("CONSUMER.DELETE.Q.copy", "");

        assertThat(node.payloads("Q")).containsExactly("b1", "a2");
        assertThat(node.stream("Q").machine().features().finishedJobs().exists())
                .isFalse();
    }

    @Test
    void aPurgeForgetsFinishedJobs() {
        addLaggingCopy();
        filter(first, "");
        publish(IntStream.range(0, 200).mapToObj(i -> "a" + i).toArray(String[]::new));
        first.answerAll("+ACK");

        node.api("STREAM.PURGE.Q", "");

        assertThat(node.stream("Q").machine().features().finishedJobs().exists())
                .isFalse();
    }

    @Test
    void aWaitingScheduleIsNoOlderJob() {
        node.update("Q", QUEUE + ",'allow_msg_schedules':true");
        filter(first, "a");
        JsonNode ack = node.publish("j.s", "later", "Nats-Schedule", "@every 1h", "Nats-Schedule-Target", "j.a");
        assertThat(ack.has("error")).as(ack.toString()).isFalse();
        publish("a1");
        first.answerAll("+ACK");

        assertThat(filter(first, "").path("num_pending").asInt()).isZero();

        assertThat(first.fetch(1)).isEmpty();
    }

    @Test
    void aSubjectThatComesBackBringsItsJobs() {
        first.put(filters("ab") + ",\"metadata\":{\"penstock.key_token\":\"2\"}");
        publish("b1", "b2", "a1");
        List<Message> taken = first.fetch(9);
        filter(first, "a");
        first.answer("+ACK", taken.toArray(Message[]::new));

        filter(first, "ab");

        assertThat(first.answerAll("+ACK")).containsExactly("b2");
    }

    @Test
    void aLargeBacklogIsCountedAndOutlastsARestartAndAnotherChange() {
        int count = 17_000;
        List<String> jobs = IntStream.range(0, count).mapToObj(i -> "b" + i).toList();
        filter(first, "a");
        publish("c1");
        publish(jobs.toArray(String[]::new));
        publish("a1");
        first.answerAll("+ACK");
        filter(first, "ab");
        node.loop.advance(SECOND);
        assertThat(first.info().path("num_pending").asInt()).isEqualTo(count);

        ConsumerState logged = node.stream("Q").machine().consumer("first");
        ConsumerProgress inBackup = logged.portable().progress().within(count + 2, AckPolicy.EXPLICIT);
        assertThat(logged.earlierJobs()).isNotNull();
        assertThat(inBackup.deliveredStream()).isOne();

        node.checkpoint();
        node.crash();
        List<String> done = new ArrayList<>(payloads(first.fetch(10)));
        filter(first, "abc");
        IntStream.range(0, 20).forEach(_ -> done.addAll(first.answerAll("+ACK")));
        assertThat(done.remove("c1")).isTrue();
        assertThat(done).isEqualTo(jobs);
    }

    private TestingWorker restoredElsewhere(String consumer) throws Exception {
        StreamConfig config = node.stream("Q").machine().config();
        ByteWriter messages = new ByteWriter(64);
        byte[] end = TestingArchives.read(OptionalStateTest.backUp(node, "Q"), config, node.loop.now(), messages);
        TestingSimNode other = new TestingSimNode().start();
        GroupContext group = other.engine.context();
        byte[] creation = RestoredStream.creation("A", JetStreamJson.write(config), other.loop.now());
        group.propose(RecordType.STREAM_CREATE, 0, creation, Waiter.NOBODY);
        other.loop.runAll();
        long id = group.streams().all().iterator().next().id();
        group.propose(RecordType.IMPORT, id, messages.toBytes(), Waiter.NOBODY);
        group.propose(RecordType.IMPORT_END, id, end, Waiter.NOBODY);
        other.loop.runAll();
        other.checkpoint();
        other.crash();
        return new TestingWorker(other, "Q", consumer);
    }

    @Test
    void aConsumerThatIsReplacedAfterARestoreRepeatsNoFinishedJob() throws Exception {
        addLaggingCopy();
        filter(first, "");
        publish("a1", "a2");
        first.answer("+ACK", first.next());
        TestingWorker restored = restoredElsewhere("first");

        restored.api("DELETE", "");
        filter(restored, "");

        assertThat(restored.answerAll("+ACK")).containsExactly("a2");
    }

    @ParameterizedTest
    @ValueSource(ints = {9, 17_000})
    void aRestoredConsumerGoesOnAmongItsOlderJobs(int count) throws Exception {
        filter(first, "a");
        publish("a0");
        publish(IntStream.range(0, count).mapToObj(i -> "b" + i).toArray(String[]::new));
        publish("a1");
        assertThat(first.fetch(2)).hasSize(2);
        filter(first, "ab");
        node.loop.advance(SECOND);
        assertThat(payloads(first.fetch(2))).containsExactly("b0", "b1");
        node.loop.advance(SECOND);

        TestingWorker restored = restoredElsewhere("first");

        assertThat(payloads(restored.fetch(2))).containsExactly("b2", "b3");
        assertThat(restored.info().path("num_pending").asInt()).isEqualTo(count - 4);
    }

    @Test
    void theNextLeaderDeliversTheOlderJobs() {
        TestingSimCluster nodes = new TestingSimCluster(11);
        nodes.create("Q", Stored.json(QUEUE));
        nodes.createConsumer("Q", "w", "\"ack_policy\":\"explicit\"," + filters("a"));
        nodes.publish("j.b", "b1", "1");
        nodes.publish("j.a", "a1", "2");
        nodes.request(SECOND, nodes.pull("Q", "w", "1").await(SECOND).reply(), "+ACK");
        nodes.createConsumer("Q", "w", "\"ack_policy\":\"explicit\"," + filters("ab"));

        String leader = nodes.leader().name;
        nodes.crash(leader, true);
        nodes.awaitLeader();
        nodes.restart(leader);
        nodes.cluster.run(2 * SECOND);

        assertThat(nodes.pull("Q", "w", "1").await(SECOND).payload()).isEqualTo("b1");
        nodes.settle();
        nodes.assertEqualReplicas();
    }
}
