package io.penstock.jetstream.failover;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.Seeds;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingFaults;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.config.Demotion;
import io.penstock.jetstream.config.Promotion;
import io.penstock.jetstream.state.source.SkippedSequences;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A work queue and its failover mirror on three nodes that die, are cut off and lead in turn, while both streams move. The
 * mirror is then promoted under the same faults, perhaps demoted and promoted again, and must hand out exactly the jobs
 * that are left.
 */
@Tag("generated")
class FailoverSimulationTest {
    private static final int STEPS = 80;
    private static final List<String> STREAMS = List.of("QUEUE", "MIRROR");

    @Test
    void aPromotedMirrorHandsOutExactlyTheUnfinishedJobs() {
        Seeds.play("failover", 30, seed -> new Run(seed).play());
    }

    private static final class Run {
        private final TestingSimCluster nodes;
        private final TestingFaults faults;
        private final Random random;

        /** Jobs that were stored, and for which no ack was sent. */
        private final Set<String> open = new HashSet<>();

        private int jobs;

        Run(int seed) {
            nodes = new TestingSimCluster(seed);
            faults = new TestingFaults(nodes);
            random = nodes.cluster.random();
        }

        void play() {
            nodes.create("QUEUE", json("'subjects':['job'],'retention':'workqueue'"));
            nodes.create("MIRROR", json("'mirror':{'name':'QUEUE'},'metadata':{'penstock.failover':'true'}"));
            nodes.createConsumer("QUEUE", "c", json("'ack_policy':'explicit','ack_wait':5000000000"));
            for (int step = 0; step < STEPS; step++) {
                faults.beginStep();
                switch (random.nextInt(4)) {
                    case 0 -> publish();
                    case 1 -> work();
                    default -> disturb();
                }
                faults.bury();
            }
            calm();
            List<String> left = jobsIn("QUEUE");
            assertThat(left).containsAll(open);
            assertThat(jobsIn("MIRROR")).isEqualTo(left);

            underFaults(this::promote);
            if (random.nextBoolean()) {
                underFaults(this::demote);
                assertThat(jobsIn("MIRROR")).isEqualTo(left);
                underFaults(this::promote);
            }
            TestingSimCluster.Inbox inbox = nodes.pull("MIRROR", "c", "100");
            nodes.cluster.run(2 * SECOND);
            assertThat(inbox.messages).map(Message::payload).containsExactlyInAnyOrderElementsOf(left);
        }

        private void underFaults(Runnable change) {
            change.run();
            for (int step = 0; step < STEPS / 8; step++) {
                faults.beginStep();
                disturb();
                faults.bury();
            }
            calm();
        }

        private void publish() {
            String job = "j" + jobs++;
            Message answer = nodes.request(SECOND, "job", job);
            if (answer != null && !answer.payload().isEmpty() && error(TestingSimNode.json(answer)) == 0) {
                open.add(job);
            }
        }

        private void work() {
            Message job =
                    nodes.request(SECOND / 4, "$JS.API.CONSUMER.MSG.NEXT.QUEUE.c", json("{'batch':1,'no_wait':true}"));
            if (job != null && job.status().isEmpty() && random.nextBoolean()) {
                open.remove(job.payload());
                nodes.send(job.reply(), null, "+ACK");
            }
        }

        private void disturb() {
            switch (random.nextInt(12)) {
                case 0, 1, 2 -> nodes.cluster.run(random.nextLong(2 * SECOND));
                case 3 -> faults.checkpoint();
                case 4 -> faults.crash();
                case 5, 6 -> faults.restart();
                case 7 -> faults.isolate();
                case 8 ->
                    nodes.cluster.disturb(random.nextBoolean() ? TestingSimCluster.GROUP : TestingSimCluster.OTHER);
                case 9 -> faults.compare();
                default -> faults.move(STREAMS.get(random.nextInt(STREAMS.size())));
            }
        }

        /** The simulation has one region, so the former name is one that no stream has. */
        private void promote() {
            StreamAssignment mirror = nodes.assignments.streams.get("MIRROR");
            long last = nodes.stream("MIRROR").machine().store().state().lastSequence();
            StreamConfig queue = SkippedSequences.after(last, last).setIn(mirror.config(), List.of(), null).toBuilder()
                    .mirror(null)
                    .subjects(List.of("next"))
                    .retention(RetentionPolicy.WORKQUEUE)
                    .build();
            nodes.assign(
                    "MIRROR", new Promotion("OLD", 1, List.of("OLD")).setIn(queue), mirror.group(), mirror.target());
        }

        /** The successor does not exist, so the stream keeps the state that it handed over. */
        private void demote() {
            StreamAssignment stream = nodes.assignments.streams.get("MIRROR");
            StreamConfig successor = stream.config().toBuilder().name("ABSENT").build();
            StreamConfig standby = Demotion.standby(
                    stream.config(), successor, nodes.stream("MIRROR").identity());
            nodes.assign("MIRROR", standby, stream.group(), stream.target());
        }

        private void calm() {
            faults.end(STREAMS);
            nodes.cluster.run(20 * SECOND);
            faults.assertNoDivergence();
            nodes.settle();
            faults.equal("after the faults");
        }

        private List<String> jobsIn(String stream) {
            return Stored.messages(nodes.stream(stream)).stream()
                    .map(Stored::payload)
                    .toList();
        }
    }
}
