package io.penstock.jetstream.consumer.deadletter;

import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.Seeds;
import io.penstock.jetstream.TestingFaults;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimCluster.Inbox;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.TestingWorker;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.JetStreamJson;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Workers fail messages and an operator redrives them, while nodes die, leaders change and all three streams move. A message
 * that is never acknowledged must end up exactly once in the dead-letter stream or the stream that it was redriven to. With
 * a key token, each key's messages must come in order and one at a time.
 */
@Tag("generated")
class DeadLetterSimulationTest {
    private static final int STEPS = 160;
    private static final long MILLI = 1_000_000L;
    private static final long ACK_WAIT = 3 * SECOND;
    private static final List<String> STREAMS = List.of("S", "DEAD", "RETRY");

    @Test
    void losesNoneAndDoublesNone() {
        Seeds.play("deadletters", 150, seed -> new Run(seed, false).play());
    }

    @Test
    void losesNoneWhileTheConsumerIsReconfigured() {
        Seeds.play("reconfigured", 48, seed -> new Run(seed, true).play());
    }

    @Test
    void losesNoneAndDoublesNoneInArchivedStreams() {
        Seeds.play("deadletters-archived", 6, seed -> {
            Run run = new Run(seed, seed % 4 == 0);
            run.faults.withArchive(run::play);
        });
    }

    private static final class Run {
        private final TestingSimCluster nodes;
        private final TestingFaults faults;
        private final Random random;
        private final boolean keyed;
        private final boolean changing;
        private final boolean ackAll;
        private final boolean togglesKey;
        private boolean workQueue;

        /** Whether the filter leaves out S.2 and S.3. */
        private boolean narrowed;

        /** Whether the consumer has a key token now. */
        private boolean byKey;

        /** By value, when it was stored, as the ack subject of a delivery from the stream shows it. */
        private final Map<String, Long> storedAt = new HashMap<>();

        private final Set<String> published = new TreeSet<>();

        /** The values for which an ack was sent. */
        private final Set<String> acked = new HashSet<>();

        private final List<Message> open = new ArrayList<>();

        /** By key, its last delivery, while no worker has answered it. */
        private final Map<String, InFlight> inFlight = new HashMap<>();

        /** By key, the highest stream sequence that was delivered. */
        private final Map<String, Long> highest = new HashMap<>();

        /** The same with the deliveries that had no key token. */
        private final Map<String, Long> highestEver = new HashMap<>();

        /** That when the filter last gained the key. Its given-up jobs come again then, as for a new consumer. */
        private final Map<String, Long> highestAtWidening = new HashMap<>();

        /**
         * The jobs that came again that way. One may have a dead letter already, if the consumer lost its dead-letter subject
         * while that was on its way.
         */
        private final Set<String> cameAgain = new HashSet<>();

        private record InFlight(String value, long pulledAt) {}

        Run(int seed, boolean changing) {
            this.changing = changing;
            ackAll = changing && seed % 3 == 0;
            togglesKey = changing && seed % 3 == 1;
            nodes = new TestingSimCluster(seed);
            faults = new TestingFaults(nodes);
            random = nodes.cluster.random();
            keyed = seed % 3 != 0;
        }

        void play() {
            workQueue = random.nextBoolean() && !ackAll;
            faults.create(
                    "S", "\"subjects\":[\"S.*\"],\"retention\":\"" + (workQueue ? "workqueue" : "interest") + "\"");
            String small = "\"duplicate_window\":100000000,\"discard\":\"new\",\"max_msgs\":";
            faults.create("DEAD", "\"subjects\":[\"dead.*\"]," + small + (3 + random.nextInt(20)));
            faults.create("RETRY", "\"subjects\":[\"retry\"]," + small + (3 + random.nextInt(20)));
            configure(true, keyed, false);
            nodes.move("DEAD", TestingSimCluster.OTHER);
            for (int step = 0; step < STEPS; step++) {
                faults.beginStep();
                try {
                    step();
                } catch (AssertionError | RuntimeException e) {
                    throw new AssertionError("step " + step + ": " + e.getMessage(), e);
                }
                faults.bury();
            }
            end();
        }

        private void configure(boolean deadLetters, boolean withKey, boolean narrow) {
            configure(deadLetters, withKey, narrow, ACK_WAIT);
        }

