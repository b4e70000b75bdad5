package io.penstock.jetstream.repair;

import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.consensus.Checkpointed;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingCheckpoint;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimCluster.Node;
import io.penstock.jetstream.group.CheckpointParts;
import io.penstock.jetstream.group.GroupName;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.jetstream.LostMessages;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.CorruptRecordException;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.disk.TestingDisk;
import io.penstock.storage.store.CopyThrottle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Damage that nobody has noticed yet does not spread with copies; where no replica is sound, all else goes on. */
class DamagedCopyTest {
    private final TestingSimCluster nodes = new TestingSimCluster(29);
    private int published;

    @BeforeEach
    void fill() {
        nodes.create("S", "\"subjects\":[\"s.>\"]");
        publish(200);
        checkpoint();
    }

    private static String payload(long sequence) {
        return "<message " + sequence + ">";
    }

    private void publish(int count) {
        for (int i = 0; i < count; i++) {
            published++;
            assertThat(nodes.publish("s.1", payload(published), "id" + published)
                            .path("seq")
                            .asInt())
                    .isEqualTo(published);
        }
    }

    /** Everything is in the files of the nodes that run, and their logs are cut. */
    private void checkpoint() {
        nodes.cluster.run(SECOND);
        nodes.nodes.values().forEach(Node::checkpoint);
        nodes.cluster.run(SECOND);
    }

