package io.penstock.jetstream.sourcing;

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
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.SubjectState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Mirrors, sources, counters and schedules on three nodes that die, are cut off and lead in turn, while origins and copies
 * move between groups. Every message is copied once and in order, and every schedule fires once for each time.
 * The mirror allows TTLs only from some step on, and must end with the messages of its origin, which erases some.
 */
@Tag("generated")
class SourcingSimulationTest {
    private static final int STEPS = 100;
    private static final Map<String, String> STREAMS = new TreeMap<>(Map.of(
            "LOG", "'subjects':['log.*'],'allow_msg_ttl':true",
            "QUEUE", "'subjects':['queue'],'retention':'workqueue'",
            "MIRROR", "'mirror':{'name':'LOG'}",
            "ALL",
                    "'sources':[{'name':'MIRROR','filter_subject':'log.0'},{'name':'QUEUE'}],'max_msgs':6,'discard':'new'",
            "COUNT", "'subjects':['count'],'allow_msg_counter':true,'max_msgs_per_subject':1",
            "SUM", "'sources':[{'name':'COUNT'}],'allow_msg_counter':true",
            "TIMED", "'subjects':['timed.>'],'allow_msg_schedules':true"));

    /** Counters and schedules cannot be archived, and the test reads ALL while the object store fails. */
    private static final List<String> ARCHIVED = List.of("LOG", "QUEUE", "MIRROR");

    @Test
    void copiesAndFiresExactlyOnce() {
        Seeds.play("sourcing", 60, seed -> new Run(seed).play());
    }

    @Test
    void copiesArchivedStreamsExactlyOnce() {
        Seeds.play("sourcing-archived", 4, seed -> {
            Run run = new Run(seed);
            run.faults.withArchive(run::play);
        });
    }

    private static final class Run {
        private final TestingSimCluster nodes;
        private final TestingFaults faults;
        private final Random random;

        /** What was acknowledged, by subject and in order. */
        private final Map<String, List<String>> published = new HashMap<>();

        /** What was read from ALL before it was purged, by sequence. */
        private final TreeMap<Long, StoredMessage> taken = new TreeMap<>();

        private final List<String> oneShots = new ArrayList<>();
        private long total;
        private int values;

        Run(int seed) {
            nodes = new TestingSimCluster(seed);
            faults = new TestingFaults(nodes);
            random = nodes.cluster.random();
        }

        void play() {
            STREAMS.forEach((name, config) -> {
                if (ARCHIVED.contains(name)) {
                    faults.create(name, json(config));
                } else {
                    nodes.create(name, json(config));
                }
            });
            send("timed.every", "", "Nats-Schedule", "@every 2s", "Nats-Schedule-Target", "timed.out.every");
            send(
                    "timed.cron",
                    "",
                    "Nats-Schedule",
                    "*/3 * * * * *",
                    "Nats-Schedule-Time-Zone",
                    "Asia/Kolkata",
                    "Nats-Schedule-Target",
                    "timed.out.cron");
            int ttlsFrom = random.nextInt(STEPS);
            for (int step = 0; step < STEPS; step++) {
                faults.beginStep();
                if (step == ttlsFrom) {
                    StreamAssignment mirror = nodes.assignments.streams.get("MIRROR");
                    nodes.assign(
                            "MIRROR",
                            mirror.config().toBuilder().allowMsgTtl(true).build(),
                            mirror.group(),
                            mirror.target());
                }
                step();
                faults.bury();
            }
            end();
        }

        private void step() {
            switch (random.nextInt(30)) {
                case 0, 1, 2, 3 -> publish("log." + random.nextInt(2));
                case 4, 5, 6 -> publish("queue");
                case 7, 8 -> count();
                case 9, 10 -> scheduleOnce();
                case 11, 12 -> take();
                case 13, 14, 15 -> nodes.cluster.run(random.nextLong(2 * SECOND));
                case 16 -> faults.checkpoint();
                case 17 -> faults.crash();
                case 18, 19, 20 -> faults.restart();
                case 21 -> faults.isolate();
                case 22 ->
                    nodes.cluster.disturb(random.nextBoolean() ? TestingSimCluster.GROUP : TestingSimCluster.OTHER);
                case 23 -> faults.compare();
                case 24 -> faults.late();
                case 25, 26 -> erase();
                default -> faults.move(List.copyOf(STREAMS.keySet()).get(random.nextInt(STREAMS.size())));
            }
        }

