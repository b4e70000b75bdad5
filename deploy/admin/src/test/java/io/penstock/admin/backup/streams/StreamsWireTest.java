package io.penstock.admin.backup.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.admin.backup.archive.Backup;
import io.penstock.admin.backup.archive.BackupKey;
import io.penstock.admin.backup.archive.Catalog;
import io.penstock.admin.backup.archive.Manifest;
import io.penstock.admin.backup.service.Installation;
import io.penstock.admin.backup.store.FolderStore;
import io.penstock.admin.backup.store.Store;
import io.penstock.admin.backup.store.TooLargeException;
import io.penstock.admin.backup.work.Progress;
import io.penstock.admin.backup.work.Workers;
import io.penstock.admin.support.Json;
import io.penstock.admin.support.Pause;
import io.penstock.protocol.mqtt.MqttStreams;
import io.penstock.support.tls.OutgoingTls;
import io.penstock.testkit.Programs;
import io.penstock.testkit.ServerProcess;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Property;
import io.penstock.testkit.mqtt.Publish;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up and restores the streams of a real node. */
@Tag("wire")
class StreamsWireTest {
    @TempDir
    Path folder;

    private final StringWriter output = new StringWriter();
    private final Workers workers = new Workers(1, new Progress(new PrintWriter(output), new PrintWriter(output)));
    private ServerProcess server;
    private Nodes nodes;
    private Link link;
    private Backup backup;
    private int refusals;
    private final int mqttPort = ServerProcess.freePort();
    private final int gatewayPort = ServerProcess.freePort();
    private final TestingTenant tenant = new TestingTenant();

    /** A folder that takes no stream with more than 1,000 bytes. */
    private final class TestingSmallStore implements Store {
        private final Store files = new FolderStore(folder.resolve("backups"));

        @Override
        public void write(String group, String name, long expectedBytes, Content content) throws IOException {
            if (expectedBytes > 1_000) {
                refusals++;
                throw new TooLargeException("too large");
            }
            write(group, name, content);
        }

        @Override
        public void write(String group, String name, Content content) throws IOException {
            files.write(group, name, content);
        }

        @Override
        public InputStream read(String group, String name) throws IOException {
            return files.read(group, name);
        }

        @Override
        public List<String> groups() throws IOException {
            return files.groups();
        }

        @Override
        public void delete(String group, String name) throws IOException {
            files.delete(group, name);
        }

        @Override
        public void deleteGroup(String group, String last) throws IOException {
            files.deleteGroup(group, last);
        }
    }

    @BeforeEach
    void start() throws IOException {
        server = startNode(
                "local", mqttPort, "gateway { name: local, listen: \"127.0.0.1:%d\" }".formatted(gatewayPort));
        Installation.Region region = new Installation.Region("local", List.of(server.url()), true);
        nodes = new Nodes(List.of(region), tenant, OutgoingTls.of(Optional.empty()), Duration.ofMillis(1));
        link = nodes.link("a", region);
        backup = new Catalog(new TestingSmallStore(), List.of(new BackupKey("key", "A".repeat(43) + "=")), _ -> {})
                .begin(Instant.EPOCH, "OPERATOR");
    }

