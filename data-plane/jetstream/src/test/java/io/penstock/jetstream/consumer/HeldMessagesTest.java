package io.penstock.jetstream.consumer;

import static io.penstock.jetstream.TestingWorker.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.hold.HoldTable;
import io.penstock.broker.internal.HoldAck;
import io.penstock.broker.internal.HoldAck.Stage;
import io.penstock.broker.internal.HoldMark;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.TestingWorker;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader's side of held messages. The test plays the worker's node. */
class HeldMessagesTest {
    private final TestingSimNode node = new TestingSimNode().start();
    private final TestingWorker worker = new TestingWorker(node, "S", "c");

    @BeforeEach
    void storeOneMessage() {
        node.create("S", "'subjects':['s.*']");
        node.create("DEAD", "'subjects':['dead']");
        node.publish("s.a", "1");
    }

    private void configure(String hold, int maxDeliver) {
        String metadata = "'penstock.hold':'" + hold + "','penstock.dead_letter_subject':'dead'";
        assertThat(worker.put(Stored.json("'max_deliver':" + maxDeliver + ",'metadata':{" + metadata + "}"))
                        .get("error"))
                .isNull();
    }

    private static HoldMark mark(Message message) {
        byte[] headers = message.headers().getBytes(UTF_8);
        return HoldMark.read(message.reply(), headers, 0, headers.length);
    }

    private void answer(Message message, byte[] body) {
        worker.answer(new String(body, UTF_8), message);
        node.loop.advance(SECOND / 5);
    }

