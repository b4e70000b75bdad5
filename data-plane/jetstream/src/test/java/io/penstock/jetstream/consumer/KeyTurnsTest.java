package io.penstock.jetstream.consumer;

import static io.penstock.jetstream.TestingWorker.SECOND;
import static io.penstock.jetstream.TestingWorker.payloads;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.TestingWorker;
import io.penstock.jetstream.account.MemoryLedger;
import io.penstock.jetstream.consumer.delivery.Room;
import io.penstock.jetstream.state.consumer.PendingSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyTurnsTest {
    private final TestingSimNode node = new TestingSimNode().start();
    private final TestingWorker worker = new TestingWorker(node, "S", "c");

    @BeforeEach
    void createStream() {
        node.createStream("S", "\"subjects\":[\"s.>\"]");
    }

    /** @param limit 0 for strict order */
    private JsonNode declare(int limit, String more) {
        return worker.put(Stored.json(more + "'metadata':{'penstock.key_token':'2'"
                + (limit == 0 ? "" : ",'penstock.key_limit':'" + limit + "'") + "}"));
    }

    /** The first letter of each payload is its key. */
    private void publish(String... payloads) {
        Arrays.stream(payloads).forEach(payload -> node.send("s." + payload.charAt(0), null, payload));
        node.loop.runAll();
    }

    private void publishMany(String key, int count) {
        for (int i = 1; i <= count; i++) {
            node.send("s." + key, null, key + i);
            if (i % 1_000 == 0 || i == count) {
                node.loop.runAll();
            }
        }
    }

    /** A lone worker takes one message after another. */
    private List<String> workAlone(int count) {
        List<String> done = new ArrayList<>();
        while (done.size() < count) {
            Message job = worker.next();
            done.add(job.payload());
            worker.answer("+ACK", job);
        }
        return done;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void aLoneWorkerServesKeysInTurn(int limit) {
        declare(limit, "");
        publishMany("a", 500);
        publishMany("b", 500);
        publish("c1");

        assertThat(workAlone(9)).containsExactly("a1", "a2", "b1", "a3", "c1", "b2", "a4", "b3", "a5");
        publish("d1");
        assertThat(workAlone(1)).containsExactly("d1");
    }

    @Test
    void importsThatAlternateDoNotHideALaterKey() {
        declare(0, "");
        for (int i = 0; i < 200; i++) {
            publish("a", "b");
        }
        publish("c");
        assertThat(workAlone(6)).contains("c");
    }

    @Test
    void aMessageThatAlwaysFailsWaitsForItsKeysTurn() {
        declare(0, "");
        publish("a1", "a2", "b1", "b2", "b3");
        List<String> seen = new ArrayList<>();
        for (int i = 0; i < 7; i++) {
            Message job = worker.next();
            seen.add(job.payload());
            worker.answer(job.payload().equals("a1") ? "-NAK" : "+ACK", job);
        }
        assertThat(seen).containsSubsequence("b1", "b2", "b3").doesNotContain("a2");
    }

    @Test
    void aDelayedRetryFreesItsSlotAndThenWaitsForOne() {
        declare(2, "");
        publish("a1", "a2", "a3", "a4", "b1");
        List<Message> first = worker.fetch(9);
        assertThat(payloads(first)).containsExactly("a1", "a2", "b1");

        worker.answer("-NAK 1s", first.getFirst());
        assertThat(payloads(worker.fetch(9))).containsExactly("a3");
        node.loop.advance(2 * SECOND);
        assertThat(worker.fetch(9)).isEmpty();
        assertThat(worker.status().at("/pending/0/state").asText()).isEqualTo("awaiting_key");

        worker.answer("+ACK", first.get(1));
        assertThat(worker.answerAll("+ACK")).containsExactly("a1");
        assertThat(worker.answerAll("+ACK")).containsExactly("a4");
    }

    private void publishKeys(int count) {
        for (int i = 1; i <= count; i++) {
            node.send("s.k" + i, null, "k" + i);
            if (i % 1_000 == 0 || i == count) {
                node.loop.runAll();
            }
        }
    }

    /** Naks for an hour until nothing comes any more; returns how many messages came. */
    private int failAll() {
        int failed = 0;
        for (int more = 1; more > 0; failed += more) {
            more = worker.answerAll("-NAK 1h").size();
        }
        return failed;
    }

    @Test
    void keysWhoseJobsAllFailStopAtAHundredAndHoldUpNoOther() {
        declare(10, "");
        "abcdefghijkl".chars().forEach(key -> publishMany(Character.toString(key), 150));
        assertThat(failAll()).isEqualTo(1_200);

        publish("z1");
        assertThat(worker.answerAll("+ACK")).containsExactly("z1");
        assertThat(worker.status().path("stall_reason").asText()).isNotEqualTo("ack_window_full");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void manyKeysWithOneFailingJobHoldUpNoOtherAlsoUnderANewLeader(int limit) {
        declare(limit, "");
        publishKeys(1_500);
        assertThat(failAll()).isEqualTo(1_500);

        publish("y1");
        assertThat(worker.answerAll("+ACK")).containsExactly("y1");
        node.crash();
        publish("z1");
        assertThat(worker.answerAll("+ACK")).containsExactly("z1");
    }

    @Test
    void dueRetriesKeepToTheWindowAndTakeTurnsWithANewKey() {
        declare(0, "'max_ack_pending':5,");
        publishKeys(30);
        for (int i = 0; i < 6; i++) {
            assertThat(worker.answerAll("-NAK 1s")).hasSize(5);
        }
        publish("z1");
        node.loop.advance(2 * SECOND);

        assertThat(payloads(worker.fetch(99))).hasSize(5).contains("z1");
        assertThat(worker.status().path("stall_reason").asText()).isEqualTo("ack_window_full");
    }

    @Test
    void retriesFillTheWindowAtTheirBound() {
        declare(1_000, "'max_ack_pending':20000,");
        for (int key = 0; key < PendingSet.MOST_RETRYING / 1_000; key++) {
            publishMany("k" + key, 1_000);
            worker.answerAll("-NAK 1h");
        }
        publish("z1");
        assertThat(worker.fetch(1)).isEmpty();
        assertThat(worker.status().path("stall_detail").asText()).contains("100000 of them wait for a retry");

        node.api("STREAM.MSG.DELETE.S", "{\"seq\":1}");
        assertThat(worker.answerAll("+ACK")).containsExactly("z1");
    }

    @Test
    void retriesFillTheWindowWellShortOfTheAccountsMemory() {
        declare(0, "'max_ack_pending':20,");
        publishKeys(30);
        failAll();
        publish("z1");
        MemoryLedger.Share memory = node.stream("S").account().shared().memory();
        long others = node.options.memoryBudget() / 10 * 6;
        memory.charge(others);

        Inbox inbox = node.inbox();
        node.send("$JS.API.CONSUMER.MSG.NEXT.S.c", inbox.subject, "1");
        node.loop.runAll();
        assertThat(inbox.messages).isEmpty();
        assertThat(worker.status().get("stall_detail").asText()).endsWith("its share of the server's memory");

        memory.charge(-others);
        node.loop.advance(2 * SECOND);
        assertThat(payloads(inbox.messages)).containsExactly("z1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void retriesAmongManyWaitingMessagesAreFoundInFewPasses(boolean keyed) {
        publishMany("a", 40_000);
        if (keyed) {
            declare(0, "");
        } else {
            worker.put("\"max_ack_pending\":-1");
            worker.answerAll("-NAK 1h");
        }
        publishKeys(50);
        List<Message> jobs = worker.fetch(99);
        for (int i = 0; i < jobs.size(); i++) {
            node.send(jobs.get(i).reply(), null, "-NAK " + (1_000 + 4 * i) + "ms");
        }
        List<Long> times = new ArrayList<>();
        node.client.subscribe("in", _ -> times.add(node.loop.steady()));
        node.send("$JS.API.CONSUMER.MSG.NEXT.S.c", "in", "99");
        node.loop.advance(SECOND + SECOND / 4);

        assertThat(times).hasSize(keyed ? 51 : 50);
        assertThat(times.stream().distinct().count()).isLessThan(20);
    }

    @Test
    void aRetryGoesWhileTheWindowIsFull() {
        declare(0, "'max_ack_pending':2,");
        publish("a1", "a2", "b1", "c1");
        worker.answer("+ACK", worker.next());
        List<Message> both = worker.fetch(9);
        assertThat(both).hasSize(2);

        worker.answer("-NAK", both.getLast());
        assertThat(payloads(worker.fetch(9))).containsExactly(both.getLast().payload());
    }

    @Test
    void aNewLeaderKeepsTheLimitAndDoesNotWaitForLongDelays() {
        declare(2, "'ack_wait':" + 30 * SECOND + ",");
        publishMany("a", 9);
        assertThat(worker.answerAll("-NAK 1h")).containsExactly("a1", "a2");
        Message running = worker.next();
        node.crash();

        assertThat(payloads(worker.fetch(9))).containsExactly("a4");
        worker.answer("+ACK", running);
        assertThat(payloads(worker.fetch(9))).containsExactly("a5");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewLeaderTellsShortDelaysFromRunningJobs(boolean fromCheckpoint) {
        declare(1, "'max_ack_pending':2,");
        publish("a1", "b1");
        assertThat(worker.answerAll("-NAK 10s")).hasSize(2);
        if (fromCheckpoint) {
            node.checkpoint();
        }
        node.crash();
        publish("a2", "c1");
        assertThat(worker.answerAll("+ACK")).containsExactlyInAnyOrder("a2", "c1");
        assertThat(worker.status().at("/pending/0/consumer_seq").asLong()).isOne();

        node.loop.advance(11 * SECOND);
        assertThat(payloads(worker.fetch(9))).containsExactly("a1", "b1");
        node.crash();
        publish("a3", "c2");
        assertThat(worker.fetch(9)).isEmpty();
    }

    @Test
    void aNewLeaderShowsANakAndKeepsItsDelayWhenAckWaitChanges() {
        declare(1, "");
        publish("a1");
        worker.answerAll("-NAK 10s");
        node.crash();
        assertThat(worker.fetch(9)).isEmpty();
        assertThat(worker.status().at("/pending/0/state").asText()).isEqualTo("awaiting_redelivery");

        declare(1, "'ack_wait':" + 5 * SECOND + ",");
        assertThat(worker.fetch(9)).isEmpty();
        node.loop.advance(10 * SECOND);
        assertThat(payloads(worker.fetch(9))).containsExactly("a1");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void aRedriveDoesNotWaitForTheBacklogOfItsKey(int limit) {
        node.createStream("DEAD", "\"subjects\":[\"dead\"]");
        worker.put(Stored.json("'metadata':{'penstock.key_token':'2','penstock.dead_letter_subject':'dead'"
                + (limit == 0 ? "}" : ",'penstock.key_limit':'3'}")));
        publishMany("a", 100);
        worker.answer("+TERM", worker.next());
        worker.answer("+TERM", worker.next());
        worker.api("REDRIVE", "{\"all\":true}");
        node.loop.advance(SECOND);
        assertThat(workAlone(3)).containsExactly("a1", "a2", "a3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'penstock.key_token':'2'", "'penstock.rate':'20/s'"})
    void aWorkerWithALongJobGetsNoMoreWhileAnotherIsIdle(String metadata) {
        worker.put(Stored.json("'metadata':{" + metadata + "}"));
        Inbox busy = node.inbox();
        Inbox free = node.inbox();
        String pull = "$JS.API.CONSUMER.MSG.NEXT.S.c";
        node.send(pull, busy.subject, "{\"batch\":500,\"expires\":" + SECOND / 4 + "}");
        node.send(pull, free.subject, "500");
        publish("b1");
        publishMany("a", 20);
        int answered = 0;
        for (int step = 0; step < 100; step++) {
            node.loop.advance(SECOND / 50);
            if (step == 15) {
                // Clients renew a request that has expired, also during a job.
                node.send(pull, busy.subject, "500");
            }
            while (answered < free.messages.size()) {
                node.send(free.messages.get(answered++).reply(), null, "+ACK");
            }
        }
        assertThat(payloads(busy.messages)).containsExactly("b1", "");
        assertThat(answered).isEqualTo(20);
    }

    @Test
    void followsAChangeOfTheLimitAndKeepsItsToken() {
        declare(1, "");
        publishMany("a", 9);
        List<Message> running = new ArrayList<>(worker.fetch(9));
        declare(3, "");
        running.addAll(worker.fetch(9));
        assertThat(payloads(running)).containsExactly("a1", "a2", "a3");

        declare(2, "");
        worker.answer("+ACK", running.getFirst());
        assertThat(worker.fetch(9)).isEmpty();
        assertThat(worker.put(Stored.json("'metadata':{'penstock.key_limit':'2'}"))
                        .at("/error/description")
                        .asText())
                .contains("penstock.key_limit needs penstock.key_token");
    }

    @Test
    void namesTheFiveKeysWithMostWaitingMessages() {
        declare(2, "");
        Map.of("a", 3, "b", 40, "c", 5, "d", 18, "e", 6, "f", 7, "g", 1).forEach(this::publishMany);
        worker.fetch(99).stream()
                .filter(job -> job.payload().equals("b1"))
                .forEach(job -> worker.answer("-NAK 1h", job));

        assertThat(worker.status().get("keys").valueStream().map(JsonNode::toString))
                .containsExactly(
                        key("b", 38, 1, 1),
                        key("d", 16, 2, 0),
                        key("f", 5, 2, 0),
                        key("e", 4, 2, 0),
                        key("c", 3, 2, 0));
    }

    private static String key(String key, int waiting, int running, int retrying) {
        return Stored.json(
                "{'key':'%s','waiting':%d,'running':%d,'retrying':%d}".formatted(key, waiting, running, retrying));
    }

    @Test
    void passesOverAKeyUpToTheBoundWithoutHoldingUpAnother() {
        declare(0, "");
        publish("b1", "b2", "b3");
        publishMany("a", Room.MOST_WAITING + 1);
        publish("c1", "a", "d1");
        Message first = worker.next();
        node.send(first.reply(), null, "+ACK");
        List<Long> passedAt = new ArrayList<>();
        node.client.subscribe(
                "in", _ -> passedAt.add(node.stream("S").consumer("c").live().deliveredStream()));
        node.send("$JS.API.CONSUMER.MSG.NEXT.S.c", "in", "2");
        node.loop.runAll();
        assertThat(passedAt).hasSize(2).allMatch(sequence -> sequence < Room.MOST_WAITING / 10);

        Inbox inbox = node.inbox();
        node.send("$JS.API.CONSUMER.MSG.NEXT.S.c", inbox.subject, "9");
        node.loop.runAll();
        assertThat(inbox.messages).isEmpty();
        assertThat(worker.status().get("stall_detail").asText()).startsWith("250000 messages wait");

        node.api("STREAM.MSG.DELETE.S", "{\"seq\":9}");
        assertThat(payloads(inbox.messages)).containsExactly("c1");
    }

    @Test
    void stopsPassingOverWellShortOfTheAccountsMemory() {
        declare(0, "");
        publishMany("a", 100);
        publish("b1");
        MemoryLedger.Share memory = node.stream("S").account().shared().memory();
        long others = node.options.memoryBudget() / 10 * 6;
        memory.charge(others);

        Inbox inbox = node.inbox();
        node.send("$JS.API.CONSUMER.MSG.NEXT.S.c", inbox.subject, "9");
        node.loop.runAll();
        assertThat(payloads(inbox.messages)).containsExactly("a1");
        assertThat(worker.status().get("stall_detail").asText()).endsWith("its share of the server's memory");
        assertThat(node.publish("s.a", "more").has("error")).isFalse();

        memory.charge(-others);
        node.loop.advance(2 * SECOND);
        assertThat(payloads(inbox.messages)).containsExactly("a1", "b1");
    }

    private record Running(Message job, long until) {}

    /** Twenty workers run jobs of 100 ms for 15 s, while small customers send ten jobs a second. */
    private final class Company {
        private static final long STEP = SECOND / 50;

        private final Inbox inbox = node.inbox();
        private final PriorityQueue<Running> running = new PriorityQueue<>(Comparator.comparingLong(Running::until));
        private final Map<String, Long> smallSince = new HashMap<>();
        private long longestWait;
        private int imported;
        private int begun;

        /** @param failEvery one of so many jobs of an import fails; 0 for none */
        Company run(int failEvery) {
            pull(20);
            for (long now = 0; now < 15 * SECOND; now += STEP) {
                if (now % (SECOND / 10) == 0) {
                    smallSince.put("s.small" + now, now);
                    node.send("s.small" + now, null, "small");
                }
                while (!running.isEmpty() && running.peek().until <= now) {
                    finish(running.remove().job, failEvery);
                }
                node.loop.advance(STEP);
                while (!inbox.messages.isEmpty()) {
                    begin(inbox.messages.removeFirst(), now);
                }
                for (long since : smallSince.values()) {
                    longestWait = Math.max(longestWait, now - since);
                }
            }
            inbox.close();
            return this;
        }

        private void pull(int batch) {
            node.send("$JS.API.CONSUMER.MSG.NEXT.S.c", inbox.subject, Integer.toString(batch));
        }

        private void begin(Message job, long now) {
            smallSince.remove(job.subject());
            running.add(new Running(job, now + SECOND / 10));
            assertThat(running.stream()
                            .filter(other -> other.job.subject().equals(job.subject()))
                            .count())
                    .isLessThanOrEqualTo(3);
        }

        private void finish(Message job, int failEvery) {
            boolean bulk = !job.payload().equals("small");
            boolean fails = bulk && failEvery > 0 && ++begun % failEvery == 0;
            imported += bulk && !fails ? 1 : 0;
            node.send(job.reply(), null, fails ? "-NAK 10s" : "+ACK");
            pull(1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20})
    void smallJobsStartAtOnceBesideAnImportThatKeepsItsRate(int failEvery) {
        declare(3, "");
        publishMany("a", 20_000);
        Company company = new Company().run(failEvery);
        assertThat(company.longestWait).isLessThan(SECOND / 2);
        // Three jobs at a time finish 450 in 15 s.
        assertThat(company.imported).isGreaterThan(450 * 9 / 10);
    }

    @Test
    void smallJobsStartAtOnceBesideImportsThatCouldTakeEveryWorker() {
        declare(3, "");
        "abcdefgh".chars().forEach(key -> publishMany(Character.toString(key), 1_000));
        Company company = new Company().run(0);
        assertThat(company.longestWait).isLessThan(SECOND / 2);
        assertThat(company.imported).isGreaterThan(2_500);
    }
}