    private ServerProcess startNode(String name, int mqtt, String gateway) {
        ServerProcess node = ServerProcess.start(
                Programs.broker(), folder.resolve(name), """
                server_name: %s
                jetstream { store_dir: "@STORE@" }
                mqtt { listen: "127.0.0.1:%d" }
                %s
                %s
                """.formatted(name, mqtt, tenant.trust, gateway));
        // The MQTT port opens after the client port.
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> node.logText().contains("Server is ready"));
        return node;
    }

    @AfterEach
    void stop() {
        link.close();
        server.close();
    }

    private JsonNode create(String name) throws IOException {
        return link.api("STREAM.CREATE." + name, Json.object().put("name", name));
    }

    private StreamBackup copy() throws IOException {
        StreamBackup streams = new StreamBackup(nodes, backup, workers);
        streams.copy(List.of(new Installation.Account("a", true, true, "A", List.of())));
        return streams;
    }

    @Test
    void findsAFirstStreamThatWasCreatedDuringTheBackup() throws IOException {
        StreamBackup streams = copy();
        create("FIRST");
        streams.catchUp(List.of());

        assertThat(streams.copies()).extracting(Manifest.StreamCopy::name).containsExactly("FIRST");
    }

    @Test
    void waitsForTheLastNodeOfANewCluster() throws IOException {
        create("S");
        List<Manifest.StreamCopy> copies = copy().copies();
        int early = ServerProcess.freePort();
        int late = ServerProcess.freePort();
        String cluster = """
                cluster { name: c, listen: "127.0.0.1:%%d", routes: ["nats://127.0.0.1:%d", "nats://127.0.0.1:%d"] }
                """.formatted(early, late);
        try (ServerProcess first = startNode("early", ServerProcess.freePort(), cluster.formatted(early))) {
            Installation.Region region = new Installation.Region("local", List.of(first.url()), true);
            Nodes target = new Nodes(List.of(region), tenant, OutgoingTls.of(Optional.empty()), Duration.ofSeconds(1));
            StreamRestore restore = new StreamRestore(target, backup, copies, workers);
            var formed = CompletableFuture.runAsync(() -> restore.awaitClusters(Duration.ofMinutes(3)));
            Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> formed.isDone() || output.toString().contains("local is not ready"));
            assertThat(formed).isNotDone();

            try (ServerProcess _ = startNode("late", ServerProcess.freePort(), cluster.formatted(late))) {
                assertThat(formed).succeedsWithin(Duration.ofMinutes(2));
                restore.restore(/* survivors= */ false);
                assertThat(restore.creationTimes()).containsOnlyKeys(copies);
            }
        }
    }

    @Test
    void replacesTheMqttStreamsOfReconnectedDevicesOnlyOnRequest() throws IOException {
        fillMqtt(mqttPort);
        // The wills make the sessions larger than one log record.
        for (int i = 0; i < 40; i++) {
            Publish will = Publish.of("gone", "x".repeat(60_000), 1).with(Property.WILL_DELAY, 3_600);
            MqttWireClient.connect(
                            mqttPort,
                            Connect.of(MqttWireClient.V5, "d" + i)
                                    .persistent(3_600)
                                    .will(will)
                                    .login("d", tenant.devicePassword))
                    .close();
        }
        List<Manifest.StreamCopy> copies = copy().copies();
        NewerMqttStreams.find(nodes, copies, workers).keep(/* chosen= */ false);
        deleteMqtt();
        try (MqttWireClient early = device(mqttPort, "early")) {
            early.publish(Publish.of("b", "newer", 1).retained());
        }

        StreamRestore restore = new StreamRestore(nodes, backup, copies, workers);
        NewerMqttStreams newer = NewerMqttStreams.find(nodes, copies, workers);
        assertThat(restore.existing(newer)).isEmpty();
        newer.keep(/* chosen= */ true);
        assertThatThrownBy(() -> newer.keep(/* chosen= */ false))
                .hasMessageContainingAll("reconnected", "--replace-mqtt");
        newer.delete();
        restore.restore(/* survivors= */ true);

        assertThat(restore.failed()).isEmpty();
        assertThat(link.api("STREAM.MQTT_STATUS." + MqttStreams.QUEUE, Json.object())
                        .path("sessions")
                        .asInt())
                .isEqualTo(42);
        assertMqttIsBack(mqttPort);
    }

    @Test
    void restoresTheMqttStreamsOfEachRegion() throws IOException {
        int westPort = ServerProcess.freePort();
        fillMqtt(mqttPort);
        try (ServerProcess _ = startNode("west", westPort, "")) {
            fillMqtt(westPort);
        }
        String gateway = """
                gateway { name: west, listen: "127.0.0.1:%d"
                          gateways: [{ name: local, url: "nats://127.0.0.1:%d" }] }
                """.formatted(ServerProcess.freePort(), gatewayPort);
        try (ServerProcess west = startNode("west", westPort, gateway)) {
            List<Installation.Region> regions =
                    List.of(nodes.regions().getFirst(), new Installation.Region("west", List.of(west.url()), true));
            nodes = new Nodes(regions, tenant, OutgoingTls.of(Optional.empty()), Duration.ofMillis(1));
            for (Installation.Region region : regions) {
                try (Link there = nodes.link("a", region)) {
                    Awaitility.await()
                            .atMost(Duration.ofMinutes(2))
                            .ignoreException(BrokerException.class)
                            .until(() ->
                                    there.info(MqttStreams.QUEUE).orElseThrow().has("conflicts"));
                }
            }
            StreamBackup streams = copy();
            streams.catchUp(List.of());
            assertThat(streams.missing()).isEmpty();
            deleteMqtt();

            StreamRestore restore = new StreamRestore(nodes, backup, streams.copies(), workers);
            restore.restore(/* survivors= */ false);

            assertThat(restore.failed()).isEmpty();
            assertMqttIsBack(mqttPort);
            assertMqttIsBack(westPort);
        }
    }

    @Test
    void aNodeWithoutDevicesLeavesTheRetainedStreamToItsRestore() throws IOException {
        fillMqtt(mqttPort);
        List<Manifest.StreamCopy> copies = copy().copies();
        // The node creates streams at most once a second.
        Pause.of(Duration.ofSeconds(1));
        link.api("STREAM.DELETE." + MqttStreams.RETAINED, Json.object());

        Awaitility.await()
                .during(Duration.ofSeconds(2))
                .until(() -> link.info(MqttStreams.RETAINED).isEmpty());
        new StreamRestore(nodes, backup, copies, workers).restore(/* survivors= */ true);

        assertMqttIsBack(mqttPort);
        assertThat(output.toString()).doesNotContain("is kept");
    }

    @Test
    void warnsOfAnMqttStreamThatTookThePlaceOfTheBackups() throws IOException {
        fillMqtt(mqttPort);
        List<Manifest.StreamCopy> copies = copy().copies();
        link.api("STREAM.DELETE." + MqttStreams.RETAINED, Json.object());
        try (MqttWireClient early = device(mqttPort, "early")) {
            early.publish(Publish.of("b", "newer", 1).retained());
        }

        new StreamRestore(nodes, backup, copies, workers).restore(/* survivors= */ true);

        assertThat(output.toString()).contains(MqttStreams.RETAINED + " of account a exists and is kept");
    }

    private void fillMqtt(int port) {
        try (MqttWireClient absent = device(port, "absent")) {
            absent.subscribe("a", 1);
            absent.disconnect();
        }
        try (MqttWireClient sender = device(port, "sender")) {
            sender.publish("a", "queued" + port, 1);
            sender.publish(Publish.of("b", "kept" + port, 1).retained());
        }
    }

    private void deleteMqtt() throws IOException {
        for (Installation.Region region : nodes.regions()) {
            try (Link there = nodes.link("a", region)) {
                for (String name : List.of(MqttStreams.QUEUE, MqttStreams.RETAINED)) {
                    there.api("STREAM.DELETE." + name, Json.object());
                }
            }
        }
    }

    private void assertMqttIsBack(int port) {
        try (MqttWireClient back = device(port, "absent")) {
            assertThat(back.receive().toString()).startsWith("a=queued" + port + " q1");
            back.subscribe("b", 1);
            assertThat(back.receive()).hasToString("b=kept" + port + " q1 retained");
        }
    }

    private MqttWireClient device(int port, String clientId) {
        return MqttWireClient.connect(
                port, Connect.of(MqttWireClient.V3, clientId).persistent().login("d", tenant.devicePassword));
    }

    @Test
    void triesAnOversizedStreamOnceAndGoesOnWithTheOthers() throws IOException {
        create("LARGE");
        create("SMALL");
        link.ask("LARGE", new byte[2_000], Link.ANSWER);
        StreamBackup streams = copy();
        streams.catchUp(List.of());

        assertThat(streams.missing()).containsExactly("stream LARGE of account a in local: too large");
        assertThat(streams.copies()).extracting(Manifest.StreamCopy::name).containsExactly("SMALL");
        assertThat(refusals).isOne();
    }

    @Test
    void addsReplicasToAHalfRestoredStreamButNotToASurvivor() throws IOException {
        ObjectNode replicated = StreamPart.configOf(create("S")).put("num_replicas", 3);
        List<Manifest.StreamCopy> copies = List.of(copy().copies().getFirst().withConfig(replicated));
        link.api("STREAM.DELETE.S", Json.object());
        create("S");
        StreamRestore restore = new StreamRestore(nodes, backup, copies, workers);

        restore.restore(/* survivors= */ true);
        assertThat(restore.failed()).isEmpty();
        assertThat(output.toString()).contains("keeps its one replica");

        restore.restore(/* survivors= */ false);
        assertThat(restore.failed())
                .as("a node alone refuses the update")
                .singleElement()
                .asString()
                .contains("replicas");
    }
}
