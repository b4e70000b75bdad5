package io.penstock.jetstream.consumer;

import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.Seeds;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingFaults;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimCluster.Inbox;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.stream.StreamLeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Imports could keep every worker busy, and broken keys have more retries than max_ack_pending, while small keys send jobs and
 * the leader is killed, steps down or hands the stream to another group. No key may exceed its limit, leave its order if it has
 * none, or wait long for its turn.
 */
@Tag("generated")
class KeyTurnsSimulationTest {
    private static final long STEP = SECOND / 10;
    private static final long ACK_WAIT = 2 * SECOND;
    private static final long LONGEST_WAIT = 3 * SECOND;
    private static final int WINDOW = 6;
    private static final int LEADERS = 3;
    private static final int STEPS_OF_A_LEADER = 90;

    @Test
    void keepsTheLimitAndTheOrderAndStarvesNoKey() {
        Seeds.play("turns", 6, seed -> new Run(seed).play());
    }

    private record Job(Message message, Key key, int number, long doneAt) {}

    private static final class Key {
        /** By the number of an unfinished job, when it may come. */
        private final TreeMap<Integer, Long> open = new TreeMap<>();

        private int published;
        private int highest;
        private long busyAt;
    }

    private static final class Run {
        private final TestingSimCluster nodes;
        private final TestingFaults faults;
        private final Random random;
        private final Map<String, Key> keys = new TreeMap<>();
        private final List<Job> running = new ArrayList<>();

        /** 0 for strict order. */
        private final int limit;

        private Inbox inbox;
        private StreamLeader leader;

        /** A delivery or an ack that was lost with a leader holds its key until then. */
        private long calmFrom;

        private int checkedSteps;

        Run(int seed) {
            limit = seed % 3;
            nodes = new TestingSimCluster(seed);
            faults = new TestingFaults(nodes);
            random = nodes.cluster.random();
        }

        void play() {
            nodes.create("S", Stored.json("'subjects':['s.*'],'retention':'workqueue'"));
            nodes.createConsumer(
                    "S",
                    "c",
                    Stored.json("'ack_policy':'explicit','max_ack_pending':" + WINDOW + ",'ack_wait':" + ACK_WAIT
                            + ",'metadata':{'penstock.key_token':'2'"
                            + (limit == 0 ? "}" : ",'penstock.key_limit':'" + limit + "'}")));
            inbox = nodes.inbox();
            for (int key = 0; key <= WINDOW; key++) {
                publish("s.broken" + key);
            }
            for (int job = 0; job < 600; job++) {
                publish("s.import" + job / 150);
            }
            for (int term = 0; term < LEADERS; term++) {
                if (term > 0) {
                    changeLeader();
                }
                for (int step = 0; step < STEPS_OF_A_LEADER; step++) {
                    if (isCalm() && random.nextInt(5) == 0) {
                        publish("s.small" + random.nextInt(20));
                    }
                    work();
                }
                faults.restart();
            }
            assertThat(checkedSteps).as("steps in which starvation shows").isGreaterThan(STEPS_OF_A_LEADER);
            faults.end(List.of("S"));
            faults.equal("in the end");
        }

        private void publish(String subject) {
            Key key = keys.computeIfAbsent(subject, _ -> new Key());
            nodes.publish(subject, Integer.toString(++key.published), subject + "/" + key.published);
            key.open.put(key.published, nodes.cluster.now());
        }

        private void changeLeader() {
            String name = nodes.nodes.values().stream()
                    .filter(node -> node.stream("S") != null)
                    .findFirst()
                    .orElseThrow()
                    .name;
            switch (random.nextInt(4)) {
                case 0, 1 -> nodes.crash(name, random.nextBoolean());
                case 2 -> nodes.cluster.disturb(nodes.group("S"));
                default ->
                    nodes.move(
                            "S",
                            nodes.group("S").equals(TestingSimCluster.GROUP)
                                    ? TestingSimCluster.OTHER
                                    : TestingSimCluster.GROUP);
            }
            leader = null;
        }

        private boolean isCalm() {
            if (leader == null || leader != nodes.stream("S") || nodes.moving("S")) {
                leader = nodes.stream("S");
                calmFrom = nodes.cluster.now() + ACK_WAIT;
            }
            return nodes.cluster.now() > calmFrom;
        }

        private void work() {
            nodes.send("$JS.API.CONSUMER.MSG.NEXT.S.c", inbox.subject, "{\"batch\":2,\"expires\":" + STEP + "}");
            nodes.cluster.run(STEP);
            inbox.messages.stream().filter(message -> message.reply() != null).forEach(this::begin);
            inbox.messages.clear();
            long now = nodes.cluster.now();
            running.forEach(job -> job.key.busyAt = now);
            List.copyOf(running).stream().filter(job -> job.doneAt <= now).forEach(this::finish);
            if (isCalm()) {
                checkedSteps += now - calmFrom > LONGEST_WAIT ? 1 : 0;
                keys.forEach((name, key) -> assertThat(now - Math.max(calmFrom, readySince(key)))
                        .as("the wait of %s for its turn", name)
                        .isLessThanOrEqualTo(LONGEST_WAIT));
            }
        }

        private long readySince(Key key) {
            long due = key.open.values().stream()
                    .limit(limit == 0 ? 1 : Long.MAX_VALUE)
                    .min(Long::compare)
                    .orElse(Long.MAX_VALUE);
            return Math.max(key.busyAt, due);
        }

        private void begin(Message message) {
            Key key = keys.get(message.subject());
            int number = Integer.parseInt(message.payload());
            assertThat(running.stream().filter(job -> job.key == key))
                    .as("other jobs of its key when %s came", message.reply())
                    .hasSizeLessThan(Math.max(1, limit));
            assertThat(running).as("jobs with workers").hasSizeLessThan(WINDOW);
            if (limit == 0) {
                assertThat(key.open.headMap(number))
                        .as("earlier jobs of %s", message.subject())
                        .isEmpty();
                assertThat(number).as("order of %s", message.subject()).isGreaterThanOrEqualTo(key.highest);
                key.highest = number;
            }
            long takes = random.nextInt(8) == 0 ? SECOND : random.nextLong(2 * STEP);
            running.add(new Job(message, key, number, nodes.cluster.now() + takes));
        }

        private void finish(Job job) {
            running.remove(job);
            boolean broken = job.message.subject().startsWith("s.broken");
            if (broken || (random.nextInt(10) == 0 && job.key.open.containsKey(job.number))) {
                long delay = broken ? 3_600 * SECOND : SECOND / 2;
                job.key.open.put(job.number, nodes.cluster.now() + delay);
                nodes.send(job.message.reply(), null, "-NAK {\"delay\":" + delay + "}");
            } else {
                job.key.open.remove(job.number);
                nodes.send(job.message.reply(), null, "+ACK");
            }
        }
    }
}
