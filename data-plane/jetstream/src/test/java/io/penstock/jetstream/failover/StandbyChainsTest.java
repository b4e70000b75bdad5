package io.penstock.jetstream.failover;

import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.config;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.Seeds;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingRegions;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.DeadLetterState;
import io.penstock.jetstream.state.cut.StandbyState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Jobs die, are redriven and are sourced along chains and cycles of queues, while standbys lose their origins. No job is
 * finished, so at every moment a promotion of all standbys must yield them all.
 */
@Tag("generated")
class StandbyChainsTest {
    @Test
    void aPromotionAtAnyMomentKeepsEveryJob() {
        Seeds.play("standby chains", 20, seed -> Run.generated(seed).promote());
    }

    @Test
    void theStandbysCatchUpOnceTheRedrivenJobsAreAnswered() {
        Seeds.play(
                "standby chains that catch up", 10, seed -> Run.generated(-seed).catchUp());
    }

    @Test
    void aRedriveToAQueueWhoseStandbyWaitsItself() {
        Run run = new Run(1, 2, 0);
        run.terminate(0, 1);
        run.terminate(1, 1);
        run.settle();
        run.disconnect();
        run.redrive(0, "");
        run.redrive(1, "");
        run.reconnect("Q1", "Q2");
        run.promote();
    }

    @Test
    void aJobThatPassesThreeQueuesAndEndsInAConsumer() {
        Run run = new Run(1, 2, 0);
        run.disconnect();
        run.terminate(0, 1);
        run.redrive(0, ",'subject':'job.1'");
        run.terminate(1, 3);
        run.redrive(1, "");
        run.terminate(2, 1);
        run.reconnect("Q0", "Q1", "Q2");
        run.catchUp();
    }

    /** Queue Qn has the standby Mn. Its consumer c takes job.n and lets jobs die, and its consumer out feeds a source. */
    private static final class Run extends TestingFailover {
        private final Random random = new Random(0);
        private final List<Integer> queues;
        private final List<String> jobs = new ArrayList<>();
        private final Set<String> unprotected = new TreeSet<>();
        private boolean watching = true;

        static Run generated(int seed) {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            int size = 3 + random.nextInt(2);
            Run run = new Run(IntStream.range(0, size)
                    .map(n -> (n + 1 + random.nextInt(size - 1)) % size)
                    .toArray());
            run.random.setSeed(random.nextLong());
            for (int outages = 1 + random.nextInt(2); outages > 0; outages--) {
                run.outage();
            }
            return run;
        }

        /** @param deadLetters for each queue, the one that takes its dead letters */
        Run(int... deadLetters) {
            queues = IntStream.range(0, deadLetters.length).boxed().toList();
            for (int n : queues) {
                west.stream("Q" + n, settings(n));
                east.stream("M" + n, mirrorOf("Q" + n));
            }
            for (int n : queues) {
                west.consumer(
                        "Q" + n,
                        "c",
                        "'filter_subject':'job.%d','metadata':{'penstock.dead_letter_subject':'dead.%d'}"
                                .formatted(n, deadLetters[n]));
                sourceConsumer("Q" + n, "out." + n);
                for (String subject : List.of("job.", "job.", "out.")) {
                    jobs.add("j" + jobs.size());
                    west.json(subject + n, jobs.getLast());
                }
            }
            settle();
            watch();
        }

        void disconnect() {
            regions.cut(eastRegion);
            queues.forEach(n -> regions.gateways.deaf.add("Q" + n));
        }

        void reconnect(String... origins) {
            regions.gateways.heal();
            List.of(origins).forEach(regions.gateways.deaf::remove);
            regions.run(30 * SECOND);
        }

        void redrive(int n, String more) {
            west.ok("CONSUMER.REDRIVE.Q" + n + ".c", "{'all':true" + more + "}");
            settle();
        }

        private static String settings(int n) {
            return "'retention':'workqueue','subjects':['job.%d','dead.%d','out.%d']".formatted(n, n, n);
        }

        private int other(int n) {
            return (n + 1 + random.nextInt(queues.size() - 1)) % queues.size();
        }

        /** The standbys reach their origins again one by one. */
        private void outage() {
            disconnect();
            operate(4 + random.nextInt(12));
            regions.gateways.heal();
            while (!regions.gateways.deaf.isEmpty()) {
                if (regions.gateways.deaf.remove("Q" + random.nextInt(queues.size()))) {
                    operate(random.nextInt(3));
                    regions.run(random.nextLong(8 * SECOND));
                }
            }
        }

        private void operate(int times) {
            for (int i = 0; i < times; i++) {
                int n = random.nextInt(queues.size());
                String redrive = "CONSUMER.REDRIVE.Q" + n + ".c";
                switch (random.nextInt(12)) {
                    case 0, 1 -> west.api(redrive, "{'all':true}");
                    case 2, 3, 4 -> west.api(redrive, "{'all':true,'subject':'job." + other(n) + "'}");
                    case 5 -> source(n, other(n));
                    case 6 -> eastRegion.restart();
                    default -> terminate(n, 1 + random.nextInt(3));
                }
                regions.run(random.nextLong(SECOND / 2));
            }
        }

        void terminate(int n, int most) {
            pull(west, "Q" + n + ".c", most).forEach(job -> west.request(job.reply(), "+TERM"));
        }

        private void source(int from, int to) {
            west.ok("STREAM.UPDATE.Q" + to, config("Q" + to, settings(to) + sourceThroughConsumer("Q" + from)));
            settle();
            west.ok("STREAM.UPDATE.Q" + to, config("Q" + to, settings(to)));
        }

        private void watch() {
            if (watching) {
                List<String> held = queues.stream()
                        .flatMap(n -> held(eastRegion, "M" + n).stream())
                        .toList();
                jobs.stream().filter(job -> !held.contains(job)).forEach(unprotected::add);
                regions.loop.schedule(SECOND / 50, this::watch);
            }
        }

        /** The jobs that a stream has, or would have after its promotion. */
        private static List<String> held(TestingRegions.Region region, String name) {
            StreamMachine stream = machine(region, name);
            StandbyState standby = stream.features().standby();
            long last = standby.takesCuts() ? standby.kept().orElseThrow() : Long.MAX_VALUE;
            List<String> held = new ArrayList<>();
            Stored.messages(stream.store()).stream()
                    .filter(message -> message.sequence() <= last)
                    .forEach(message -> held.add(Stored.payload(message)));
            DeadLetterState letters = stream.consumer("c").deadLetters();
            if (letters != null) {
                letters.redriven().forEach(job -> held.add(new String(job.payload(), StandardCharsets.UTF_8)));
            }
            return held;
        }

        void promote() {
            regions.run(random.nextLong(5 * SECOND));
            regions.cut(westRegion);
            watching = false;
            assertThat(unprotected).isEmpty();
            queues.forEach(n -> east.ok("STREAM.PROMOTE.M" + n, ""));
            regions.run(10 * SECOND);
            assertThat(queues).flatMap(n -> held(eastRegion, "M" + n)).containsAll(jobs);
        }

        void catchUp() {
            regions.run(10 * SECOND);
            queues.forEach(n -> terminate(n, jobs.size()));
            regions.run(60 * SECOND);
            assertThat(unprotected).isEmpty();
            for (int n : queues) {
                assertThat(east.info("M" + n).at("/failover/error").asText()).isEmpty();
                assertThat(held(eastRegion, "M" + n)).isEqualTo(held(westRegion, "Q" + n));
            }
        }
    }
}
