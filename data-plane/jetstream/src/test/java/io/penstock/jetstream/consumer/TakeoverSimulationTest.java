package io.penstock.jetstream.consumer;

import static io.penstock.jetstream.TestingWorker.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.Seeds;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.TestingWorker;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Subjects pass between two consumers of a work queue, which may have a mirror that copies nothing.
 * No job is with two workers, no consumer gives a key more than its limit, and each job is done once in the end. */
@Tag("generated")
class TakeoverSimulationTest {
    private static final int SUBJECTS = 4;
    private static final int NOBODY = 2;

    @Test
    void runsEachJobOnce() {
        Seeds.play("takeovers", 30, seed -> new Run(seed).play());
    }

    private static final class Run {
        private final TestingSimNode node = new TestingSimNode().start();
        private final List<TestingWorker> workers =
                List.of(new TestingWorker(node, "Q", "c0"), new TestingWorker(node, "Q", "c1"));
        private final int[] owners = new int[SUBJECTS];
        private final List<Message> running = new ArrayList<>();
        private final Set<String> done = new HashSet<>();
        private final Random random;
        private final int mostOfAKey;
        private final String settings;
        private final boolean copied;
        private int published;

        Run(int seed) {
            random = new Random(seed);
            copied = seed % 4 < 2;
            mostOfAKey = seed % 2 == 0 ? Integer.MAX_VALUE : seed % 3 == 0 ? 2 : 1;
            String limit = seed % 3 == 0 ? ",'penstock.key_limit':'2'" : "";
            settings = "'ack_wait':" + 3600 * SECOND
                    + (seed % 2 == 0 ? "" : ",'metadata':{'penstock.key_token':'2'" + limit + "}");
        }

        void play() {
            node.create("Q", "'subjects':['j.*'],'retention':'workqueue'");
            if (copied) {
                String copy = "'sourcing':true,'ack_policy':'flow_control','deliver_subject':'nobody'";
                assertThat(node.createConsumer("Q", "copy", Stored.json(copy)).has("error"))
                        .isFalse();
            }
            declare(0);
            declare(1);
            for (int step = 0; step < 300; step++) {
                switch (random.nextInt(10)) {
                    case 0, 1, 2 -> node.publish("j." + random.nextInt(SUBJECTS), "job" + published++);
                    case 3, 4 -> take(random.nextInt(2));
                    case 5, 6, 7 -> answer(random.nextInt(3) > 0);
                    case 8 -> move(random.nextInt(SUBJECTS), random.nextInt(3));
                    default -> restart();
                }
            }
            IntStream.range(0, SUBJECTS).forEach(subject -> move(subject, random.nextInt(2)));
            for (int round = 0; round < 2 * published && done.size() < published; round++) {
                take(round % 2);
                answer(true);
            }
            assertThat(done).hasSize(published);
            List.of(0, 1).forEach(this::take);
            workers.forEach(worker ->
                    assertThat(worker.info().path("num_pending").asInt()).isZero());
            node.api("CONSUMER.DELETE.Q.copy", "");
            assertThat(node.payloads("Q")).isEmpty();
        }

        private void declare(int consumer) {
            List<String> filters = new ArrayList<>(List.of("'j.own" + consumer + "'"));
            IntStream.range(0, SUBJECTS).filter(s -> owners[s] == consumer).forEach(s -> filters.add("'j." + s + "'"));
            assertThat(workers.get(consumer)
                            .put(Stored.json(settings + ",'filter_subjects':" + filters))
                            .has("error"))
                    .isFalse();
        }

        private void move(int subject, int to) {
            int from = owners[subject];
            owners[subject] = to;
            IntStream.of(from, to).filter(consumer -> consumer != NOBODY).forEach(this::declare);
        }

        private void take(int consumer) {
            for (Message job : workers.get(consumer).fetch(1 + random.nextInt(3))) {
                assertThat(done).doesNotContain(job.payload());
                assertThat(TestingWorker.payloads(running)).doesNotContain(job.payload());
                assertThat(running)
                        .as("other jobs of its key when %s came", job.reply())
                        .filteredOn(other -> other.subject().equals(job.subject())
                                && other.reply().startsWith("$JS.ACK.Q.c" + consumer))
                        .hasSizeLessThan(mostOfAKey);
                running.add(job);
            }
        }

        private void answer(boolean finished) {
            if (!running.isEmpty()) {
                Message job = running.remove(random.nextInt(running.size()));
                workers.getFirst().answer(finished ? "+ACK" : "-NAK", job);
                if (finished) {
                    done.add(job.payload());
                }
            }
        }

        private void restart() {
            if (random.nextBoolean()) {
                node.checkpoint();
            } else if (running.isEmpty() && random.nextBoolean()) {
                int consumer = random.nextInt(2);
                workers.get(consumer).api("DELETE", "");
                declare(consumer);
            } else {
                node.crash();
            }
        }
    }
}
