package io.penstock.jetstream.consumer;

import static io.penstock.jetstream.TestingWorker.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingMessage;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.TestingWorker;
import io.penstock.jetstream.state.consumer.Replacement;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The control plane replaces a consumer in one step, and the new one gets what the old one had not finished. */
class ReplacedConsumersTest {
    private static final String CREATE = "CONSUMER.CREATE.S.w";
    private static final String CHANGED = "'ack_policy':'explicit','max_waiting':7";

    private final TestingSimNode node = new TestingSimNode().start();
    private final TestingWorker worker = new TestingWorker(node, "S", "w");

    private static String request(String config) {
        return Stored.json("{'stream_name':'S','action':'replace','config':{'durable_name':'w'," + config + "}}");
    }

    private JsonNode replace(String config) {
        TestingSimNode.Inbox inbox = node.inbox(TestingMessage.MANAGEMENT_INBOX);
        node.send("$JS.API." + CREATE, inbox.subject, request(config));
        node.loop.runAll();
        inbox.close();
        return TestingSimNode.json(inbox.take());
    }

    private void create(String retention, String consumer) {
        node.create("S", "'subjects':['s.*'],'retention':'" + retention + "'");
        worker.put(Stored.json(consumer));
    }

    /** A message's first letter is its subject. */
    private void publish(String... payloads) {
        for (String payload : payloads) {
            node.send("s." + payload.charAt(0), null, payload);
        }
        node.loop.runAll();
    }

    /** Leaves b unacknowledged and d undelivered. */
    private void finishSome() {
        publish("a", "b", "c", "d");
        List<Message> taken = worker.fetch(3);
        worker.answer("+ACK", taken.getFirst(), taken.getLast());
    }

    @ParameterizedTest
    @CsvSource({"limits,false", "limits,true", "interest,false", "interest,true", "workqueue,false"})
    void theNewConsumerGetsOnlyWhatWasNotAcknowledged(String retention, boolean inMemory) {
        create(retention, "'mem_storage':" + inMemory);
        finishSome();

        assertThat(replace(CHANGED).at("/config/max_waiting").asInt()).isEqualTo(7);
        node.crash();

        assertThat(worker.info().path("num_pending").asInt()).isEqualTo(2);
        assertThat(worker.answerAll("+ACK")).containsExactly("b", "d");
    }

    @Test
    void aRepeatedRequestChangesNothing() {
        create("limits", "");
        finishSome();
        JsonNode created = replace(CHANGED).path("created");
        worker.next();

        assertThat(replace(CHANGED).path("created")).isEqualTo(created);
        assertThat(worker.answerAll("+ACK")).containsExactly("d");
    }

    @Test
    void aConsumerOfNewMessagesKeepsThoseThatItHadNotFetched() {
        create("limits", "'deliver_policy':'new'");
        publish("a", "b");

        replace("'ack_policy':'none','deliver_policy':'new'");

        assertThat(TestingWorker.payloads(worker.fetch(9))).containsExactly("a", "b");
    }

    @Test
    void aConsumerOfLastValuesKeepsThoseThatItHadNotFetched() {
        node.create("S", "'subjects':['s.*']");
        publish("a1", "b1", "b2");
        worker.put(Stored.json("'deliver_policy':'last_per_subject','filter_subject':'s.*'"));
        worker.answer("+ACK", worker.next());

        replace(CHANGED + ",'deliver_policy':'last_per_subject','filter_subject':'s.*'");

        assertThat(worker.answerAll("+ACK")).containsExactly("b2");
    }

    @Test
    void anInterestStreamKeepsAMessageThatWasGivenUp() {
        create("interest", "'max_deliver':1");
        publish("a");
        worker.answerAll("-NAK");
        assertThat(worker.fetch(1)).isEmpty();

        replace(CHANGED);

        assertThat(worker.answerAll("+ACK")).containsExactly("a");
    }

    @Test
    void aChangedStartIsWhereItBegins() {
        create("limits", "");
        finishSome();

        replace("'ack_policy':'explicit','deliver_policy':'by_start_sequence','opt_start_seq':3");

        assertThat(worker.answerAll("+ACK")).containsExactly("c", "d");
    }

