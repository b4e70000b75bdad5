package io.penstock.jetstream.stream.schema;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingSchemas.integers;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.Seeds;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingFaults;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.stream.publish.ProducerTest;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A producer and changing schemas under the faults of {@code ReplicatedSimulationTest}, with slow schema threads. */
@Tag("generated")
class SchemaSimulationTest {
    private static final int STEPS = 100;

    @Test
    void storesOnlyValidMessagesOnceAndInOrder() {
        Seeds.play("schemas", 30, seed -> new Run(seed).play());
    }

    private static final class Run {
        private final TestingSimCluster nodes;
        private final Random random;
        private final TestingFaults faults;
        private int acknowledged;
        private int sentGeneration = 1;
        private int knownGeneration = 1;

        Run(int seed) {
            nodes = new TestingSimCluster(seed);
            random = nodes.cluster.random();
            faults = new TestingFaults(nodes);
        }

        void play() {
            faults.create("S", json("'subjects':['s.>']"));
            assertThat(error(nodes.api("STREAM.SCHEMAS.SET.S", integers(1)))).isZero();
            for (int step = 0; step < STEPS; step++) {
                faults.beginStep();
                step();
                faults.bury();
            }
            faults.end(List.of("S"));
            faults.equal("after the faults");
            faults.assertNoDivergence();

            List<String> stored = Stored.payloads(nodes.stream("S"));
            assertThat(stored)
                    .hasSizeGreaterThanOrEqualTo(Math.max(1, acknowledged))
                    .isEqualTo(IntStream.rangeClosed(1, stored.size())
                            .mapToObj(Integer::toString)
                            .toList());
            int generation =
                    nodes.api("STREAM.SCHEMAS.GET.S", "").get("generation").asInt();
            assertThat(generation).isBetween(knownGeneration, sentGeneration);
            assertThat(nodes.request(5 * SECOND, "s.a", "x").payload())
                    .contains("schema violation: n v" + generation + " ");
            assertThat(nodes.stream("S").waiting()).isZero();
        }

        private void step() {
            switch (random.nextInt(20)) {
                case 0, 1 -> faults.checkpoint();
                case 2 -> faults.crash();
                case 3, 4, 5 -> faults.restart();
                case 6 -> faults.isolate();
                case 7 ->
                    nodes.cluster.disturb(random.nextBoolean() ? TestingSimCluster.GROUP : TestingSimCluster.OTHER);
                case 8 -> faults.move("S");
                case 9 -> faults.late();
                case 10 ->
                    nodes.nodes.values().forEach(node -> node.loops.schemaDelayNanos = random.nextLong(SECOND / 4));
                case 11, 12 -> change();
                default -> produce();
            }
        }

        private void change() {
            JsonNode now = ask("GET", "");
            if (now == null || error(now) != 0) {
                return;
            }
            assertThat(now.get("generation").asInt()).isGreaterThanOrEqualTo(knownGeneration);
            String expectation = "{\"expected_generation\":" + now.get("generation") + ",";
            JsonNode answer =
                    ask("SET", expectation + integers(++sentGeneration).substring(1));
            if (answer != null && error(answer) == 0) {
                knownGeneration = sentGeneration;
            }
        }

        private JsonNode ask(String verb, String body) {
            TestingSimNode.Message answer = nodes.request(SECOND, "$JS.API.STREAM.SCHEMAS." + verb + ".S", body);
            return answer == null || answer.payload().isEmpty() ? null : TestingSimNode.json(answer);
        }

        /** Sends again from a stale position, with an invalid message between any two. */
        private void produce() {
            TestingSimCluster.Inbox acks = nodes.new Inbox("acks.*");
            for (int n = Math.max(1, acknowledged - random.nextInt(3)); n <= acknowledged + 5; n++) {
                nodes.send("s.a", "acks." + n, "" + n, ProducerTest.headers("p", n, n - 1));
                nodes.send("s.a", null, "invalid");
            }
            nodes.cluster.run(random.nextLong(SECOND / 2));
            for (TestingSimNode.Message ack : acks.messages) {
                if (!ack.payload().isEmpty() && error(TestingSimNode.json(ack)) == 0) {
                    acknowledged = Math.max(
                            acknowledged, Integer.parseInt(ack.subject().substring("acks.".length())));
                }
            }
            acks.close();
        }
    }
}
