package io.penstock.jetstream.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.TestingWorker;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A pull waits for earlier publishes only if they could be among its messages, or follow its last one. */
class PullsBesideWritesTest {
    private final TestingSimNode node = new TestingSimNode().start();
    private final TestingSimNode.Inbox box = node.inbox();

    /** Leaves the messages 2 to 4 undelivered, and 5 on its way into the log. */
    private void holdAPublish(String retention) {
        node.createStream("S", "\"subjects\":[\"s\"],\"retention\":\"" + retention + "\"");
        TestingWorker worker = new TestingWorker(node, "S", "c");
        worker.put("");
        List.of("1", "2", "3", "4").forEach(payload -> node.publish("s", payload));
        worker.next();
        node.logOf("S").hold();
        node.send("s", null, "5");
        node.loop.runAll();
    }

    private void pull(String body, String... headers) {
        node.send("$JS.API.CONSUMER.MSG.NEXT.S.c", box.subject, body, headers);
        node.loop.runAll();
    }

    private void commit() {
        node.logOf("S").release();
        node.loop.runAll();
    }

    @ParameterizedTest
    @ValueSource(strings = {"limits", "workqueue"})
    void aPullWithinTheBacklogIsServedAtOnce(String retention) {
        holdAPublish(retention);
        pull("2");
        assertThat(box.messages).extracting(Message::payload).containsExactly("2", "3");
    }

    @Test
    void aPullOfTheWholeBacklogShowsThePublishAsPending() {
        holdAPublish("limits");
        pull("3");
        commit();
        assertThat(box.messages).extracting(Message::payload).containsExactly("2", "3", "4");
        assertThat(box.messages.getLast().reply()).endsWith(".1");
    }

    @Test
    void aPullDoesNotOvertakeAResentOneThatWouldCancelIt() {
        holdAPublish("limits");
        pull("1", "Penstock-Resent", "REPLACES");
        pull("1");
        assertThat(box.messages).isEmpty();
        commit();
        assertThat(box.messages).extracting(Message::payload).containsExactly("2", "3");
    }
}
