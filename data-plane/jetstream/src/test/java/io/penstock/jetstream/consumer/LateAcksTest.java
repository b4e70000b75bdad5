package io.penstock.jetstream.consumer;

import static io.penstock.jetstream.TestingWorker.SECOND;
import static io.penstock.jetstream.TestingWorker.payloads;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.TestingWorker;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Answers for a message whose sequence another message has since got. */
class LateAcksTest {
    private final TestingSimNode node = new TestingSimNode().start();
    private final TestingWorker worker = new TestingWorker(node, "JOBS", "w");

    private Message declareAndTake(String stream, String ackPolicy, String job) {
        node.create("JOBS", "'subjects':['jobs']," + stream);
        node.createConsumer("JOBS", "w", "\"ack_policy\":\"" + ackPolicy + "\"");
        node.publish("jobs", job);
        return worker.next();
    }

    @ParameterizedTest
    @CsvSource({
        "workqueue,explicit,+ACK,false",
        "workqueue,explicit,+TERM,false",
        "workqueue,explicit,-NAK,false",
        "workqueue,explicit,-NAK 1h,false",
        "workqueue,explicit,+ACK,true",
        "interest,all,+ACK,false"
    })
    void anAnswerForADeletedStreamLeavesTheNewJobAlone(String retention, String acks, String body, boolean restart) {
        String settings = "'retention':'" + retention + "'";
        Message old = declareAndTake(settings, acks, "old");
        node.api("STREAM.DELETE.JOBS", "");
        declareAndTake(settings, acks, "new");
        if (restart) {
            node.crash();
        }

        worker.answer(body, old);

        assertThat(worker.fetch(1)).isEmpty();
        node.loop.advance(31 * SECOND);
        assertThat(worker.answerAll("+ACK")).containsExactly("new");
        assertThat(node.payloads("JOBS")).isEmpty();
    }

    @Test
    void anAckFromBeforeAStreamLostItsMessagesLeavesTheNewJobAlone() {
        Message old = declareAndTake("'retention':'workqueue','storage':'memory'", "explicit", "old");
        node.crash();
        node.publish("jobs", "new");
        assertThat(worker.next().reply()).startsWith("$JS.ACK.JOBS.w.1.1.");

        worker.answer("+ACK", old);

        node.loop.advance(31 * SECOND);
        assertThat(payloads(worker.fetch(1))).containsExactly("new");
    }

    @Test
    void anAckCountsAfterARestartAndWithAPlaceholderForItsTime() {
        Message first = declareAndTake("'retention':'workqueue'", "explicit", "first");
        node.publish("jobs", "second");
        worker.next();
        node.crash();

        worker.answer("+ACK", first);
        node.send("$JS.ACK.JOBS.w.1.2.1.0.0", null, "+ACK");

        node.loop.advance(SECOND);
        assertThat(node.payloads("JOBS")).isEmpty();
    }
}
