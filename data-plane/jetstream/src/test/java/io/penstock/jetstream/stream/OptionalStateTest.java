package io.penstock.jetstream.stream;

import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static io.penstock.jetstream.state.TestingStates.assertRecorded;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingMessage;
import io.penstock.jetstream.TestingRegions;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.backup.TestingArchives;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.RestoredStream;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.TestingStates;
import io.penstock.jetstream.state.feature.StateKind;
import io.penstock.jetstream.state.feature.StateKind.Transfer;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.mqtt.MqttStreams;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Takes every {@link StateKind} through each way that a stream can go. The kind must arrive unchanged, or not at all
 * where it declares so. {@link TestingStates} does not compile without a sample of each kind.
 */
public class OptionalStateTest {
    private static final List<StateKind> KINDS = List.of(StateKind.values());

    private static String config(StateKind kind) {
        return TestingStates.config(kind) + "'subjects':['" + kind + ".*']";
    }

    /** Null when the stream has no state of the kind. */
    private static byte[] encoded(StateKind kind, StreamMachine stream) {
        if (!stream.features().has(kind)) {
            return null;
        }
        ByteWriter out = new ByteWriter(256);
        stream.features().of(kind).freeze().accept(out);
        return out.toBytes();
    }

    /** Adds the kind's sample to a stream, and returns its encoding. */
    private static byte[] fill(StateKind kind, StreamMachine stream) {
        TestingStates.add(kind, stream);
        assertThat(stream.features().has(kind)).as("sample of %s", kind).isTrue();
        return encoded(kind, stream);
    }

    private static void assertArrived(StateKind kind, Transfer transfer, byte[] sent, StreamMachine target) {
        assertThat(encoded(kind, target))
                .as("%s after %s", kind, transfer)
                .isEqualTo(kind.survives(transfer) ? sent : null);
    }

