package io.penstock.jetstream.consumer.deadletter;

import static io.penstock.jetstream.TestingWorker.SECOND;
import static io.penstock.jetstream.TestingWorker.deadLetters;
import static io.penstock.jetstream.TestingWorker.payloads;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingWorker;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsumerDeletionTest {
    private final TestingSimNode node = new TestingSimNode().start();
    private final TestingWorker worker = new TestingWorker(node, "JOBS", "w");

    private void fail(String retention, String deadStream, int count) {
        node.create("DEAD", "'subjects':['dead']" + deadStream);
        node.create("JOBS", "'subjects':['jobs'],'retention':'" + retention + "'");
        worker.put(deadLetters("dead") + ",\"max_ack_pending\":-1");
        jobs(1, count).forEach(job -> node.send("jobs", null, job));
        node.loop.runAll();
        worker.answerAll("+TERM");
        node.loop.advance(SECOND);
    }

    private static List<String> jobs(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(i -> "m" + i).toList();
    }

    private void redrive(String more) {
        worker.api("REDRIVE", "{\"all\":true" + more + "}");
        node.loop.advance(SECOND);
    }

    private JsonNode delete() {
        TestingSimNode.Inbox inbox = node.inbox();
        node.send("$JS.API.CONSUMER.DELETE.JOBS.w", inbox.subject, "");
        node.loop.advance(4 * SECOND);
        return TestingSimNode.json(inbox.take());
    }

    @ParameterizedTest
    @ValueSource(strings = {"workqueue", "interest", "limits"})
    void returnsRedrivenJobsToTheDeadLetterStream(String retention) {
        fail(retention, "", 5);
        redrive("");
        worker.answer("+ACK", worker.fetch(2).getFirst());
        assertThat(worker.stored("DEAD")).isEmpty();

        assertThat(delete().path("success").asBoolean()).isTrue();

        node.crash();
        assertThat(payloads(worker.stored("DEAD"))).isEqualTo(jobs(2, 5));
        assertThat(worker.stored("DEAD").getFirst().header("Penstock-Dead-Detail"))
                .isEqualTo("the consumer was deleted");
        worker.put(deadLetters("dead"));
        worker.answerAll("+ACK");
        redrive("");
        assertThat(worker.answerAll("+ACK")).isEqualTo(jobs(2, 5));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",\"rate\":100"})
    void endsARunningRedriveWithEachJobStoredOnce(String rate) {
        fail("workqueue", "", 1_300);
        redrive(rate);

        assertThat(delete().path("success").asBoolean()).isTrue();

        assertThat(payloads(worker.stored("DEAD"))).hasSize(1_300).doesNotHaveDuplicates();
    }

    @Test
    void isRefusedWhileNoStreamTakesTheRedrivenJobs() {
        fail("workqueue", "", 2);
        redrive("");
        node.api("STREAM.DELETE.DEAD", "");

        assertThat(delete().at("/error/description").asText())
                .contains("has the only copy of 2 messages", "no stream takes");

        assertThat(worker.answerAll("+ACK")).isEqualTo(jobs(1, 2));
        assertThat(delete().path("success").asBoolean()).isTrue();
    }

    @Test
    void isRefusedWhileAnInterestStreamWouldDropRefusedDeadLetters() {
        fail("interest", ",'max_msgs':1,'discard':'new'", 3);

        assertThat(delete().at("/error/description").asText())
                .contains("has the only copy of 2 messages", "maximum messages exceeded");

        node.publish("jobs", "later");
        assertThat(worker.answerAll("+ACK")).containsExactly("later");
        node.update("DEAD", "'subjects':['dead']");
        assertThat(delete().path("success").asBoolean()).isTrue();
        assertThat(payloads(worker.stored("DEAD"))).isEqualTo(jobs(1, 3));
    }

    @Test
    void leavesRefusedDeadLettersInTheirWorkQueue() {
        fail("workqueue", ",'max_msgs':1,'discard':'new'", 3);

        assertThat(delete().path("success").asBoolean()).isTrue();

        worker.put("");
        assertThat(worker.answerAll("+ACK")).isEqualTo(jobs(2, 3));
    }
}
