package io.penstock.jetstream.consumer;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingWorker.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.TestingWorker;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A request sees the acks that came before it, although nobody waited for them. */
class ReadsAfterAcksTest {
    private final TestingSimNode node = new TestingSimNode().start();
    private final TestingWorker worker = new TestingWorker(node, "S", "c");

    private Message takeJob(String retention) {
        node.create("S", "'subjects':['s'],'allow_direct':true,'retention':'" + retention + "'");
        worker.put("");
        node.publish("s", "job");
        return worker.next();
    }

    private void ackJob(String retention) {
        node.answer(takeJob(retention), null, "+ACK");
    }

    @ParameterizedTest
    @CsvSource({
        "workqueue,STREAM.INFO.S,/state/messages",
        "interest,STREAM.INFO.S,/state/messages",
        "workqueue,STREAM.LIST,/streams/0/state/messages",
        "workqueue,STREAM.PURGE.S,/purged",
        "interest,INFO,/storage",
        "limits,CONSUMER.INFO.S.c,/num_ack_pending"
    })
    void anAcknowledgedMessageIsNotCounted(String retention, String request, String figure) {
        ackJob(retention);
        assertThat(node.api(request, "").at(figure)).hasToString("0");
    }

    @Test
    void anAcknowledgedJobCannotBeRead() {
        ackJob("workqueue");
        assertThat(error(node.api("STREAM.MSG.GET.S", "{\"seq\":1}"))).isEqualTo(10037);
    }

    @Test
    void aDirectGetDoesNotOvertakeAnAck() {
        Message job = takeJob("workqueue");
        // This get schedules the turn that takes both gets, before the ack's turn.
        node.send("$JS.API.DIRECT.GET.S", node.inbox().subject, "{\"seq\":9}");
        node.send(job.reply(), null, "+ACK");
        assertThat(node.request("$JS.API.DIRECT.GET.S", "{\"seq\":1}").status()).startsWith("404");
    }

    @Test
    void anAcknowledgedJobDoesNotOutliveItsConsumer() {
        ackJob("workqueue");
        worker.api("DELETE", "");
        node.loop.advance(SECOND);
        assertThat(node.payloads("S")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"STREAM.INFO.S", "CONSUMER.INFO.S.c", "STREAM.LIST", "INFO"})
    void aReadIsAnsweredOnceWhileTheLogCommitsNothing(String request) {
        Message job = takeJob("workqueue");
        node.log.hold();
        worker.answer("+ACK", job);
        Inbox answers = node.inbox();
        node.send("$JS.API." + request, answers.subject, "");
        node.loop.advance(2 * SECOND);
        assertThat(answers.messages).hasSize(1);
        node.log.release();
        node.loop.advance(SECOND);
        assertThat(answers.messages).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"STREAM.INFO.%s,/state/messages", "STREAM.LIST,/streams/%d/state/messages", "INFO,/storage"})
    void theSameHoldsWhicheverNodeLeads(String request, String figure) {
        TestingMembers cluster = new TestingMembers(1, 3, 3, "az:");
        cluster.awaitGroups(3);
        for (int i = 0; i < 3; i++) {
            String name = "S" + i;
            cluster.create(name, 3, "\"retention\":\"workqueue\"");
            cluster.createConsumer(name, "c", "\"ack_policy\":\"explicit\"");
            cluster.publish(name + ".a", "job", "1");
            Message job = cluster.request(cluster.router, SECOND, "$JS.API.CONSUMER.MSG.NEXT." + name + ".c", "1");
            cluster.nodes.run(SECOND);
            cluster.client.publish(job.reply(), null, new byte[0], "+ACK".getBytes(UTF_8));
            assertThat(cluster.api(request.replace("%s", name), "").at(figure.replace("%d", "" + i)))
                    .hasToString("0");
        }
    }
}
