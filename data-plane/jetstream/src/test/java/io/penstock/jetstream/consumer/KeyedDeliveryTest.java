package io.penstock.jetstream.consumer;

import static io.penstock.jetstream.TestingWorker.SECOND;
import static io.penstock.jetstream.TestingWorker.payloads;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.TestingWorker;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyedDeliveryTest {
    private static final String KEYED = "\"metadata\":{\"penstock.key_token\":\" 2 \"}";

    private final TestingSimNode node = new TestingSimNode().start();
    private final TestingWorker worker = new TestingWorker(node, "S", "c");

    @BeforeEach
    void createStream() {
        node.createStream("S", "\"subjects\":[\"s.>\"]");
    }

    /** The first letter of each payload is its key. */
    private void publish(String... payloads) {
        Arrays.stream(payloads).forEach(payload -> node.send("s." + payload.charAt(0) + ".x", null, payload));
        node.loop.runAll();
    }

    private List<Long> counts() {
        JsonNode info = worker.info();
        return Stream.of("/num_pending", "/num_ack_pending", "/delivered/stream_seq", "/ack_floor/stream_seq")
                .map(path -> info.at(path).asLong())
                .toList();
    }

    @Test
    void hasOneMessageOfAKeyInFlightAndKeepsTheCountsTrue() {
        worker.put(KEYED);
        publish("a1", "a2", "b1", "a3", "b2");
        List<Message> first = worker.fetch(9);
        assertThat(payloads(first)).containsExactly("a1", "b1");
        assertThat(counts()).containsExactly(3L, 2L, 3L, 0L);
        assertThat(worker.status().at("/pending/1/state").asText()).isEqualTo("awaiting_key");

        worker.answer("+ACK", first.get(1));
        assertThat(worker.answerAll("+ACK")).containsExactly("b2");
        assertThat(counts()).containsExactly(2L, 1L, 5L, 0L);
        worker.answer("+ACK", first.get(0));
        assertThat(counts()).containsExactly(2L, 0L, 5L, 1L);
        Message second = worker.next();
        assertThat(second.reply()).startsWith("$JS.ACK.S.c.1.2.4.").endsWith(".1");
        assertThat(worker.status().at("/pending/0/consumer_seq").asInt()).isEqualTo(4);
        worker.answer("+ACK", second);
        assertThat(worker.answerAll("+ACK")).containsExactly("a3");
        assertThat(counts()).containsExactly(0L, 0L, 5L, 5L);
    }

    @Test
    void keepsTheOrderOverNaksTimeoutsAndACrash() {
        worker.put(KEYED + ",\"ack_wait\":1000000000");
        publish("a1", "a2");
        Message first = worker.next();
        worker.answer("-NAK 500ms", first);
        assertThat(worker.fetch(9)).isEmpty();
        node.loop.advance(SECOND);
        assertThat(payloads(worker.fetch(9))).containsExactly("a1");
        worker.answer("-NAK", first);
        assertThat(worker.fetch(9)).as("after the nak of an earlier delivery").isEmpty();
        node.checkpoint();
        node.crash();
        assertThat(worker.fetch(9)).isEmpty();
        node.loop.advance(SECOND);
        assertThat(worker.answerAll("+ACK")).containsExactly("a1");
        assertThat(worker.answerAll("+ACK")).containsExactly("a2");
    }

    @Test
    void sendsAMessageOnlyWhenTheLogHasItsDeliveryAndAStatusBehindIt() {
        worker.put(KEYED);
        publish("a1", "a2");
        List<String> seen = new ArrayList<>();
        node.client.subscribe(
                "in",
                m -> seen.add(Message.of(m).payload() + Message.of(m).status() + " "
                        + node.stream("S").machine().consumer("c").ackPending()));
        node.send("$JS.API.CONSUMER.MSG.NEXT.S.c", "in", "{\"batch\":9,\"no_wait\":true}");
        node.loop.runAll();
        assertThat(seen).containsExactly("a1 1", "404 No Messages 1");
    }

    /** What the workers know of one key. */
    private static final class Key {
        private final TreeSet<Integer> unfinished = new TreeSet<>();
        private int running;

        /** Deliveries to other keys since this one could have had one. */
        private int overtaken;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void keepsLimitAndOrderAndStarvesNoKeyWhateverWorkersDo(int seed) {
        Random random = new Random(seed);
        int limit = seed % 3;
        worker.put(KEYED.replace("}", limit == 0 ? "}" : ",\"penstock.key_limit\":\"" + limit + "\"}")
                + ",\"ack_wait\":" + 3_600 * SECOND);
        List<Key> keys = Stream.generate(Key::new).limit(6).toList();
        List<Message> running = new ArrayList<>();
        int published = 0;
        for (int step = 0; step < 600; step++) {
            int choice = random.nextInt(100);
            if (choice < 10) {
                int key = random.nextInt(keys.size());
                for (int left = key < 2 ? 100 : 1; left > 0; left--) {
                    keys.get(key).unfinished.add(++published);
                    publish(key + "" + published);
                }
            } else if (choice < 11) {
                node.crash();
                keys.forEach(key -> key.overtaken = 0);
            } else if (running.size() <= seed / 3 * 2) {
                List<Message> jobs = worker.fetch(1);
                keys.forEach(
                        key -> key.overtaken += !key.unfinished.isEmpty() && key.running < Math.max(1, limit) ? 1 : 0);
                jobs.forEach(job -> begin(keys.get(job.payload().charAt(0) - '0'), job, limit));
                running.addAll(jobs);
                // A key waits for one round to be found and one in its lane, and each gets every second delivery.
                assertThat(keys).allSatisfy(key -> assertThat(key.overtaken).isLessThanOrEqualTo(4 * keys.size()));
            } else {
                Message job = running.remove(random.nextInt(running.size()));
                Key key = keys.get(job.payload().charAt(0) - '0');
                key.running--;
                worker.answer(random.nextInt(4) > 0 && key.unfinished.remove(number(job)) ? "+ACK" : "-NAK", job);
            }
        }
    }

    private static void begin(Key key, Message job, int limit) {
        key.overtaken = 0;
        assertThat(++key.running).isLessThanOrEqualTo(Math.max(1, limit));
        assertThat(limit == 0 ? List.of(key.unfinished.first()) : key.unfinished)
                .contains(number(job));
    }

    private static int number(Message job) {
        return Integer.parseInt(job.payload().substring(1));
    }

    @Test
    void freesAKeyWhoseMessageIsRemovedOrGivenUp() {
        worker.put(KEYED + ",\"max_deliver\":1");
        publish("a1", "a2", "a3", "a4");
        worker.fetch(9);
        node.api("STREAM.MSG.DELETE.S", "{\"seq\":2}");
        node.api("STREAM.PURGE.S", "{\"seq\":2}");
        assertThat(worker.answerAll("-NAK")).containsExactly("a3");
        assertThat(worker.answerAll("+ACK")).containsExactly("a4");
    }

    @Test
    void letsARedrivenMessageWaitForItsKey() {
        node.createStream("DEAD", "\"subjects\":[\"dead\"]");
        worker.put("\"metadata\":{\"penstock.key_token\":\"2\",\"penstock.dead_letter_subject\":\"dead\"}");
        publish("a1", "a2");
        assertThat(worker.answerAll("+TERM")).containsExactly("a1");
        Message second = worker.next();
        worker.api("REDRIVE", "{\"all\":true}");
        assertThat(worker.fetch(9)).isEmpty();
        worker.answer("+ACK", second);
        Message redriven = worker.next();
        publish("a3");
        assertThat(worker.fetch(9)).isEmpty();
        worker.answer("+ACK", redriven);
        assertThat(worker.answerAll("+ACK")).containsExactly("a3");
    }

    @Test
    void followsAnUpdateThatSwitchesKeysOnAndOff() {
        worker.put("");
        publish("a1", "a2", "a3", "a4");
        List<Message> both = worker.fetch(2);
        worker.put(KEYED);
        worker.answer("+ACK", both.getFirst());
        assertThat(worker.fetch(9)).isEmpty();
        worker.put("");
        assertThat(payloads(worker.fetch(9))).containsExactly("a3", "a4");
    }

    @Test
    void sharesKeysAmongTheMembersOfAPushGroup() {
        worker.put(KEYED + ",\"deliver_subject\":\"to\",\"deliver_group\":\"g\"");
        Inbox members = node.queue("to", "g");
        publish("a1", "a2", "b1");
        assertThat(payloads(members.messages)).containsExactly("a1", "b1");
        worker.answer("+ACK", members.messages.getFirst());
        assertThat(payloads(members.messages)).endsWith("a2");
    }

    @Test
    void leavesAHeldJobThatItsFilterNoLongerMatchesToAnotherConsumer() {
        node.api("STREAM.DELETE.S", "");
        node.createStream("S", "\"subjects\":[\"s.>\"],\"retention\":\"workqueue\"");
        worker.put(KEYED + ",\"filter_subjects\":[\"s.a.x\",\"s.b.x\"]");
        publish("a1", "a2", "b1", "b2");
        List<Message> first = worker.fetch(9);

        worker.put(KEYED + ",\"filter_subjects\":[\"s.b.x\"]");
        worker.answer("+ACK", first.toArray(Message[]::new));
        TestingWorker other = new TestingWorker(node, "S", "d");
        other.put("\"filter_subject\":\"s.a.x\"");

        assertThat(worker.answerAll("+ACK")).containsExactly("b2");
        assertThat(other.answerAll("+ACK")).containsExactly("a2");
        assertThat(counts()).containsExactly(0L, 0L, 4L, 4L);
    }

    @Test
    void redeliversInOrderWhatWentOutBeforeKeysWereSwitchedOn() {
        worker.put("");
        publish("a1", "a2", "a3", "b1", "a4");
        List<Message> early = worker.fetch(4);
        worker.put(KEYED);

        worker.answer("-NAK", early.get(2), early.get(0), early.get(3));
        assertThat(worker.answerAll("+ACK")).as("while a worker has a2").containsExactly("b1");
        assertThat(worker.status().at("/pending/0/state").asText()).isEqualTo("awaiting_key");
        worker.answer("-NAK", early.get(1));

        assertThat(worker.answerAll("-NAK")).containsExactly("a1");
        assertThat(worker.answerAll("+ACK")).containsExactly("a1");
        node.crash();
        for (String next : List.of("a2", "a3", "a4")) {
            assertThat(worker.answerAll("+ACK")).containsExactly(next);
        }
    }

    @Test
    void freesRedeliveriesThatWaitedForTheirKeyWhenTheTokenChanges() {
        worker.put("");
        publish("a1", "a2", "b1", "b2");
        worker.answerAll("-NAK");
        worker.put(KEYED.replace(" 2 ", "3"));
        assertThat(worker.answerAll("+ACK")).containsExactly("a1");

        worker.put(KEYED);
        assertThat(payloads(worker.fetch(9))).containsExactlyInAnyOrder("a2", "b1");
        worker.put("");
        assertThat(payloads(worker.fetch(9))).containsExactly("b2");
    }
}
