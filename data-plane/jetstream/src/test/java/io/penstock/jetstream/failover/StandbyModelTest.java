package io.penstock.jetstream.failover;

import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.penstock.jetstream.Seeds;
import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingFaults;
import io.penstock.jetstream.TestingSchemas;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.config.Promotion;
import io.penstock.jetstream.consumer.deadletter.LetterRequest;
import io.penstock.jetstream.failover.standby.FailoverMirror;
import io.penstock.jetstream.failover.wire.StandbyStatus;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.TestingPicture;
import io.penstock.jetstream.state.TestingStates;
import io.penstock.jetstream.state.consumer.DeadLetterState;
import io.penstock.jetstream.state.cut.CutHead;
import io.penstock.jetstream.state.cut.KeptCut;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.jetstream.ProducerHeaders;
import io.penstock.schema.Binding;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An origin gets every kind of operation while nodes die, leaders change, both streams move and the link loses messages.
 * The link then fails at a random moment, and the promoted standby must be what the origin was at its last cut. Its dead
 * letters must be in their own standby, and a standby with extra history must have no deleted message.
 */
@Tag("generated")
class StandbyModelTest {
    private static final int STEPS = 120;
    private static final List<String> STREAMS = List.of("S", "M", "DEAD", "UP", "DEAD_M", "HISTORY");
    private static final List<String> KINDS = List.of(
            "'allow_msg_schedules':true,'max_msgs':40",
            "'sources':[{'name':'UP'}],'max_age':20000000000",
            "'retention':'workqueue','sources':[{'name':'UP'}],'max_msgs':20",
            "'retention':'interest','allow_msg_schedules':true",
            "'max_msgs_per_subject':2,'subject_delete_marker_ttl':2000000000",
            "'retention':'workqueue','discard':'new','max_msgs_per_subject':3,'discard_new_per_subject':true");

    @Test
    void aPromotionYieldsTheOriginsStateAtTheLastCut() {
        Seeds.play("standby", 12, seed -> new Run(seed).play());
    }

    @Test
    void alsoWhenBothStreamsAreArchived() {
        Seeds.play("archived standby", 2, seed -> {
            Run run = new Run(seed * KINDS.size());
            run.faults.withArchive(run::play);
        });
    }

    @Test
    void alsoWhenTheStandbyKeepsLaterMessages() {
        assertThat(IntStream.rangeClosed(1, 100)
                        .filter(seed -> new Run(seed).playCycle())
                        .limit(3))
                .as("seeds in which this standby of the cycle keeps messages")
                .hasSize(3);
    }

    /** In this seed the origin leaves its group while an expiry is scheduled. */
    @Test
    void noExpiryRunsAfterAStreamHasMoved() {
        assertThatCode(() -> new Run(301).play()).doesNotThrowAnyException();
    }

    /** A kind of state that no operation makes would be compared in vain. */
    @Test
    void theOperationsMakeEveryPartOfTheState() {
        Map<String, Boolean> made = new TreeMap<>();
        for (int seed = 1; seed <= 12 && (made.isEmpty() || made.containsValue(false)); seed++) {
            new Run(seed).play().forEach((part, value) -> made.merge(part, !value.isEmpty(), Boolean::logicalOr));
        }
        assertThat(made).doesNotContainValue(false);
    }

    private static final class Run {
        private final TestingSimCluster nodes;
        private final TestingFaults faults;
        private final Random random;
        private final String kind;
        private final Map<Long, Map<String, String>> cuts = new HashMap<>();
        private final List<Long> deleted = new ArrayList<>();
        private String identity;
        private int lossPercent;
        private boolean deadLettersUncopied;
        private boolean originUncopied;

        /** How many more replies the link carries. */
        private int repliesLeft = Integer.MAX_VALUE;

        private int count;

        Run(int seed) {
            nodes = new TestingSimCluster(seed);
            faults = new TestingFaults(nodes);
            random = nodes.cluster.random();
            kind = KINDS.get(seed % KINDS.size());
            nodes.router.link = this::carries;
        }

        private boolean carries(String node, String subject, byte[] payload) {
            if (!subject.contains(".letters.")) {
                boolean cutOff = originUncopied
                        ? subject.endsWith(".LETTERS.S")
                        : deadLettersUncopied && subject.endsWith(".LETTERS.DEAD");
                return !(cutOff && LetterRequest.isForFailover(payload));
            }
            long id = TestingOffers.idIn(payload, identity);
            StreamLeader origin = id == 0 ? null : nodes.nodes.get(node).stream("S");
            if (origin != null) {
                cuts.put(id, picture(origin.machine()));
            }
            return repliesLeft-- > 0 && random.nextInt(100) >= lossPercent;
        }