    private void flip(String node, long sequence) {
        TestingDisk disk = nodes.disks.get(node);
        for (Path file : disk.files()) {
            byte[] bytes = disk.bytes(file);
            int at = new String(bytes, ISO_8859_1).indexOf(payload(sequence));
            if (at >= 0 && file.toString().endsWith(".seg") && !file.toString().contains("/.")) {
                // In place, so that a node that has the file open sees it too.
                try (DiskFile open = disk.open(file)) {
                    open.writeFully(ByteBuffer.wrap(new byte[] {(byte) (bytes[at + 1] ^ 16)}), at + 1);
                    open.force();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                return;
            }
        }
        throw new AssertionError("no file of " + node + " has message " + sequence);
    }

    private void scrub(String node) {
        try {
            nodes.nodes.get(node).groups.getFirst().stores.scrub(read -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Long> unreadable(StreamMachine stream) {
        List<Long> unreadable = new ArrayList<>();
        for (long sequence = 1; sequence <= published; sequence++) {
            try {
                StoredMessage message = stream.store().load(sequence);
                if (message == null || !new String(message.payload(), ISO_8859_1).equals(payload(sequence))) {
                    unreadable.add(sequence);
                }
            } catch (CorruptRecordException e) {
                unreadable.add(sequence);
            }
        }
        return unreadable;
    }

    private List<Long> unreadable(String node) {
        return unreadable(
                nodes.nodes.get(node).engine.streams().all().iterator().next());
    }

    private void assertAllSound() {
        nodes.settle();
        nodes.nodes
                .keySet()
                .forEach(node -> assertThat(unreadable(node)).as(node).isEmpty());
    }

    private long counted(ToLongFunction<RepairCounts> count) {
        return nodes.nodes.values().stream()
                .mapToLong(node -> count.applyAsLong(node.hosts.repairCounts()))
                .sum();
    }

    /** A node loses the stream's files and falls behind the log, so that it needs a copy of the group. */
    private void replace(String node) throws IOException {
        nodes.crash(node, false);
        TestingDisk disk = nodes.disks.get(node);
        disk.rename(Path.of("/js", TestingSimCluster.GROUP), Path.of("/.lost"));
        publish(5);
        checkpoint();
        nodes.restart(node);
    }

    private List<String> followers() {
        String leader = nodes.awaitLeader().name;
        return nodes.nodes.keySet().stream().filter(n -> !n.equals(leader)).toList();
    }

    @Test
    void aFlippedBitOfTheLeaderDoesNotOutliveTheReplacementOfTheOthers() throws IOException {
        flip(nodes.awaitLeader().name, 17);
        for (String node : followers()) {
            replace(node);
            nodes.settle();
        }
        assertAllSound();
        assertThat(counted(RepairCounts::unmendable)).isZero();
    }

    /** Gives the node the copies of a real one, which ask the leader for a checkpoint and for its files in pieces. */
    private void copyByQuestions(Node node, Executor background) {
        TestingSimCluster.Part part = node.groups.getFirst();
        CheckpointParts rounds = new CheckpointParts() {
            @Override
            public void add(Checkpointed added) {}

            @Override
            public void remove(Checkpointed removed) {}

            @Override
            public CompletableFuture<Boolean> round() {
                CompletableFuture<Boolean> durable = new CompletableFuture<>();
                TestingCheckpoint.write(part.log, part.stores, part.parts, () -> durable.complete(true));
                return durable;
            }
        };
        part.engine.copies(new GroupCopies(
                part.engine.context(),
                node.hosts.groups(),
                part.stores.transfer(),
                CopyThrottle.unlimited(),
                rounds,
                background));
    }

    @Test
    void aRepairFetchesALargeFileFromTheLeaderInPieces() throws InterruptedException {
        String large = payload(published + 1) + "0123456".repeat(320_000);
        nodes.publish("s.1", large, "large");
        checkpoint();
        Node follower = nodes.nodes.get(nodes.follower());
        BlockingQueue<Runnable> steps = new LinkedBlockingQueue<>();
        AtomicInteger fetching = new AtomicInteger();
        follower.loops.fromOtherThreads = steps::add;
        copyByQuestions(nodes.leader(), Runnable::run);
        copyByQuestions(follower, fetch -> {
            fetching.incrementAndGet();
            Thread.ofPlatform().daemon().start(() -> {
                fetch.run();
                steps.add(fetching::decrementAndGet);
            });
        });

        flip(follower.name, published + 1);
        scrub(follower.name);
        for (int i = 0; i < 200; i++) {
            if (fetching.get() > 0) {
                steps.poll(1, TimeUnit.MINUTES).run();
            }
            nodes.cluster.run(SECOND / 10);
        }

        assertThat(unreadable(follower.name)).isEmpty();
        StreamMachine repaired = follower.engine.streams().all().iterator().next();
        assertThat(Stored.payload(repaired.store().load(published + 1))).isEqualTo(large);
    }

    @Test
    void aRepairDoesNotTradeOneDamageForTheLeaders() {
        String follower = nodes.follower();
        flip(nodes.awaitLeader().name, 17);
        flip(follower, 150);
        scrub(follower);
        nodes.cluster.run(SECOND);
        nodes.settle();
        assertThat(unreadable(follower)).isEmpty();

        scrub(nodes.awaitLeader().name);
        nodes.cluster.run(SECOND);
        assertAllSound();
    }

    @Test
    void replicasThatAreAllDamagedInDifferentMessagesMendEachOther() {
        flip("n1", 17);
        flip("n2", 18);
        flip("n3", 199);
        nodes.nodes.keySet().forEach(this::scrub);
        publish(50);
        assertAllSound();
        assertThat(counted(RepairCounts::unmendable)).isZero();
    }

    private JsonNode state() {
        return nodes.api("STREAM.INFO.S", "").get("state");
    }

    /** Pulls as a client does, again and again, for so many seconds. */
    private List<String> consume(int seconds) {
        List<String> payloads = new ArrayList<>();
        for (int i = 0; i < seconds; i++) {
            var box = nodes.pull("S", "c", "{\"batch\":500,\"expires\":500000000}");
            nodes.cluster.run(SECOND);
            box.close();
            box.messages.stream().filter(m -> m.status().isEmpty()).forEach(m -> payloads.add(m.payload()));
        }
        return payloads;
    }

    private static List<String> payloads(long from, long to) {
        return LongStream.rangeClosed(from, to)
                .mapToObj(DamagedCopyTest::payload)
                .toList();
    }

    @Test
    void aMessageThatNoReplicaCanReadIsLostAndTheConsumerGoesOn() {
        nodes.createConsumer("S", "c", "\"ack_policy\":\"none\"");
        nodes.nodes.keySet().forEach(node -> flip(node, 17));
        List<String> expected = new ArrayList<>(payloads(1, 200));
        expected.remove(payload(17));

        assertThat(consume(15).stream().distinct()).containsExactlyElementsOf(expected);

        nodes.settle();
        assertThat(state().get("messages").asInt()).isEqualTo(199);
        assertThat(state().at("/lost/msgs")).hasToString("[17]");
        assertThat(counted(RepairCounts::lost)).isEqualTo(1);
        assertThat(nodes.awaitLeader().host.damage()).contains("has lost 1 messages");
        nodes.nodes
                .values()
                .forEach(node -> assertThat(node.engine
                                .streams()
                                .all()
                                .iterator()
                                .next()
                                .lost()
                                .count())
                        .isEqualTo(1));
        move(TestingSimCluster.OTHER);
        assertThat(state().at("/lost/msgs")).hasToString("[17]");
    }

    @Test
    void theListOfLostMessagesComesWithARepairAndWithACopyOfTheGroup() throws IOException {
        long size = nodes.stream("S").machine().store().storedSize(17);
        nodes.nodes.keySet().forEach(node -> flip(node, 17));
        nodes.nodes.keySet().forEach(this::scrub);
        nodes.cluster.pollUntil(() -> counted(RepairCounts::lost) == 1, 60 * SECOND);
        nodes.settle();
        checkpoint();

        List<String> followers = followers();
        RepairCounts counts = nodes.nodes.get(followers.getFirst()).hosts.repairCounts();
        long repaired = counts.repaired();
        flip(followers.getFirst(), 150);
        scrub(followers.getFirst());
        nodes.cluster.pollUntil(() -> counts.repaired() > repaired, 120 * SECOND);
        replace(followers.getLast());
        nodes.settle();

        for (Node node : nodes.nodes.values()) {
            StreamMachine stream = node.engine.streams().all().iterator().next();
            assertThat(unreadable(stream)).as(node.name).containsExactly(17L);
            assertThat(stream.lost().shown()).as(node.name).isEqualTo(new LostMessages(List.of(17L), size));
        }
    }

    @Test
    void aConsumerSkipsNothingWhileAnotherReplicaIsSound() {
        nodes.createConsumer("S", "c", "\"ack_policy\":\"none\"");
        flip(nodes.awaitLeader().name, 17);
        flip(nodes.follower(), 17);

        assertThat(consume(60).stream().distinct()).containsExactlyElementsOf(payloads(1, 200));

        assertThat(counted(RepairCounts::repaired)).isEqualTo(2);
        assertAllSound();
        assertThat(state().has("lost")).isFalse();
    }

    @Test
    void aConsumerWaitsForAReplicaThatIsAwayAndHealthSaysSo() {
        nodes.createConsumer("S", "c", "\"ack_policy\":\"none\"");
        String sound = nodes.follower();
        nodes.crash(sound, false);
        nodes.nodes.keySet().forEach(node -> flip(node, 17));

        assertThat(consume(60).stream().distinct()).containsExactlyElementsOf(payloads(1, 16));
        assertThat(nodes.awaitLeader().host.damage()).contains("not repaired yet");

        nodes.restart(sound);
        assertThat(consume(60)).containsSubsequence(payloads(17, 200));
        assertAllSound();
        assertThat(state().has("lost")).isFalse();
        assertThat(nodes.awaitLeader().host.damage()).isNull();
    }

    @Test
    void expiryPassesAMessageThatNoReplicaCanRead() {
        nodes.nodes.keySet().forEach(node -> flip(node, 17));
        StreamConfig aging = nodes.stream("S").machine().config().toBuilder()
                .maxAge(SECOND)
                .duplicateWindow(SECOND)
                .build();
        nodes.assign("S", aging, TestingSimCluster.GROUP, "");
        nodes.cluster.run(30 * SECOND);
        nodes.settle();
        assertThat(state().get("messages").asInt()).isZero();
        assertThat(state().at("/lost/msgs")).hasToString("[17]");
        publish(1);
    }

    @Test
    void aNewReplicaGetsWhatThereIsWhenNoOtherIsSound() throws IOException {
        String fresh = nodes.follower();
        nodes.nodes.keySet().forEach(node -> flip(node, 17));
        replace(fresh);
        Node back = nodes.nodes.get(fresh);
        nodes.cluster.pollUntil(() -> !back.engine.streams().all().isEmpty(), 120 * SECOND);
        assertThat(counted(RepairCounts::unmendable)).isEqualTo(1);
        nodes.cluster.run(SECOND);
        assertThat(back.hosts.repairCounts().damaged()).isPositive();
        assertThat(unreadable(fresh)).containsExactly(17L);
    }

    @Test
    void theOnlySoundReplicaStaysSoWhenItComesBackBehindTheLog() {
        String sound = nodes.follower();
        nodes.crash(sound, false);
        publish(5);
        checkpoint();
        nodes.nodes.keySet().forEach(node -> flip(node, 17));
        nodes.nodes.keySet().forEach(this::scrub);
        nodes.cluster.pollUntil(() -> counted(RepairCounts::unmendable) == 1, 60 * SECOND);
        nodes.restart(sound);
        assertAllSound();
    }

    @Test
    void aStreamMovesWholeOnceAnotherReplicaLeads() {
        flip(nodes.awaitLeader().name, 17);
        move(TestingSimCluster.OTHER);
        assertThat(unreadable(nodes.stream("S").machine())).isEmpty();
        assertThat(counted(RepairCounts::lost)).isZero();
    }

    @Test
    void aStreamWithOneReplicaMovesWithoutTheMessagesItCannotReadAndCountsThem() {
        move(GroupName.SOLO + ":n1");
        checkpoint();
        // The newest messages are read from memory as long as it runs.
        nodes.crash("n1", false);
        flip("n1", 17);
        flip("n1", 200);
        nodes.restart("n1");
        move(TestingSimCluster.OTHER);
        publish(1);
        assertThat(unreadable(nodes.stream("S").machine())).containsExactly(17L, 200L);
        assertThat(counted(RepairCounts::lost)).isEqualTo(2);
        assertThat(state().at("/lost/msgs")).hasToString("[17,200]");
    }

    private void move(String group) {
        nodes.move("S", group);
        nodes.cluster.pollUntil(() -> !nodes.moving("S"), 60 * SECOND);
        nodes.cluster.run(5 * SECOND);
    }
}