    @ParameterizedTest
    @CsvSource({"limits,b2", "workqueue,b1 b2"})
    void anotherFilterAppliesAsInAnUpdate(String retention, String delivered) {
        create(retention, "'filter_subject':'s.a'");
        publish("b1", "a1", "b2");
        worker.next();

        replace(CHANGED + ",'filter_subject':'s.b'");

        assertThat(worker.answerAll("+ACK")).containsExactly(delivered.split(" "));
    }

    @Test
    void noneIsLostOfMoreUnfinishedMessagesThanARecordLists() {
        int count = Replacement.MOST_UNFINISHED + 2;
        create("interest", "'max_ack_pending':-1");
        publish(IntStream.range(0, count).mapToObj(i -> "a" + i).toArray(String[]::new));
        assertThat(worker.fetch(count)).hasSize(count);

        replace(CHANGED);

        assertThat(worker.info().path("num_pending").asInt()).isEqualTo(count);
        assertThat(node.payloads("S")).hasSize(count);
    }

    @Test
    void aFinishedMessageBehindManyWaitingOnesIsNotRepeated() {
        int count = Replacement.MOST_UNFINISHED + 2;
        create("limits", "'metadata':{'penstock.key_token':'2'}");
        publish(IntStream.range(0, count).mapToObj(i -> "a" + i).toArray(String[]::new));
        publish("b");
        assertThat(worker.answerAll("+ACK")).containsExactly("a0", "b");

        replace(CHANGED);

        assertThat(worker.info().path("num_pending").asInt()).isEqualTo(count - 1);
    }

    @Test
    void aWaitingWorkerIsToldToPullAgain() {
        create("limits", "");
        TestingSimNode.Inbox pull = node.inbox();
        node.send("$JS.API.CONSUMER.MSG.NEXT.S.w", pull.subject, "{\"batch\":1,\"expires\":60000000000}");
        node.loop.runAll();

        replace(CHANGED);

        assertThat(pull.take().status()).startsWith("408");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'ack_policy':'all'", "'ack_policy':'explicit','deliver_policy':'new'"})
    void aRefusedConfigurationLeavesTheOldConsumer(String config) {
        create("workqueue", "");
        finishSome();

        assertThat(replace(config).has("error")).isTrue();

        assertThat(worker.answerAll("+ACK")).containsExactly("d");
    }

    @Test
    void waitingDeadLettersStopIt() {
        create("limits", TestingWorker.deadLetters("dead.w"));
        publish("a");
        worker.answerAll("+TERM");

        assertThat(replace(CHANGED).at("/error/description").asText()).contains("dead letters wait");
    }

    @Test
    void aClientCannotAskForIt() {
        create("limits", "");

        assertThat(node.api(CREATE, request(CHANGED)).at("/error/description").asText())
                .contains("only the REST API");
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 300_000, 1_000_000, 3_000_000, 100_000_000})
    void thePositionSurvivesTheLeadersDeathAtAnyMoment(long nanos) {
        TestingSimCluster nodes = new TestingSimCluster(11);
        nodes.create("S", Stored.json("'subjects':['s.*']"));
        nodes.createConsumer("S", "w", Stored.json("'ack_policy':'explicit'"));
        nodes.publish("s.a", "a", "1");
        nodes.publish("s.b", "b", "2");
        nodes.request(SECOND, nodes.pull("S", "w", "1").await(SECOND).reply(), "+ACK");

        nodes.send("$JS.API." + CREATE, TestingMessage.MANAGEMENT_INBOX, request(CHANGED));
        nodes.cluster.run(nanos);
        String leader = nodes.leader().name;
        nodes.crash(leader, true);
        nodes.awaitLeader();
        nodes.restart(leader);
        nodes.cluster.run(2 * SECOND);
        nodes.send("$JS.API." + CREATE, TestingMessage.MANAGEMENT_INBOX, request(CHANGED));
        nodes.cluster.run(SECOND);

        assertThat(nodes.stream("S").machine().consumer("w").config().maxWaiting())
                .isEqualTo(7);
        assertThat(nodes.pull("S", "w", "1").await(SECOND).payload()).isEqualTo("b");
        nodes.settle();
        nodes.assertEqualReplicas();
    }
}