    private void crashWith(List<Message> unanswered) {
        HoldTable table = new HoldTable();
        unanswered.forEach(message -> table.add("1", mark(message), 0));
        table.abandon();
        table.takeDue(0, unanswered.size())
                .forEach(ack -> node.send(ack.subject(), null, new String(ack.body(), UTF_8)));
        node.loop.advance(SECOND / 5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"RESET", "DELETE"})
    void aCloseReturnsOnlyTheDeliveryThatTheWorkerHad(String verb) {
        configure("1h", -1);
        Message old = worker.next();
        worker.api(verb, "");
        configure("1h", -1);
        Message running = worker.next();
        assertThat(running.reply()).isEqualTo(old.reply());
        node.crash();
        crashWith(List.of(old));
        assertThat(worker.fetch(1)).isEmpty();
        crashWith(List.of(running));
        assertThat(worker.fetch(1)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLowerHoldReachesAMessageInFlight(boolean nodeReports) {
        configure("24h", -1);
        Message message = worker.next();
        node.loop.advance(20 * SECOND);
        worker.answer("+WPI", message);
        configure("3s", -1);
        node.loop.advance(2 * SECOND);
        if (nodeReports) {
            answer(message, mark(message).progress(2 * SECOND));
        }
        assertThat(worker.fetch(1)).isEmpty();
        node.loop.advance(SECOND);
        assertThat(worker.fetch(1)).hasSize(1);
    }

    @Test
    void theWorkersNodeIsToldOnlyOfAHigherHold() {
        configure("6s", -1);
        Message message = worker.next();
        TestingSimNode.Inbox answers = node.inbox();
        for (String hold : List.of("6s", "3s", "1h")) {
            configure(hold, -1);
            node.answer(message, answers, new String(mark(message).progress(0), UTF_8));
        }
        assertThat(TestingWorker.payloads(answers.messages)).containsExactly("" + 3_600 * SECOND);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLoweredHoldEndsNoJobOnceItIsRaisedOrRemoved(boolean removed) {
        configure("1h", -1);
        Message message = worker.next();
        configure("3s", -1);
        if (removed) {
            worker.put("");
        } else {
            configure("1h", -1);
        }
        node.loop.advance(20 * SECOND);
        assertThat(worker.fetch(1)).isEmpty();
        answer(message, mark(message).progress(20 * SECOND));
        node.loop.advance(20 * SECOND);
        assertThat(worker.fetch(1)).as("redeliveries after ack_wait").hasSize(removed ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource({"50,3,1", "50,3,25", "50,2,7", "300,3,2 30 70 71 140 260"})
    void onlyJobsThatCrashTheirWorkerBecomeDeadLetters(int jobs, int maxDeliver, String crashing) {
        List<String> bad = List.of(crashing.split(" "));
        configure("1h", maxDeliver);
        for (int job = 2; job <= jobs; job++) {
            node.publish("s.a", "" + job);
        }
        List<Message> batch = new ArrayList<>(worker.fetch(50));
        int done = 0;
        while (!batch.isEmpty()) {
            if (bad.contains(batch.getFirst().payload())) {
                crashWith(batch);
                batch.clear();
            } else {
                worker.answer("+ACK", batch.removeFirst());
                done++;
            }
            batch.addAll(worker.fetch(50 - batch.size()));
        }
        assertThat(node.payloads("DEAD")).containsExactlyInAnyOrderElementsOf(bad);
        assertThat(done).isEqualTo(jobs - bad.size());
    }

    @Test
    void onlyTheLastDeliveriesOfUnansweredMessagesGoOneAtATime() {
        configure("1h", 3);
        List.of("2", "3", "4").forEach(job -> node.publish("s.a", job));
        crashWith(worker.fetch(9));
        List<Message> second = worker.fetch(9);
        crashWith(second.subList(0, 2));
        worker.answer("-NAK", second.get(2), second.get(3));
        node.publish("s.a", "5");
        assertThat(worker.answerAll("+ACK")).containsExactly("1", "3", "4", "5");
        assertThat(worker.answerAll("+ACK")).containsExactly("2");
    }

    @ParameterizedTest
    @CsvSource({"1,1", "3,6"})
    void aMessageThatIsNeverBegunEndsToo(int maxDeliver, int deliveries) {
        configure("1h", maxDeliver);
        for (int i = 0; i < deliveries; i++) {
            Message message = worker.next();
            answer(message, mark(message).nak(Stage.PREFETCHED));
        }
        assertThat(node.payloads("DEAD")).containsExactly("1");
    }

    @Test
    void aMessageThatReachedNoWorkerKeepsItsOnlyDelivery() {
        configure("1h", 1);
        Message lost = worker.next();
        answer(lost, mark(lost).nak(Stage.UNSENT));
        crashWith(List.of(worker.next()));
        assertThat(node.payloads("DEAD")).containsExactly("1");
    }

    @Test
    void aMessageWithoutAHoldThatReachedNoWorkerComesAgainOnceDespiteMaxDeliver() {
        worker.put(Stored.json("'max_deliver':1"));
        Message lost = worker.next();
        answer(lost, HoldAck.Return.UNHELD.body());
        assertThat(worker.fetch(1)).extracting(Message::payload).containsExactly("1");

        answer(lost, HoldAck.Return.UNHELD.body());
        assertThat(worker.fetch(1)).isEmpty();
    }

    @Test
    void onlyTheJobInWhichAWorkerHangsBecomesADeadLetter() {
        configure("1s", 2);
        List.of("2", "3", "4").forEach(job -> node.publish("s.a", job));
        HoldTable hung = new HoldTable();
        for (int round = 0; round < 5; round++) {
            worker.fetch(9).forEach(message -> hung.add("1", mark(message), node.loop.steady()));
            node.loop.advance(SECOND);
            hung.takeDue(node.loop.steady(), 9)
                    .forEach(ack -> node.send(ack.subject(), null, new String(ack.body(), UTF_8)));
            node.loop.advance(SECOND / 5);
        }
        assertThat(node.payloads("DEAD")).containsExactly("1");
        assertThat(Stream.generate(() -> worker.answerAll("+ACK")).limit(3).flatMap(List::stream))
                .containsExactlyInAnyOrder("2", "3", "4");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewLeaderRepeatsALastDeliveryOfUnknownOutcomeOnce(boolean oldLeaderHeard) {
        configure("1h", 2);
        crashWith(worker.fetch(1));
        Message last = worker.next();
        if (oldLeaderHeard) {
            answer(last, mark(last).nak(Stage.PREFETCHED));
        }
        node.crash();
        node.loop.advance(60 * SECOND);
        assertThat(worker.fetch(1)).hasSize(1);
        node.loop.advance(60 * SECOND);
        assertThat(node.payloads("DEAD")).containsExactly("1");
    }

    private TestingSimNode.Inbox pushWithoutGroup() {
        worker.put(Stored.json("'deliver_subject':'to','metadata':{'penstock.hold':'10s'}"));
        return node.inbox("to");
    }

    @Test
    void withoutAGroupOnlyTheLastSubscribersCloseReturnsAJob() {
        TestingSimNode.Inbox subscriber = pushWithoutGroup();
        Message job = subscriber.take();
        crashWith(List.of(job));
        node.loop.advance(5 * SECOND);
        assertThat(subscriber.messages).isEmpty();
        subscriber.close();
        crashWith(List.of(job));
        assertThat(node.inbox("to").messages).hasSize(1);
    }

    @Test
    void anOnlookersBoundDoesNotEndTheHoldThatTheWorkerRenewed() {
        TestingSimNode.Inbox subscriber = pushWithoutGroup();
        Message job = subscriber.take();
        node.loop.advance(8 * SECOND);
        worker.answer("+WPI", job);
        answer(job, mark(job).progress(8 * SECOND));
        node.loop.advance(2 * SECOND);
        answer(job, mark(job).nak(Stage.BEGUN));
        assertThat(subscriber.messages).isEmpty();
        node.loop.advance(8 * SECOND);
        assertThat(subscriber.messages).hasSize(1);
    }
}
