package io.penstock.movein;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import io.penstock.movein.server.RefusedException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Moves random streams and consumers while they change, and then reads both servers. {@code -Dmovein.first} and
 * {@code -Dmovein.count} choose the seeds.
 */
@Tag("wire")
class RandomMoveWireTest {
    private static final int MAX_CONCURRENT_SEEDS = 16;

    @Test
    void aMoveThatSucceedsKeepsTheMessagesAndWhatEachConsumerIsOwed(@TempDir Path folder) {
        int first = Integer.getInteger("movein.first", Integer.getInteger("test.seed", 1));
        int count = Integer.getInteger("movein.count", 6);
        Queue<String> failures = new ConcurrentLinkedQueue<>();
        try (TestingServers servers = new TestingServers(folder, count);
                ExecutorService threads = Executors.newFixedThreadPool(MAX_CONCURRENT_SEEDS)) {
            IntStream.range(first, first + count)
                    .forEach(seed -> threads.execute(() -> {
                        List<String> log = new ArrayList<>();
                        try (TestingAccount account = servers.nextAccount()) {
                            new Trial(account, new SplittableRandom(seed), log).play();
                        } catch (RuntimeException | Error e) {
                            failures.add("seed " + seed + ": " + e + "\nsteps: " + String.join("; ", log) + "\n");
                        }
                    }));
        }
        assertThat(failures).isEmpty();
    }

    private record Worker(String policy, String acks, NavigableMap<Long, Message> unacknowledged) {}

    private static final class Trial {
        private final TestingAccount account;
        private final SplittableRandom random;
        private final List<String> log;
        private final Map<String, Worker> workers = new TreeMap<>();
        private String retention;

        Trial(TestingAccount account, SplittableRandom random, List<String> log) {
            this.account = account;
            this.random = random;
            this.log = log;
        }

        void play() {
            retention = pick("limits", "limits", "limits", "limits", "interest", "workqueue");
            account.create(
                    "S",
                    logged(",'retention':'" + retention + "'," + setting() + "," + setting()
                            + pick("", "", ",'storage':'memory'", ",'compression':'s2'")
                            + pick("", "", "", ",'first_seq':50")
                            + pick("", ",'allow_msg_ttl':true")
                            + pick("", ",'allow_rollup_hdrs':true", ",'deny_purge':true")
                            + pick("", "", "", ",'consumer_limits':{'max_ack_pending':500}")));
            change(50, true);
            if (random.nextInt(4) > 0) {
                account.move(logged("--mirror-only"));
                change(30, true);
            }
            log.add("move");
            TestingCommand run = account.run(this::interfere);
            if (run.exit() != 0) {
                assertThat(run.output()).contains("the target lacks message", "S works at the origin as before");
                assertThat(account.origin.stream("S").at("/config/subjects/0").asText())
                        .isEqualTo("S.>");
                log.add("move again");
                run = account.run(_ -> {});
            }
            assertThat(run.exit()).as(run.output()).isZero();
            check(run.output());
        }

        private void interfere(String line) {
            if (line.equals("S: the mirror is current") || line.equals("S: consumers paused at the origin")) {
                log.add(line);
                change(8, !line.contains("paused"));
            } else if (line.equals("S: writes stopped")) {
                log.add(line);
                attempt(this::delete);
            }
        }

        private String pick(String... choices) {
            return choices[random.nextInt(choices.length)];
        }

        private String logged(String step) {
            log.add(step);
            return step;
        }

        private String subject() {
            return pick("S.a", "S.b", "S.c", "S.d");
        }

        private String setting() {
            return pick(
                    "'max_msgs':" + pick("-1", "5", "12"),
                    "'max_msgs_per_subject':" + pick("-1", "1", "2", "5"),
                    "'max_bytes':" + pick("-1", "600", "2000"),
                    "'max_msg_size':" + pick("-1", "20"),
                    "'max_age':" + pick("0", "3600000000000"),
                    "'discard':'" + pick("old", "new") + "'");
        }

        private long sequence() {
            return Math.max(1, account.origin.stream("S").at("/state/last_seq").asLong() - random.nextInt(10));
        }

        private void attempt(Runnable step) {
            try {
                step.run();
            } catch (RefusedException e) {
                log.add("refused: " + e.description());
            }
        }

        private void change(int steps, boolean delivering) {
            for (int i = 0; i < steps; i++) {
                String name = pick("c", "d", "e", "f");
                attempt(() -> {
                    switch (random.nextInt(delivering ? 30 : 22)) {
                        case 0, 1, 2 -> delete();
                        case 3 ->
                            account.api(
                                    "STREAM.PURGE.S",
                                    logged(pick("'filter':'" + subject() + "'", "'keep':6", "'seq':" + sequence())));
                        case 4, 5 -> account.edit("S", logged(setting()));
                        case 6, 7, 8 -> ack(name);
                        case 22 -> remove(name);
                        case 23, 24, 25, 26, 27, 28, 29 -> use(name);
                        default -> publish();
                    }
                });
            }
        }