        private Map<String, String> picture(StreamMachine stream) {
            return TestingPicture.of(stream, !faults.archives());
        }

        Map<String, String> play() {
            create();
            for (int step = 0; step < STEPS; step++) {
                step();
            }
            // The standby must catch up from wherever the faults have left it.
            calm();
            assertThat(deleted)
                    .noneMatch(sequence ->
                            nodes.stream("HISTORY").machine().store().storedSize(sequence) > 0);
            deadLettersUncopied = random.nextInt(3) == 0;
            repliesLeft = random.nextInt(deadLettersUncopied ? 400 : 150);
            while (repliesLeft > 0) {
                step();
            }
            return promoteAndCompare();
        }

        /** Jobs die and are redriven during outages, which makes a cycle of waits. Returns whether the standby kept messages. */
        boolean playCycle() {
            create();
            for (int outage = 0; outage < 2 && !keepsLaterMessages(); outage++) {
                calm();
                // The dead letters' standby waits first, so it can be the one that commits first.
                originUncopied = true;
                for (int step = 0; step < STEPS / 4; step++) {
                    publish();
                    work();
                }
                terminateJobs();
                api("CONSUMER.REDRIVE.S.c0", "{'all':true}");
                nodes.cluster.run(random.nextLong(3 * SECOND, 6 * SECOND));
                terminateJobs();
                IntStream.range(0, STEPS / 8).forEach(_ -> publish());
                originUncopied = false;
                long end = nodes.cluster.now() + 30 * SECOND;
                nodes.cluster.runUntil(() -> keepsLaterMessages() || nodes.cluster.now() > end, 60 * SECOND);
            }
            boolean keeps = keepsLaterMessages();
            repliesLeft = 0;
            faults.checkpoint();
            faults.crash();
            var _ = promoteAndCompare();
            return keeps;
        }

        private void terminateJobs() {
            for (Message job = next(0); job != null; job = next(0)) {
                nodes.send(job.reply(), null, "+TERM");
            }
            nodes.cluster.run(SECOND);
        }

        private boolean keepsLaterMessages() {
            return kept("M")
                    > nodes.stream("M").machine().features().standby().cut().last();
        }

        private Map<String, String> promoteAndCompare() {
            calm();
            DeadLetterState letters = nodes.stream("M").machine().consumer("c0").deadLetters();
            assertThat(lastLetterUpTo(letters == null ? 0 : letters.stored()))
                    .as("dead letters that have left the standby")
                    .isLessThanOrEqualTo(kept("DEAD_M"));
            StandbyStatus status = status("M");
            Map<String, String> expected = cuts.get(
                    nodes.stream("M").machine().features().standby().cut().id());
            assertThat(expected).as("the last cut is one that the origin took").isNotNull();
            assertThat(status.gap() + status.missingConsumers()).isZero();
            if (keepsLaterMessages()) {
                assertPromotedWithKept(status, expected);
            } else {
                assertThat(picture(promote(status))).containsAllEntriesOf(expected);
            }
            faults.assertNoDivergence();
            return expected;
        }

        /** A standby that waits in a cycle also keeps the messages of a later cut. */
        private void assertPromotedWithKept(StandbyStatus status, Map<String, String> committed) {
            long last = status.lastSequence();
            long kept = kept("M");
            CutHead head = KeptCut.read(
                            nodes.stream("M").machine().features().standby().dormant(KeptCut.NAME))
                    .head();
            Map<String, String> later = cuts.get(head.id());
            StreamMachine stream = promote(status);
            Map<String, String> promoted = picture(stream);
            Map<String, String> expected = TestingPicture.withKept(committed, last, later, head.last(), stream);
            // Messages of an abandoned cut stay too, and all of them may raise the limit.
            assertThat(TestingPicture.rows(later.get("messages"), s -> s > last).lines())
                    .isSubsetOf(promoted.get("messages").lines().toList());
            promoted.compute("messages", (_, rows) -> TestingPicture.rows(rows, s -> s <= last));
            expected.compute(
                    "configuration",
                    (_, text) -> text.replaceFirst(
                            "maxMsgs=-?\\d+", "maxMsgs=" + status.promoted().maxMsgs()));
            assertThat(promoted).containsAllEntriesOf(expected);
            assertThat(List.of(last + 1, kept)).allMatch(sequence -> TestingPicture.isTtlUnread(stream, sequence));
        }

        private long kept(String standby) {
            return nodes.stream(standby).machine().features().standby().kept().orElse(0);
        }

