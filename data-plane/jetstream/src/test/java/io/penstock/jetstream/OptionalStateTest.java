package io.penstock.jetstream;

import static io.penstock.jetstream.state.TestingStates.assertRecorded;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.backup.TestingArchives;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.TestingStates;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.mqtt.MqttStreams;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Backups of each kind of optional state keep their recorded bytes. */
class OptionalStateTest {
    static List<String> kinds() {
        return TestingStates.KINDS;
    }

    private static String config(String kind) {
        return TestingStates.config(kind) + "'subjects':['" + kind + ".*']";
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void backupAndRestore(String kind) throws IOException, InterruptedException {
        TestingNode node = new TestingNode().start();
        String name = kind.equals("MQTT_SESSIONS") ? MqttStreams.QUEUE : "S";
        manage(node, "CREATE." + name, "{'name':'" + name + "'," + config(kind) + "}");
        StreamMachine source = node.stream(name).machine();
        TestingStates.add(kind, source);
        byte[] backup = TestingStates.recorded("backup." + kind);
        assertThat(TestingArchives.uncompressed(backUp(node, name))).isEqualTo(TestingArchives.uncompressed(backup));

        ByteWriter messages = new ByteWriter(64);
        byte[] end = TestingArchives.read(backup, source.config(), node.loop.now(), messages);
        assertRecorded("restore." + kind, end);
    }

    private static void manage(TestingNode node, String request, String body) {
        TestingNode.Inbox inbox = node.inbox(TestingMessage.MANAGEMENT_INBOX);
        node.send("$JS.API.STREAM." + request, inbox.subject, Stored.json(body));
        node.loop.runAll();
        assertThat(TestingNode.json(inbox.take()).get("error")).isNull();
    }

    /** The backup's thread waits at its first chunk until the loop is idle, because the loop is not thread-safe. */
    private static byte[] backUp(TestingNode node, String name) throws InterruptedException {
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
        manage(node, "SNAPSHOT." + name, "{'deliver_subject':'backup'}");
        idle.complete(null);
        sender.orTimeout(1, TimeUnit.MINUTES).join().join();
        return backup.toByteArray();
    }
}