        /** Publishes until it is acknowledged. */
        private void send(String subject, String payload, String... headers) {
            String[] withId = Stream.concat(Stream.of("Nats-Msg-Id", "id" + values++), Stream.of(headers))
                    .toArray(String[]::new);
            for (int tries = 0; ; tries++) {
                Message answer = nodes.request(SECOND, subject, payload, withId);
                faults.bury();
                if (answer != null && answer.isVerdict()) {
                    assertThat(error(TestingSimNode.json(answer)))
                            .as(answer.payload())
                            .isZero();
                    return;
                }
                if (tries == 5) {
                    faults.dangerous(false);
                    faults.restart();
                }
                assertThat(tries)
                        .as(() -> "tries on " + subject + nodes.describe())
                        .isLessThan(100);
            }
        }

        private void publish(String subject) {
            String value = "v" + values;
            send(subject, value, "Nats-TTL", subject.equals("log.1") && random.nextBoolean() ? "5s" : "");
            published.computeIfAbsent(subject, _ -> new ArrayList<>()).add(value);
        }

        /** No source copies this subject, so only the mirror has to follow. */
        private void erase() {
            StreamLeader log = nodes.stream("LOG");
            SubjectState held = log == null ? null : log.machine().store().subject("log.1");
            if (held != null) {
                nodes.request(SECOND / 2, "$JS.API.STREAM.MSG.DELETE.LOG", json("{'seq':" + held.lastSequence() + "}"));
            }
        }

        private void count() {
            int increment = random.nextInt(-5, 20);
            send("count", "", "Nats-Incr", Integer.toString(increment));
            total += increment;
        }

        private void scheduleOnce() {
            String value = "v" + values;
            String time = GoTime.format(nodes.cluster.now() + random.nextLong(3 * SECOND));
            send("timed.at." + value, value, "Nats-Schedule", "@at " + time, "Nats-Schedule-Target", "timed.out.once");
            oneShots.add(value);
        }

        /** Makes room in ALL, which also removes every trace of its sources' positions from the messages. */
        private void take() {
            StreamLeader all = nodes.stream("ALL");
            List<StoredMessage> held = all == null ? List.of() : Stored.messages(all);
            held.forEach(message -> taken.put(message.sequence(), message));
            if (!held.isEmpty()) {
                nodes.request(
                        SECOND / 2,
                        "$JS.API.STREAM.PURGE.ALL",
                        json("{'seq':" + (held.getLast().sequence() + 1) + "}"));
            }
        }

        private void end() {
            faults.end(STREAMS.keySet());
            int expected = published.getOrDefault("log.0", List.of()).size()
                    + published.getOrDefault("queue", List.of()).size();
            for (int round = 0; round < 30 && taken.size() < expected; round++) {
                take();
                nodes.cluster.run(SECOND / 2);
            }
            take();
            faults.assertNoDivergence();
            take();
            nodes.settle();
            faults.equal("in the end");

            assertThat(messages("MIRROR"))
                    .usingRecursiveFieldByFieldElementComparator()
                    .isEqualTo(messages("LOG"));
            for (String subject : List.of("log.0", "queue")) {
                assertThat(on(subject, taken.values()).map(Stored::payload))
                        .as("sourced from " + subject)
                        .isEqualTo(published.getOrDefault(subject, List.of()));
            }
            assertThat(messages("QUEUE")).as("left in the work queue").isEmpty();
            if (!messages("COUNT").isEmpty()) {
                assertThat(Stored.payload(messages("SUM").getLast())).isEqualTo(json("{'val':'" + total + "'}"));
            }
            assertThat(on("timed.out.once", messages("TIMED"))
                            .map(Stored::payload)
                            .toList())
                    .containsExactlyInAnyOrderElementsOf(oneShots);
            checkRepeating("timed.out.every");
            checkRepeating("timed.out.cron");
        }

        /** Each firing names the time of the next, which comes no earlier, and the last one is still to come. */
        private void checkRepeating(String subject) {
            long due = 0;
            for (StoredMessage firing : on(subject, messages("TIMED")).toList()) {
                long next = GoTime.nanos(GoTime.parse(Stored.header(firing, "Nats-Schedule-Next")));
                assertThat(firing.timestampNanos())
                        .as("time of a firing on " + subject)
                        .isGreaterThanOrEqualTo(due);
                assertThat(next).as("time after a firing on " + subject).isGreaterThan(due);
                due = next;
            }
            assertThat(due).as("next firing on " + subject).isGreaterThan(nodes.cluster.now() - SECOND);
        }

        private static Stream<StoredMessage> on(String subject, Collection<StoredMessage> messages) {
            return messages.stream().filter(message -> message.subject().equals(subject));
        }

        private List<StoredMessage> messages(String stream) {
            nodes.cluster.runUntil(() -> nodes.stream(stream) != null, 30 * SECOND);
            return Stored.messages(nodes.stream(stream));
        }
    }
}