        /** A standby that waits in a cycle never gets the dead letters that were redriven meanwhile. */
        private long lastLetterUpTo(long stored) {
            return nodes.stream("DEAD").machine().store().lastSequence(SubjectFilter.ALL, stored);
        }

        private void create() {
            nodes.create("UP", json("'subjects':['up']"));
            nodes.create("DEAD", json("'subjects':['dead']"));
            faults.create(
                    "S",
                    json(
                            "'subjects':['s.>'],'allow_msg_ttl':true,'allow_rollup_hdrs':true,'allow_atomic':true,'duplicate_window':15000000000,"
                                    + kind));
            identity = nodes.stream("S").identity();
            if (kind.contains("interest")) {
                listUnclaimed();
            } else if (kind.contains("workqueue") && kind.contains("sources")) {
                // The queue holds finished jobs for this copy, which never connects.
                nodes.createConsumer(
                        "S",
                        "lagging",
                        json("'sourcing':true,'ack_policy':'flow_control','deliver_subject':'lagging'"));
            }
            // None of these limits may have an effect.
            String archive = faults.archives() ? ",'penstock.archive_after':'1s'" : "";
            nodes.create(
                    "M",
                    json(
                            "'mirror':{'name':'S'},'max_msgs':1,'max_msgs_per_subject':1,'max_age':1000000000,'metadata':{'penstock.failover':'true'"
                                    + archive + "}"));
            nodes.create("DEAD_M", json(TestingFailover.mirrorOf("DEAD")));
            nodes.create("HISTORY", json(TestingFailover.mirrorOf("S")));
            consumer(0);
            consumer(1);
        }

        /** Stands for a restore, which has a thread of its own. */
        private void listUnclaimed() {
            nodes.settle();
            nodes.nodes.values().stream()
                    .flatMap(node -> node.groups.stream())
                    .flatMap(group -> group.engine.streams().all().stream())
                    .filter(stream -> stream.config().name().equals("S"))
                    .forEach(stream -> TestingStates.unclaimEveryThird(stream, 1_000));
            nodes.runWithCheckpoints(1);
        }

        private void step() {
            faults.beginStep();
            switch (random.nextInt(10)) {
                case 0, 1, 2, 3 -> publish();
                case 4, 5 -> work();
                case 6 -> manage();
                case 7 -> nodes.cluster.run(random.nextLong(2 * SECOND));
                default -> disturb();
            }
            nodes.cluster.run(random.nextLong(SECOND / 20));
            faults.bury();
        }

        private String subject() {
            return "s." + random.nextInt(3) + "." + random.nextInt(3);
        }

        private void send(String subject, String... headers) {
            // Large messages make cuts of several pages.
            nodes.send(subject, null, ++count + " ".repeat(random.nextInt(12) == 0 ? 50_000 : 0), headers);
        }

        private void publish() {
            switch (random.nextInt(10)) {
                case 0 -> send("up");
                case 1 ->
                    send(subject(), "Nats-TTL", List.of("2s", "1h", "never").get(random.nextInt(3)));
                case 2 -> send(subject(), "Nats-Rollup", random.nextInt(10) == 0 ? "all" : "sub");
                case 3 ->
                    send(
                            "s.0.timer" + random.nextInt(3),
                            "Nats-Schedule",
                            random.nextBoolean() ? "@every 7s" : "@every 1h",
                            "Nats-Schedule-Target",
                            subject());
                case 4 ->
                    send(
                            subject(),
                            ProducerHeaders.PRODUCER,
                            "p" + random.nextInt(3),
                            ProducerHeaders.SEQUENCE,
                            Integer.toString(count + 1));
                case 5 -> {
                    String id = "b" + count;
                    for (int i = 1; i < 5; i++) {
                        send(subject(), "Nats-Batch-Id", id, "Nats-Batch-Sequence", Integer.toString(i));
                    }
                    send(subject(), "Nats-Batch-Id", id, "Nats-Batch-Sequence", "5", "Nats-Batch-Commit", "1");
                }
                default -> send(subject(), "Nats-Msg-Id", "i" + random.nextInt(40));
            }
        }

        /** Null when the consumer has no job. */
        private Message next(int consumer) {
            Message job = api("CONSUMER.MSG.NEXT.S.c" + consumer, "{'batch':1,'no_wait':true}");
            return job != null && job.status().isEmpty() && job.reply() != null ? job : null;
        }

        private void work() {
            Message job = next(random.nextInt(3));
            if (job != null) {
                nodes.send(
                        job.reply(),
                        null,
                        List.of("+ACK", "+ACK", "-NAK", "+TERM", "+WPI").get(random.nextInt(5)));
            }
        }