        private void configure(boolean deadLetters, boolean withKey, boolean narrow, long ackWait) {
            ObjectNode request = JetStreamJson.object().put("stream_name", "S");
            ObjectNode config = request.putObject("config")
                    .put("durable_name", "c")
                    .put("ack_policy", ackAll ? "all" : "explicit")
                    .put("max_deliver", changing ? 1 + random.nextInt(2) : 2)
                    .put("ack_wait", ackWait);
            ObjectNode metadata = config.putObject("metadata");
            if (deadLetters) {
                metadata.put("penstock.dead_letter_subject", "dead." + (changing ? random.nextInt(2) : 0));
            }
            if (withKey) {
                metadata.put("penstock.key_token", "2");
            }
            if (narrow) {
                config.putArray("filter_subjects").add("S.0").add("S.1");
            }
            for (int tries = 0; ; tries++) {
                Message made = nodes.request(5 * SECOND, "$JS.API.CONSUMER.CREATE.S.c", request.toString());
                faults.bury();
                if (made != null && made.payload().contains("\"config\"")) {
                    if (narrowed && !narrow) {
                        List.of("S.2", "S.3")
                                .forEach(key -> highestAtWidening.put(key, highestEver.getOrDefault(key, 0L)));
                    }
                    narrowed = narrow;
                    if (byKey != withKey) {
                        inFlight.clear();
                        highest.clear();
                    }
                    byKey = withKey;
                    return;
                }
                faults.dangerous(false);
                faults.restart();
                nodes.cluster.run(SECOND);
                assertThat(tries).as("%s", made).isLessThan(100);
            }
        }

        private void step() {
            if (changing && random.nextInt(10) == 0) {
                configure(
                        random.nextBoolean(),
                        togglesKey ? random.nextBoolean() : keyed,
                        workQueue && random.nextBoolean());
            }
            switch (random.nextInt(34)) {
                case 0, 1, 2, 3, 4, 5 -> publish();
                case 6, 7, 8, 9, 10, 11 -> pull(random.nextLong(300 * MILLI));
                case 12, 13, 14, 15, 16, 17 -> {
                    answerSome();
                    // Often a fault follows while dead letters are on their way.
                    nodes.cluster.run(random.nextLong(30 * MILLI));
                }
                case 18, 19, 20 -> redrive();
                case 21 -> nodes.cluster.run(random.nextLong(2 * SECOND));
                case 22, 23 -> faults.checkpoint();
                case 24 -> faults.crash();
                case 25, 26, 27 -> faults.restart();
                case 28 -> faults.isolate();
                case 29 -> nodes.cluster.disturb(TestingSimCluster.GROUP);
                case 30 -> nodes.cluster.disturb(TestingSimCluster.OTHER);
                case 31 -> faults.move(STREAMS.get(random.nextInt(STREAMS.size())));
                case 32 -> faults.compare();
                default -> faults.late();
            }
        }

        private void publish() {
            String value = (random.nextInt(3) == 0 ? "good" : "poison") + published.size();
            String subject = "S." + random.nextInt(4);
            published.add(value);
            for (int tries = 0; ; tries++) {
                Message ack = nodes.request(SECOND, subject, value, "Nats-Msg-Id", value);
                faults.bury();
                if (ack != null && ack.isVerdict()) {
                    assertThat(TestingSimNode.json(ack).get("error")).isNull();
                    return;
                }
                if (tries == 5) {
                    faults.dangerous(false);
                    faults.restart();
                }
                assertThat(tries).as(nodes::describe).isLessThan(100);
            }
        }

        private void pull(long nanos) {
            long pulledAt = nodes.cluster.now();
            Inbox box = nodes.pull(
                    "S", "c", "{\"expires\":" + Math.max(MILLI, nanos) + ",\"batch\":" + (1 + random.nextInt(8)) + "}");
            nodes.cluster.run(nanos + 20 * MILLI);
            box.close();
            for (Message message : box.messages) {
                if (message.reply() != null) {
                    open.add(message);
                    if (narrowed
                            && message.header("Penstock-Redriven") == null
                            && message.reply().startsWith("$JS.ACK.S.c.1.")) {
                        assertThat(message.subject()).as("a first delivery").isIn("S.0", "S.1");
                    }
                    if (message.header("Penstock-Redriven") == null) {
                        if (storedAt.containsKey(message.payload())
                                && message.reply().startsWith("$JS.ACK.S.c.1.")
                                && highestAtWidening.containsKey(message.subject())) {
                            cameAgain.add(message.payload());
                        }
                        storedAt.put(
                                message.payload(), Long.valueOf(message.reply().split("\\.")[7]));
                        highestEver.merge(
                                message.subject(), Long.valueOf(message.reply().split("\\.")[5]), Math::max);
                    }
                    if (byKey) {
                        checkKey(message, pulledAt);
                    }
                }
            }
        }

        private void checkKey(Message message, long pulledAt) {
            InFlight before = inFlight.put(message.subject(), new InFlight(message.payload(), pulledAt));
            if (before != null) {
                assertThat(nodes.cluster.now() - before.pulledAt)
                        .as("%s came while %s was in flight", message.payload(), before.value)
                        .isGreaterThanOrEqualTo(ACK_WAIT);
            }
            if (message.header("Penstock-Redriven") == null) {
                long sequence = Long.parseLong(message.reply().split("\\.")[5]);
                if (sequence < highestAtWidening.getOrDefault(message.subject(), 0L)) {
                    return;
                }
                assertThat(sequence)
                        .as("order of %s", message.subject())
                        .isGreaterThanOrEqualTo(highest.getOrDefault(message.subject(), 0L));
                highest.put(message.subject(), sequence);
            }
        }