        private void delete() {
            long sequence = sequence();
            log.add("delete " + sequence);
            account.delete("S", sequence);
        }

        private void publish() {
            Headers headers = new Headers();
            switch (random.nextInt(12)) {
                case 0 -> headers.put("Nats-Rollup", "sub");
                case 1 -> headers.put("Nats-TTL", pick("1h", "never"));
                case 2, 3 -> headers.put("Nats-Msg-Id", "id" + random.nextInt(20));
                default -> {}
            }
            String subject = subject();
            log.add(subject
                    + headers.keySet()
                    + account.publish(subject, headers).path("seq"));
        }

        private void use(String name) {
            Worker worker = workers.get(name);
            if (worker == null) {
                declare(name);
                return;
            }
            Map<Long, Message> messages = TestingAccount.fetch(account.origin, "S", name, 1 + random.nextInt(3));
            log.add(name + " gets " + messages.keySet());
            if (!worker.acks.equals("none")) {
                worker.unacknowledged.putAll(messages);
            }
        }

        private void declare(String name) {
            boolean queue = retention.equals("workqueue");
            String policy = queue
                    ? "all"
                    : pick("all", "new", "last", "last_per_subject", "by_start_sequence", "by_start_time");
            String acks = queue ? "explicit" : pick("explicit", "explicit", "all", "none");
            String start = switch (policy) {
                case "by_start_sequence" -> ",'opt_start_seq':" + (sequence() + 3);
                case "by_start_time" ->
                    ",'opt_start_time':'" + Instant.now().plusSeconds(3600L * random.nextInt(-1, 2)) + "'";
                default -> "";
            };
            String filter = pick(
                    "",
                    ",'filter_subject':'S.*'",
                    ",'filter_subject':'" + subject() + "'",
                    ",'filter_subjects':['S.a','S.b']");
            account.declare(
                    "S",
                    logged(name),
                    logged(",'deliver_policy':'" + policy + "','ack_policy':'" + acks + "'" + start + filter));
            workers.put(name, new Worker(policy, acks, new TreeMap<>()));
        }

        private void remove(String name) {
            if (workers.remove(name) != null) {
                account.origin.api(logged("CONSUMER.DELETE.S." + name), null);
            }
        }

        private void ack(String name) {
            Worker worker = workers.get(name);
            if (worker != null && !worker.unacknowledged.isEmpty()) {
                long sequence =
                        List.copyOf(worker.unacknowledged.keySet()).get(random.nextInt(worker.unacknowledged.size()));
                log.add(name + " acks " + sequence);
                account.ack(worker.unacknowledged.remove(sequence));
            }
        }

        private void check(String output) {
            Map<Long, JsonNode> stored = TestingAccount.stored(account.origin, "S");
            assertThat(TestingAccount.stored(account.target, "S")).isEqualTo(stored);
            JsonNode original = account.origin.stream("S");
            JsonNode copy = account.target.stream("S");
            assertThat(copy.at("/state/last_seq")).isEqualTo(original.at("/state/last_seq"));
            List<String> marked = List.of("subjects", "metadata");
            assertThat((Object) copy.withObjectProperty("config").remove(marked))
                    .isEqualTo(original.withObjectProperty("config").remove(marked));
            assertThat(account.target.consumers("S")).hasSize(workers.size());
            workers.forEach((name, worker) -> checkOwed(name, worker, stored.keySet(), output));
        }

        /** The origin shows what it owes by delivering it. */
        private void checkOwed(String name, Worker worker, Set<Long> stored, String output) {
            JsonNode info = account.origin.api("CONSUMER.INFO.S." + name, null);
            long floor = info.at("/ack_floor/stream_seq").asLong();
            Set<Long> owed =
                    new TreeSet<>(worker.unacknowledged.tailMap(floor, false).keySet());
            owed.retainAll(stored);
            account.origin.api("CONSUMER.PAUSE.S." + name, null);
            owed.addAll(TestingAccount.fetch(account.origin, "S", name, 400).keySet());

            Set<Long> offered = new TreeSet<>();
            account.target
                    .api("CONSUMER.STATUS.S." + name, null)
                    .path("pending")
                    .forEach(pending -> offered.add(pending.path("stream_seq").asLong()));
            offered.retainAll(stored);
            offered.addAll(TestingAccount.fetch(account.target, "S", name, 400).keySet());

            assertThat(owed).as("owed to %s", info).isSubsetOf(offered);
            offered.removeAll(owed);
            if (worker.policy.equals("last_per_subject") && output.contains("Superseded values may come too")) {
                offered.removeIf(sequence -> sequence > floor);
            }
            if (!offered.isEmpty()) {
                // After some removals nats-server ends a no_wait pull early. A pull that waits gets the rest.
                offered.removeAll(TestingAccount.pull(account.origin, "S", name, offered.size(), false)
                        .keySet());
            }
            assertThat(offered).as("not owed to %s", info).isEmpty();
        }
    }
}
