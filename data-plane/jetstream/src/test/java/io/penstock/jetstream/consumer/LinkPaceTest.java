package io.penstock.jetstream.consumer;

import static io.penstock.jetstream.TestingWorker.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.LinkAnswer;
import io.penstock.broker.internal.WorkerLink;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import io.penstock.jetstream.TestingSimNode.Message;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The leader's end of a worker's link; the test stands for the worker's node. */
class LinkPaceTest {
    /** Four messages fill it. */
    private static final int WINDOW = 40_000;

    private final TestingSimNode node = new TestingSimNode().start();

    @BeforeEach
    void fill() {
        node.create("S", "'subjects':['s']");
        node.createConsumer("S", "a", "\"ack_policy\":\"explicit\"");
        node.createConsumer("S", "b", "\"ack_policy\":\"none\"");
        for (int i = 0; i < 20; i++) {
            node.publish("s", "x".repeat(10_000));
        }
    }

    private Inbox pull(String consumer, long link, String body) {
        Inbox inbox = node.inbox();
        String named = new WorkerLink(link, WINDOW).text();
        node.send("$JS.API.CONSUMER.MSG.NEXT.S." + consumer, inbox.subject, body, WorkerLink.HEADER, named);
        node.loop.advance(SECOND / 50);
        return inbox;
    }

    private static List<Message> deliveries(Inbox inbox) {
        return inbox.messages.stream().filter(m -> m.status().isEmpty()).toList();
    }

    private void answerLastProbe(Inbox inbox) {
        assertThat(inbox.messages.getLast().headers()).isEqualTo(WorkerLink.PROBE);
        answer(inbox.messages.getLast(), new LinkAnswer.Room(new WorkerLink(1, WINDOW)));
    }

    private void answer(Message probe, LinkAnswer answer) {
        node.send(probe.reply(), null, "", WorkerLink.HEADER, answer.text());
        node.loop.runAll();
    }

    @Test
    void aFullLinkWaitsWhileOtherWorkersGoOn() {
        Inbox slow = pull("a", 1, "{\"batch\":10,\"no_wait\":true}");
        assertThat(deliveries(slow)).hasSize(4);

        assertThat(deliveries(pull("a", 2, "3"))).hasSize(3);

        answerLastProbe(slow);
        assertThat(deliveries(slow)).hasSize(8);
    }

    @Test
    void theRequestsAndConsumersOfAConnectionShareItsWindow() {
        Inbox first = pull("a", 1, "4");
        Inbox second = pull("b", 1, "2");
        assertThat(deliveries(second)).isEmpty();

        answerLastProbe(first);

        assertThat(deliveries(second)).hasSize(2);
    }

    @Test
    void aNewRequestRepeatsTheProbesThatFoundNoSubscription() {
        pull("a", 1, "4").close();

        Inbox next = pull("a", 1, "1");
        answerLastProbe(next);

        assertThat(deliveries(next)).hasSize(1);
    }

    @Test
    void repeatsAProbeThatGetsNoAnswer() {
        Inbox slow = pull("a", 1, "10");
        slow.messages.clear();

        node.loop.advance(5 * SECOND);

        assertThat(deliveries(slow)).isEmpty();
        answerLastProbe(slow);
        assertThat(deliveries(slow)).hasSize(4);
    }

    @Test
    void waitsForALinkOnlyAsLongAsItsNodeIsHeard() {
        Inbox slow = pull("a", 1, "8");
        for (int second = 0; second < 60; second++) {
            answer(slow.messages.getLast(), new LinkAnswer.Waiting());
            node.loop.advance(SECOND);
        }
        assertThat(deliveries(slow)).hasSize(4);

        node.loop.advance(22 * SECOND);

        assertThat(deliveries(slow)).hasSize(8);
    }
}