        private void answerSome() {
            for (int left = 1 + random.nextInt(4); left > 0 && !open.isEmpty(); left--) {
                Message message = open.remove(random.nextInt(open.size()));
                if (random.nextInt(8) > 0) {
                    answer(message);
                }
            }
        }

        private void answer(Message message) {
            // Under ack policy all an ack would excuse any earlier loss, and so would a term without dead letters.
            boolean good = !ackAll && message.payload().startsWith("good") && random.nextInt(4) > 0;
            if (good) {
                acked.add(message.payload());
            }
            inFlight.computeIfPresent(
                    message.subject(), (_, last) -> last.value.equals(message.payload()) ? null : last);
            nodes.send(message.reply(), null, good ? "+ACK" : !changing && random.nextBoolean() ? "+TERM" : "-NAK");
        }

        private void redrive() {
            String which = random.nextBoolean()
                    ? "\"all\":true"
                    : "\"sequences\":[" + (1 + random.nextInt(9)) + "," + (1 + random.nextInt(30)) + "]";
            String how = (random.nextInt(3) == 0 ? ",\"subject\":\"retry\"" : "")
                    + (random.nextBoolean() ? ",\"rate\":5" : "");
            String body = random.nextInt(4) == 0 ? "\"cancel\":true" : which + how;
            nodes.request(random.nextLong(60 * MILLI), "$JS.API.CONSUMER.REDRIVE.S.c", "{" + body + "}");
        }

        private void end() {
            faults.end(STREAMS);
            faults.equal("after the faults");
            if (changing) {
                // Nobody answers these deliveries, so the run ends in time only if the shorter wait holds for them.
                configure(true, keyed, false, 1_000 * ACK_WAIT);
                pull(200 * MILLI);
                open.clear();
                configure(true, keyed, false);
            }
            for (String name : List.of("DEAD", "RETRY")) {
                nodes.assign(
                        name,
                        nodes.assignments.streams.get(name).config().toBuilder()
                                .maxMsgs(-1)
                                .build(),
                        nodes.group(name),
                        "");
            }
            for (int round = 0; round == 0 || !finished(); round++) {
                assertThat(round)
                        .as(() -> "rounds to finish: " + nodes.api("CONSUMER.STATUS.S.c", "") + nodes.describe())
                        .isLessThan(500);
                pull(200 * MILLI);
                open.forEach(this::answer);
                open.clear();
            }
            nodes.settle();
            faults.equal("in the end");
            faults.assertNoDivergence();
            List<String> copies = Stream.of("DEAD", "RETRY")
                    .flatMap(name -> TestingWorker.stored(nodes.stream(name).machine()).stream())
                    .map(Message::payload)
                    .toList();
            assertThat(copies.stream().filter(value -> !cameAgain.remove(value)).toList())
                    .as("dead letters")
                    .doesNotHaveDuplicates();
            List<String> kept = TestingWorker.payloads(
                    TestingWorker.stored(nodes.stream("S").machine()));
            assertThat(published)
                    .as("neither acknowledged nor a dead letter")
                    .filteredOn(value -> !acked.contains(value) && !copies.contains(value) && !kept.contains(value))
                    .isEmpty();
            checkDeadLetters();
            if (ackAll) {
                redriveAndAckTheLastOfEachBatch();
            }
        }

        private void checkDeadLetters() {
            List<Message> letters = TestingWorker.stored(nodes.stream("DEAD").machine());
            for (Message letter : letters) {
                if (storedAt.containsKey(letter.payload())) {
                    assertThat(letter.header("Penstock-Dead-Time"))
                            .as("when %s was stored", letter.payload())
                            .isEqualTo(GoTime.format(storedAt.get(letter.payload())));
                }
            }
            assertThat(nodes.api("CONSUMER.REDRIVE.S.c", "{\"all\":true,\"dry_run\":true}")
                            .path("matched")
                            .asInt(-1))
                    .as("dead letters that a redrive finds")
                    .isEqualTo(letters.size());
        }

        private void redriveAndAckTheLastOfEachBatch() {
            assertThat(nodes.api("CONSUMER.REDRIVE.S.c", "{\"all\":true}").get("error"))
                    .isNull();
            for (int round = 0; round == 0 || !finished(); round++) {
                assertThat(round).isLessThan(500);
                pull(200 * MILLI);
                if (!open.isEmpty()) {
                    nodes.request(SECOND, open.getLast().reply(), "+ACK");
                    assertThat(nodes.stream("S").consumer("c").live().ackPending())
                            .as("pending after the last ack")
                            .isZero();
                    open.clear();
                }
            }
        }

        private boolean finished() {
            StreamLeader stream = nodes.stream("S");
            ConsumerState consumer = stream == null ? null : stream.machine().consumer("c");
            return consumer != null
                    && (changing
                            ? stream.consumer("c").numPending() == 0
                            : stream.machine().store().state().messages() == 0)
                    && consumer.pending().isEmpty()
                    && !consumer.hasDeadLetterWork();
        }
    }
}
