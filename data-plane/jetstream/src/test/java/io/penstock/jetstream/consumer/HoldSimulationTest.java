package io.penstock.jetstream.consumer;

import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.hold.HoldTable;
import io.penstock.broker.internal.HoldMark;
import io.penstock.jetstream.Seeds;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingFaults;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimNode.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Workers with the real {@link HoldTable} take jobs that outlast ack_wait, hang and die, while nodes crash and leaders
 * change. A job must not be repeated while its worker holds it, and every job must be done in the end. No key may
 * exceed its limit, or leave its order if it has none. No node is cut off,
 * because a leader that hears no progress for ack_wait must redeliver.
 */
@Tag("generated")
class HoldSimulationTest {
    private static final int JOBS = 16;
    private static final int FAULTY_STEPS = 300;
    private static final long STEP = SECOND / 5;

    @Test
    void repeatsNoHeldJobAndLosesNone() {
        Seeds.play("holds", 16, seed -> new Run(seed).play());
    }

    private record Job(HoldTable worker, String subject, String ackSubject, long doneAt) {}

    private static final class Run {
        private final TestingSimCluster nodes;
        private final TestingFaults faults;
        private final Random random;
        private final List<HoldTable> workers = new ArrayList<>(List.of(new HoldTable(), new HoldTable()));
        private final Map<String, Job> running = new TreeMap<>();
        private final Set<String> done = new HashSet<>();

        /** 0 for strict order. */
        private final int limit;

        Run(int seed) {
            limit = seed % 3;
            nodes = new TestingSimCluster(seed);
            faults = new TestingFaults(nodes);
            random = nodes.cluster.random();
        }

        void play() {
            nodes.create("S", Stored.json("'subjects':['s.*'],'retention':'workqueue'"));
            // With a key token the log has each delivery before the worker does, so a lost leader excuses no repeat.
            nodes.createConsumer(
                    "S",
                    "c",
                    Stored.json("'ack_policy':'explicit','ack_wait':" + 2 * SECOND
                            + ",'metadata':{'penstock.hold':'20s','penstock.key_token':'2'"
                            + (limit == 0 ? "}" : ",'penstock.key_limit':'" + limit + "'}")));
            for (int job = 0; job < JOBS; job++) {
                nodes.publish("s." + job % 4, "job" + job, "id" + job);
            }
            for (int step = 0; step < FAULTY_STEPS; step++) {
                fault();
                work();
            }
            faults.restart();
            for (int step = 0;
                    nodes.stream("S") == null
                            || nodes.stream("S").machine().store().state().messages() > 0;
                    step++) {
                assertThat(step).as("steps to empty the queue").isLessThan(3_000);
                work();
            }
            assertThat(done).hasSize(JOBS);
            faults.end(List.of("S"));
            faults.equal("in the end");
        }

        private void fault() {
            switch (random.nextInt(50)) {
                case 0, 1 -> faults.crash();
                case 2, 3, 4 -> faults.restart();
                case 5, 6 -> faults.move("S");
                case 7 -> {
                    HoldTable dead = workers.set(random.nextInt(workers.size()), new HoldTable());
                    dead.abandon();
                    sendDue(dead);
                }
                default -> {}
            }
        }

        private void work() {
            TestingSimCluster.Inbox box = nodes.pull("S", "c", "{\"batch\":2,\"expires\":" + STEP / 2 + "}");
            nodes.cluster.run(STEP);
            box.close();
            box.messages.stream().filter(message -> message.reply() != null).forEach(this::begin);
            workers.forEach(this::sendDue);
            new TreeMap<>(running).forEach((name, job) -> {
                if (job.doneAt <= nodes.cluster.now()) {
                    running.remove(name);
                    done.add(name);
                    job.worker.remove(job.ackSubject);
                    nodes.send(job.ackSubject, null, "+ACK");
                }
            });
        }

        private void begin(Message message) {
            assertThat(running).as("held jobs when %s came", message.reply()).doesNotContainKey(message.payload());
            assertThat(running.values().stream().filter(job -> job.subject.equals(message.subject())))
                    .as("other jobs of its key when %s came", message.reply())
                    .hasSizeLessThan(Math.max(1, limit));
            int earlier = Integer.parseInt(message.payload().substring("job".length())) - 4;
            if (limit == 0 && earlier >= 0) {
                assertThat(done).contains("job" + earlier);
            }
            HoldTable worker = workers.get(random.nextInt(workers.size()));
            byte[] headers = message.headers().getBytes(UTF_8);
            long now = nodes.cluster.now();
            worker.add("1", HoldMark.read(message.reply(), headers, 0, headers.length), now);
            boolean hangs = random.nextInt(8) == 0;
            running.put(
                    message.payload(),
                    new Job(
                            worker,
                            message.subject(),
                            message.reply(),
                            hangs ? Long.MAX_VALUE : now + random.nextLong(15 * SECOND)));
        }

        private void sendDue(HoldTable worker) {
            for (HoldTable.Ack ack : worker.takeDue(nodes.cluster.now(), JOBS)) {
                nodes.send(ack.subject(), null, new String(ack.body(), UTF_8));
                if (ack.returns()) {
                    running.values().removeIf(job -> job.ackSubject.equals(ack.subject()));
                }
            }
        }
    }
}