        private void consumer(int number) {
            String more = List.of(
                            "'max_deliver':2,'metadata':{'penstock.dead_letter_subject':'dead'}",
                            "'max_deliver':2,'metadata':{'penstock.key_token':'3'}",
                            "'deliver_policy':'" + (kind.contains("workqueue") ? "all'" : "last_per_subject'"))
                    .get(number);
            api(
                    "CONSUMER.CREATE.S.c" + number,
                    "{'stream_name':'S','config':{'durable_name':'c%d','filter_subject':'s.%d.*','ack_policy':'explicit','ack_wait':%d,%s}}"
                            .formatted(number, number, random.nextLong(1, 20) * SECOND, more));
        }

        private void manage() {
            int sequence = 1 + random.nextInt(count + 1);
            switch (random.nextInt(12)) {
                case 0, 1 -> consumer(random.nextInt(3));
                case 2 -> api("CONSUMER.DELETE.S.c" + random.nextInt(1, 3), "");
                case 3 -> api("CONSUMER.RESET.S.c" + random.nextInt(3), "");
                case 4, 5 -> api("CONSUMER.REDRIVE.S.c0", "{'all':true}");
                case 6 -> delete();
                case 7 ->
                    api(
                            "STREAM.PURGE.S",
                            "{'filter':'s.%d.*','keep':%d}".formatted(random.nextInt(3), random.nextInt(3)));
                case 8 -> api("STREAM.PURGE.S", "{'seq':" + sequence + "}");
                case 9 -> api("STREAM.PURGE.S", "{'filter':'s.0.timer" + random.nextInt(3) + "'}");
                case 10 ->
                    api(
                            "STREAM.SCHEMAS.SET.S",
                            TestingSchemas.request(++count, "s.checked", Binding.Mode.REJECT, "{'type':'integer'}"));
                default -> {
                    StreamAssignment origin = nodes.assignments.streams.get("S");
                    nodes.assign(
                            "S",
                            origin.config().toBuilder()
                                    .maxMsgs(random.nextInt(5, 60))
                                    .build(),
                            origin.group(),
                            origin.target());
                }
            }
        }

        private void delete() {
            StreamLeader origin = nodes.stream("S");
            long sequence =
                    origin == null ? 1 : origin.machine().store().state().lastSequence() - random.nextInt(5);
            Message answer =
                    api("STREAM.MSG.DELETE.S", "{'seq':" + sequence + ",'no_erase':" + (sequence % 2 == 0) + "}");
            if (answer != null && answer.payload().contains(json("'success':true"))) {
                deleted.add(sequence);
            }
        }

        private Message api(String subject, String body) {
            return nodes.request(SECOND / 10, "$JS.API." + subject, json(body));
        }

        private void disturb() {
            switch (random.nextInt(14)) {
                case 0, 1 -> lossPercent = List.of(0, 0, 0, 20, 100).get(random.nextInt(5));
                case 2, 3 -> faults.checkpoint();
                case 4 -> faults.crash();
                case 5, 6, 7, 8, 9 -> faults.restart();
                case 10 -> faults.isolate();
                case 11 ->
                    nodes.cluster.disturb(random.nextBoolean() ? TestingSimCluster.GROUP : TestingSimCluster.OTHER);
                case 12 -> faults.compare();
                default -> faults.move(random.nextBoolean() ? "S" : "M");
            }
        }

        private void calm() {
            lossPercent = 0;
            faults.end(STREAMS);
            if (repliesLeft > 0) {
                long since = nodes.cluster.now();
                nodes.cluster.pollUntil(
                        () -> Stream.of("M", "HISTORY")
                                .allMatch(name -> nodes.stream(name) != null
                                        && status(name).cutAt() > since),
                        120 * SECOND);
                nodes.settle();
            }
            faults.equal("after the faults");
        }

        private StandbyStatus status(String standby) {
            return nodes.stream(standby).feature(FailoverMirror.class).status();
        }

        /** Returns the stream just after the promoting record. The simulation has one region, so no name is taken over. */
        private StreamMachine promote(StandbyStatus status) {
            StreamAssignment standby = nodes.assignments.streams.get("M");
            StreamMachine machine = nodes.stream("M").machine();
            nodes.assign("M", new Promotion("OLD", 1, List.of("OLD")).setIn(status.promoted()), standby.group(), "");
            nodes.cluster.runUntil(() -> machine.config().mirror() == null, 20 * SECOND);
            return machine;
        }
    }
}