    private static StreamMachine replica(TestingSimCluster.Node node, int group, StateKind kind) {
        return node.groups.get(group).engine.streams().all().stream()
                .filter(stream -> stream.config().name().equals(kind.name()))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void checkpointRepairAndMove() {
        TestingSimCluster nodes = new TestingSimCluster(5);
        KINDS.forEach(kind -> nodes.create(kind.name(), Stored.json(config(kind))));
        nodes.settle();
        Map<StateKind, byte[]> sent = new EnumMap<>(StateKind.class);
        for (TestingSimCluster.Node node : nodes.nodes.values()) {
            KINDS.forEach(kind -> sent.put(kind, fill(kind, replica(node, 0, kind))));
        }

        nodes.runWithCheckpoints(1);
        String restarted = nodes.follower();
        nodes.crash(restarted, true);
        nodes.restart(restarted);
        nodes.settle();
        TestingSimCluster.Node follower = nodes.nodes.get(restarted);
        sent.forEach((kind, bytes) -> assertThat(encoded(kind, replica(follower, 0, kind)))
                .as("%s after a checkpoint", kind)
                .isEqualTo(bytes));

        KINDS.forEach(kind -> replica(follower, 0, kind).store().remove(1, false));
        TestingSimCluster.Node leader = nodes.awaitLeader();
        nodes.cluster.loop(leader.name).execute(leader.engine::compareReplicas);
        nodes.cluster.runUntil(() -> follower.hosts.repairCounts().repaired() == KINDS.size(), 60 * SECOND);
        sent.forEach((kind, bytes) -> assertThat(encoded(kind, replica(follower, 0, kind)))
                .as("%s after a repair", kind)
                .isEqualTo(bytes));

        KINDS.forEach(kind -> nodes.move(kind.name(), TestingSimCluster.OTHER));
        nodes.cluster.runUntil(() -> KINDS.stream().noneMatch(kind -> nodes.moving(kind.name())), 60 * SECOND);
        nodes.settle();
        sent.remove(StateKind.EPOCHS);
        for (TestingSimCluster.Node node : nodes.nodes.values()) {
            sent.forEach((kind, bytes) -> assertArrived(kind, Transfer.MOVE, bytes, replica(node, 1, kind)));
            assertThat(replica(node, 1, StateKind.EPOCHS).features().epochs().text())
                    .as("the sample's epoch, and that of the new group's leader")
                    .matches("7:1:2 [^ ]+");
        }
    }

    @ParameterizedTest
    @EnumSource
    void restartInMemory(StateKind kind) {
        TestingSimNode node = new TestingSimNode().start();
        node.createStream("S", Stored.json(config(kind) + ",'storage':'memory'"));
        byte[] sent = fill(kind, node.stream("S").machine());
        node.checkpoint();
        node.crash();

        assertArrived(kind, Transfer.MEMORY_RESTART, sent, node.stream("S").machine());
    }

    @ParameterizedTest
    @EnumSource
    void failover(StateKind kind) {
        TestingRegions regions = new TestingRegions("east", "west");
        TestingRegions.Region east = regions.get(0);
        TestingRegions.Region west = regions.get(1);
        west.a.stream("S", config(kind));
        byte[] sent = fill(kind, machine(west, "S"));
        east.a.stream("M", TestingFailover.mirrorOf("S"));
        regions.run(2 * SECOND);
        regions.cut(west);
        east.a.ok("STREAM.PROMOTE.M", "");

        assertThat(east.a.messages("M")).isEqualTo(west.a.messages("S"));
        if (kind == StateKind.STANDBY) {
            assertThat(encoded(kind, machine(east, "M"))).as("it has its own").isNotEqualTo(sent);
        } else {
            assertArrived(kind, Transfer.FAILOVER, sent, machine(east, "M"));
        }
    }

    static Stream<StateKind> kindsOfCuts() {
        return Stream.of(StateKind.values()).filter(kind -> kind.survives(Transfer.FAILOVER));
    }

    @ParameterizedTest
    @MethodSource("kindsOfCuts")
    void demotion(StateKind kind) {
        TestingRegions regions = new TestingRegions("east", "west");
        TestingRegions.Region east = regions.get(0);
        TestingRegions.Region west = regions.get(1);
        west.a.stream("S", config(kind));
        byte[] sent = fill(kind, machine(west, "S"));
        east.a.stream("M", TestingFailover.mirrorOf("S"));
        regions.run(2 * SECOND);
        east.a.ok("STREAM.PROMOTE.M", "{'planned':true}");
        assertThat(west.a
                        .manage("STREAM.DEMOTE.S", "")
                        .at("/config/mirror/name")
                        .asText())
                .isEqualTo("M");
        regions.run(2 * SECOND);
        west.a.ok("STREAM.PROMOTE.S", "{'planned':true}");

        assertArrived(kind, Transfer.FAILOVER, sent, machine(west, "S"));
    }

    private static StreamMachine machine(TestingRegions.Region region, String name) {
        return region.hosts.all().getFirst().account("A").stream(name).machine();
    }

    /** The backup and the record that ends its restore also keep their recorded bytes. */
    @ParameterizedTest
    @EnumSource
    void backupAndRestore(StateKind kind) throws IOException, InterruptedException {
        TestingSimNode node = new TestingSimNode().start();
        String name = kind == StateKind.MQTT_SESSIONS ? MqttStreams.QUEUE : "S";
        manage(node, "STREAM.CREATE." + name, "{'name':'" + name + "'," + config(kind) + "}");
        StreamConfig config = node.stream(name).machine().config();
        byte[] sent = fill(kind, node.stream(name).machine());
        byte[] backup = backUp(node, name);

        ByteWriter messages = new ByteWriter(64);
        byte[] end = TestingArchives.read(backup, config, node.loop.now(), messages);
        assertArrived(kind, Transfer.BACKUP, sent, restore(config, messages.toBytes(), end));
        assertRecorded("restore." + kind, end);
        assertThat(TestingArchives.uncompressed(backup))
                .as("backup.%s=%s", kind, HexFormat.of().formatHex(backup))
                .isEqualTo(TestingArchives.uncompressed(TestingStates.recorded("backup." + kind)));
    }

    private static StreamMachine restore(StreamConfig config, byte[] messages, byte[] end) {
        TestingSimNode node = new TestingSimNode().start();
        GroupContext group = node.engine.context();
        byte[] creation = RestoredStream.creation("A", JetStreamJson.write(config), node.loop.now());
        group.propose(RecordType.STREAM_CREATE, 0, creation, Waiter.NOBODY);
        node.loop.runAll();
        StreamMachine stream = group.streams().all().iterator().next();
        group.propose(RecordType.IMPORT, stream.id(), messages, Waiter.NOBODY);
        group.propose(RecordType.IMPORT_END, stream.id(), end, Waiter.NOBODY);
        node.loop.runAll();
        assertThat(stream.isHidden()).isFalse();
        return stream;
    }

    public static void manage(TestingSimNode node, String request, String body) {
        TestingSimNode.Inbox inbox = node.inbox(TestingMessage.MANAGEMENT_INBOX);
        node.send("$JS.API." + request, inbox.subject, Stored.json(body));
        node.loop.runAll();
        assertThat(TestingSimNode.json(inbox.take()).get("error")).isNull();
    }

    /** The backup's thread waits at its first chunk until the loop is idle, because the loop is not thread-safe. */
    public static byte[] backUp(TestingSimNode node, String name) throws InterruptedException {
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        CompletableFuture<Thread> sender = new CompletableFuture<>();
        CompletableFuture<Void> idle = new CompletableFuture<>();
        node.client.subscribe("backup", chunk -> {
            sender.complete(Thread.currentThread());
            idle.join();
            byte[] bytes = new byte[chunk.payloadLength()];
            chunk.copyPayload(bytes, 0);
            backup.writeBytes(bytes);
        });
        manage(node, "STREAM.SNAPSHOT." + name, "{'deliver_subject':'backup'}");
        idle.complete(null);
        sender.orTimeout(1, TimeUnit.MINUTES).join().join();
        return backup.toByteArray();
    }
}
