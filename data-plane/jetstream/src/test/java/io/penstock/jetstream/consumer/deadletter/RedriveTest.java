package io.penstock.jetstream.consumer.deadletter;

import static io.penstock.jetstream.TestingWorker.SECOND;
import static io.penstock.jetstream.TestingWorker.deadLetters;
import static io.penstock.jetstream.TestingWorker.payloads;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.PublishRights;
import io.penstock.jetstream.TestingMessage;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.TestingWorker;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RedriveTest {
    private final TestingSimNode node = new TestingSimNode().start();
    private final TestingWorker worker = new TestingWorker(node, "ORDERS", "c");

    /** Makes dead letters m1 and so on. */
    private void fail(String retention, int count) {
        node.createStream("DEAD", "\"subjects\":[\"dead.>\"]");
        node.createStream("ORDERS", "\"subjects\":[\"orders.>\"],\"retention\":\"" + retention + "\"");
        worker.put(deadLetters("dead.orders") + ",\"max_deliver\":2,\"max_ack_pending\":-1");
        IntStream.rangeClosed(1, count).forEach(i -> node.send("orders.new", null, "m" + i, "Trace", "t" + i));
        node.loop.runAll();
        worker.answerAll("+TERM");
        node.loop.advance(SECOND);
    }

    private JsonNode redrive(String body) {
        JsonNode answer = worker.api("REDRIVE", body);
        node.loop.advance(SECOND / 50);
        return answer;
    }

    private String state() {
        return worker.status().at("/redrive/state").asText();
    }

    @Test
    void givesAMessageThatLeftItsStreamBackAndSurvivesACrashAndAReset() {
        fail("workqueue", 3);
        assertThat(redrive("{\"sequences\":[2,9,2]}").toString())
                .contains("\"matched\":1,\"bytes\":2,\"skipped\":1,\"complete\":true");
        assertThat(payloads(worker.stored("DEAD"))).containsExactly("m1", "m3");
        node.checkpoint();
        node.crash();
        worker.api("RESET", "");
        assertThat(worker.info().get("num_pending").asInt()).isOne();
        assertThat(worker.info().at("/ack_floor/stream_seq").asInt()).isEqualTo(3);

        Message again = worker.next();
        assertThat(again.subject()).isEqualTo("orders.new");
        assertThat(again.reply()).startsWith("$JS.ACK.ORDERS.c.1.2.");
        assertThat(again.headers()).isEqualTo("NATS/1.0\r\nTrace: t2\r\nPenstock-Redriven: DEAD 2\r\n\r\n");
        assertThat(worker.status().at("/pending/0/redriven").asBoolean()).isTrue();
        worker.answer("+ACK", again);
        assertThat(worker.status().get("pending")).isEmpty();
        assertThat(state()).isEqualTo("done");
        assertThat(worker.stored("ORDERS")).isEmpty();
    }

    private boolean hold(int seconds) {
        TestingSimNode.Inbox answers = node.inbox(TestingMessage.MANAGEMENT_INBOX);
        node.send(
                "$JS.API.STREAM.SNAPSHOT.DEAD",
                answers.subject,
                "{\"hold\":{\"id\":\"b\",\"seconds\":" + seconds + "}}");
        node.loop.runAll();
        answers.close();
        return TestingSimNode.json(answers.take()).get("held").asBoolean();
    }

    @Test
    void aBackupsHoldKeepsRedrivenDeadLettersUntilItLapsesAlsoIfTheRedriveIsCancelled() {
        fail("workqueue", 2);
        assertThat(hold(60)).isFalse();
        redrive("{\"all\":true}");
        redrive("{\"cancel\":true}");
        node.loop.advance(50 * SECOND);
        assertThat(hold(60)).isTrue();
        node.loop.advance(50 * SECOND);
        assertThat(worker.stored("DEAD")).hasSize(2);
        assertThat(worker.status().get("redrive").toString()).contains("backup or export has copied stream DEAD");

        node.loop.advance(12 * SECOND);

        assertThat(worker.stored("DEAD")).isEmpty();
        assertThat(state()).isEqualTo("cancelled");
        assertThat(hold(0)).isFalse();
    }

    @Test
    void onlyManagementSetsAHoldAndANewLeaderDeniesHavingHadIt() {
        fail("workqueue", 1);
        assertThat(node.api("STREAM.SNAPSHOT.DEAD", "{\"hold\":{\"id\":\"b\",\"seconds\":60}}")
                        .at("/error/code")
                        .asInt())
                .isEqualTo(403);
        assertThat(hold(60)).isFalse();
        node.crash();
        assertThat(hold(0)).isFalse();
    }

    @Test
    void aLeaderThatReturnsDeniesHavingHadAHold() {
        TestingSimCluster nodes = new TestingSimCluster(1);
        nodes.create("DEAD", "\"subjects\":[\"dead\"]");
        BooleanSupplier renew = () -> {
            TestingSimCluster.Inbox answers = nodes.new Inbox(TestingMessage.MANAGEMENT_INBOX);
            nodes.send("$JS.API.STREAM.SNAPSHOT.DEAD", answers.subject, "{\"hold\":{\"id\":\"b\",\"seconds\":600}}");
            Message answer = answers.await(10 * SECOND);
            answers.close();
            return TestingSimNode.json(answer).get("held").asBoolean();
        };
        assertThat(renew.getAsBoolean()).isFalse();
        assertThat(renew.getAsBoolean()).isTrue();

        String first = nodes.leader().name;
        nodes.moveLeader(nodes.follower());
        nodes.settle();
        nodes.moveLeader(first);
        nodes.settle();

        assertThat(renew.getAsBoolean()).isFalse();
    }

    @Test
    void leavesOtherConsumersAndTheirDeadLettersAlone() {
        fail("limits", 2);
        TestingWorker other = new TestingWorker(node, "ORDERS", "other");
        other.put(deadLetters("dead.orders"));
        other.answerAll("+TERM");
        assertThat(redrive("{\"all\":true,\"dry_run\":true}").get("matched").asInt())
                .isEqualTo(2);
        assertThat(worker.stored("DEAD")).hasSize(4);
        redrive("{\"all\":true}");
        assertThat(worker.answerAll("+ACK")).containsExactly("m1", "m2");
        assertThat(other.fetch(9)).isEmpty();
        assertThat(worker.stored("DEAD"))
                .extracting(m -> m.header("Penstock-Dead-Consumer"))
                .containsExactly("other", "other");
        assertThat(worker.stored("ORDERS")).hasSize(2);
    }

    @Test
    void makesADeadLetterAgainOfOneThatFailsAgainAndDoesNotTakeThatUp() {
        fail("workqueue", 1);
        redrive("{\"all\":true}");
        worker.answerAll("-NAK");
        worker.answerAll("-NAK");
        assertThat(worker.fetch(1)).isEmpty();
        Message letter = worker.stored("DEAD").getFirst();
        assertThat(letter.header("Penstock-Dead-Reason")).isEqualTo("max_deliver");
        assertThat(letter.header("Penstock-Dead-Sequence")).isEqualTo("1");
        assertThat(letter.headers()).doesNotContain("Hops", "Redriven");
    }

    @Test
    void advancesAsTheConsumerAcknowledges() {
        fail("workqueue", 1_300);
        redrive("{\"all\":true}");
        assertThat(worker.stored("DEAD")).hasSize(300);
        assertThat(worker.status().at("/redrive/error").asText()).contains("yet to acknowledge");
        assertThat(redrive("{\"all\":true}").at("/error/code").asInt()).isEqualTo(409);
        assertThat(worker.answerAll("+ACK")).hasSize(1_000);
        assertThat(worker.answerAll("+ACK")).hasSize(300).endsWith("m1300");
        assertThat(state()).isEqualTo("done");
    }

    @Test
    void keepsItsRateAndCanBeCancelled() {
        fail("workqueue", 100);
        redrive("{\"all\":true,\"rate\":10}");
        node.loop.advance(2 * SECOND);
        assertThat(worker.status().at("/redrive/done").asInt()).isEqualTo(21);
        redrive("{\"cancel\":true}");
        node.loop.advance(20 * SECOND);
        assertThat(state()).isEqualTo("cancelled");
        assertThat(worker.answerAll("+ACK")).hasSize(21);
        assertThat(worker.stored("DEAD")).hasSize(79);
    }

    @Test
    void keepsARateThatNeedsBatches() {
        fail("workqueue", 500);
        redrive("{\"all\":true,\"rate\":100}");
        node.loop.advance(2 * SECOND);
        assertThat(worker.status().at("/redrive/done").asInt()).isBetween(200, 210);
    }

    @Test
    void republishesWhatTheTargetTakesAndLeavesTheRest() {
        fail("workqueue", 5);
        node.createStream("RETRY", "\"subjects\":[\"retry\"],\"max_msgs\":2,\"discard\":\"new\"");
        redrive("{\"all\":true,\"subject\":\"retry\"}");
        assertThat(worker.status().at("/redrive/error").asText()).contains("maximum messages exceeded");
        node.api("STREAM.MSG.DELETE.DEAD", "{\"seq\":3}");
        node.api("STREAM.MSG.DELETE.RETRY", "{\"seq\":1}");
        node.crash();
        node.loop.advance(3 * SECOND);
        redrive("{\"cancel\":true}");
        assertThat(worker.status().get("redrive").toString())
                .contains("\"state\":\"cancelled\"", "\"done\":3,\"skipped\":1");
        assertThat(payloads(worker.stored("RETRY"))).containsExactly("m2", "m4");
        assertThat(payloads(worker.stored("DEAD"))).containsExactly("m5");
        assertThat(worker.fetch(1)).isEmpty();
    }

    @Test
    void failsRatherThanTakeMessagesOfANewStreamOfTheSameName() {
        fail("workqueue", 5);
        redrive("{\"all\":true,\"rate\":1}");
        node.api("STREAM.DELETE.DEAD", "");
        node.createStream("DEAD", "\"subjects\":[\"dead.>\"]");
        node.loop.advance(3 * SECOND);
        assertThat(state()).isEqualTo("failed");
    }

    @Test
    void needsThePermissionsToReadDeleteAndPublish() {
        fail("workqueue", 1);
        for (String denied : List.of("$JS.API.STREAM.MSG.GET.DEAD", "$JS.API.STREAM.MSG.DELETE.DEAD", "orders.again")) {
            node.client.rights = new PublishRights(false, List.of(), List.of(denied));
            assertThat(redrive("{\"all\":true,\"subject\":\"orders.again\"}")
                            .at("/error/description")
                            .asText())
                    .endsWith("publish to " + denied);
        }
        assertThat(worker.stored("DEAD")).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {}                               | exactly one of
        {"all":true,"sequences":[1]}     | exactly one of
        {"sequences":[]}                 | 1 to 1000 sequences
        {"sequences":[0]}                | 1 to 1000 sequences
        {"all":true,"dryrun":true}       | dryrun
        {"all":true,"rate":1000001}      | messages a second
        {"all":true,"subject":"a.*"}     | without wildcards
        {"all":true,"subject":"nowhere"} | no stream takes
        {"sequences":[null]}             | 1 to 1000 sequences
        {"all":true,"rate":-1}           | messages a second
        {"cancel":true,"dry_run":true}   | no other fields
        {"cancel":true,"rate":1}         | no other fields
        {"cancel":true,"subject":"a"}    | no other fields
        {"cancel":true}                  | no redrive to cancel
        """)
    void refusesABadRequestWithItsCause(String body, String cause) {
        fail("workqueue", 1);
        assertThat(redrive(body).at("/error/description").asText()).contains(cause);
        assertThat(worker.stored("DEAD")).hasSize(1);
    }

    @Test
    void takesAThousandSequencesAndAMillionMessagesASecond() {
        fail("workqueue", 1);
        String most = "{\"dry_run\":true,\"rate\":1000000,\"sequences\":[1" + ",1".repeat(999);
        assertThat(redrive(most + "]}").path("matched").asInt()).isOne();
        assertThat(redrive(most + ",1]}").at("/error/description").asText()).contains("1 to 1000 sequences");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        'subjects':['dead.>'],'deny_delete':true | does not allow deleting
        'subjects':['dead.>'],'sealed':true      | does not allow deleting
        'subjects':['other']                     | no stream takes
        """)
    void refusesWhenTheDeadLettersCannotLeaveTheirStream(String settings, String cause) {
        fail("workqueue", 1);
        node.update("DEAD", settings);
        assertThat(redrive("{\"all\":true}").at("/error/description").asText()).contains(cause);
        assertThat(worker.stored("DEAD")).hasSize(1);
    }

    @Test
    void keepsARedrivenMessageThatFailsWhileTheConsumerHasNoDeadLetterSubject() {
        fail("workqueue", 1);
        redrive("{\"all\":true}");
        worker.put("\"max_deliver\":1");

        assertThat(worker.answerAll("-NAK")).containsExactly("m1");
        assertThat(worker.fetch(1)).isEmpty();
        node.crash();
        node.loop.advance(SECOND);
        assertThat(worker.status().get("stall_reason").asText()).isEqualTo("dead_letter_refused");

        worker.put(deadLetters("dead.orders"));
        node.loop.advance(2 * SECOND);
        assertThat(payloads(worker.stored("DEAD"))).containsExactly("m1");
    }

    @Test
    void keepsThePayloadOfARedrivenMessageWhoseHeadersNoLongerFit() {
        fail("workqueue", 0);
        node.send("orders.new", null, "m", "Large", "x".repeat(65_000));
        worker.answerAll("+TERM");
        redrive("{\"all\":true}");

        assertThat(worker.answerAll("+TERM " + "y".repeat(1_000))).containsExactly("m");

        assertThat(payloads(worker.stored("DEAD"))).containsExactly("m");
    }

    @Test
    void ackPolicyAllCoversWhatWasDeliveredEarlierWhetherRedrivenOrNot() {
        fail("limits", 0);
        worker.api("DELETE", "");
        node.createConsumer("ORDERS", "c", "\"ack_policy\":\"all\"," + deadLetters("dead.orders"));
        IntStream.rangeClosed(1, 6).forEach(i -> node.send("orders.new", null, "m" + i));
        worker.answer("+TERM", worker.fetch(3).toArray(Message[]::new));
        assertThat(worker.next().payload()).isEqualTo("m4");
        redrive("{\"all\":true}");
        List<Message> batch = worker.fetch(9);
        assertThat(payloads(batch)).containsExactly("m1", "m2", "m3", "m5", "m6");

        worker.answer("+ACK", batch.get(1));
        assertThat(worker.status().get("pending").findValuesAsText("stream_seq"))
                .containsExactly("5", "6", "3");
        worker.answer("+ACK", batch.get(3));
        node.crash();
        assertThat(worker.status().get("pending").findValuesAsText("stream_seq"))
                .containsExactly("6");
    }

    @Test
    void findsTheDeadLettersOfAnEarlierSubject() {
        fail("workqueue", 2);
        worker.put(deadLetters("dead.other"));

        assertThat(redrive("{\"all\":true}").get("matched").asInt()).isEqualTo(2);
        assertThat(worker.answerAll("+ACK")).containsExactly("m1", "m2");
    }

    @Test
    void keepsTheTimeOfFirstStorageOverRedrives() {
        fail("workqueue", 1);
        String first = worker.stored("DEAD").getFirst().header("Penstock-Dead-Time");

        for (int round = 0; round < 2; round++) {
            redrive("{\"all\":true}");
            node.checkpoint();
            node.crash();
            assertThat(worker.answerAll("+TERM")).containsExactly("m1");
            node.loop.advance(SECOND);
            assertThat(worker.stored("DEAD").getFirst().header("Penstock-Dead-Time"))
                    .isEqualTo(first);
        }
        redrive("{\"all\":true,\"subject\":\"orders.again\"}");
        assertThat(worker.stored("ORDERS").getFirst().headers()).doesNotContain("Penstock-Dead");
    }
}
