package io.penstock.admin.backup.streams;

import static org.assertj.core.api.Assertions.assertThat;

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
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.OperatorClaims;
import io.penstock.claims.Permissions;
import io.penstock.claims.SigningKey;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import io.penstock.protocol.mqtt.MqttStreams;
import io.penstock.support.tls.OutgoingTls;
import io.penstock.testkit.Programs;
import io.penstock.testkit.ServerProcess;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Publish;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up and restores the streams of a real node. */
@Tag("wire")
class StreamsWireTest {
    private static final SecureRandom RANDOM = new SecureRandom();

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
    private String devicePassword;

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
        Installation.Credential manager = startServer();
        Installation.Region region = new Installation.Region("local", List.of(server.url()), true);
        Nodes.Logins logins = new Nodes.Logins() {
            @Override
            public Installation.Credential account(String id) {
                return manager;
            }

            @Override
            public Installation.Credential metering() {
                throw new UnsupportedOperationException("no usage is copied");
            }
        };
        nodes = new Nodes(List.of(region), logins, OutgoingTls.of(Optional.empty()), Duration.ofMillis(1));
        link = nodes.link("a", region);
        backup = new Catalog(new TestingSmallStore(), List.of(new BackupKey("key", "A".repeat(43) + "=")), _ -> {})
                .begin(Instant.EPOCH, "OPERATOR");
    }

    /** Returns a management user of the node's one tenant. */
    private Installation.Credential startServer() {
        NKeyPair operator = NKeyPair.generate(KeyType.OPERATOR, RANDOM);
        NKeyPair signer = NKeyPair.generate(KeyType.OPERATOR, RANDOM);
        NKeyPair management = NKeyPair.generate(KeyType.ACCOUNT, RANDOM);
        NKeyPair user = NKeyPair.generate(KeyType.USER, RANDOM);
        String system = NKeyPair.generate(KeyType.ACCOUNT, RANDOM).publicKey();
        NKeyPair devices = NKeyPair.generate(KeyType.ACCOUNT, RANDOM);
        String account = NKeyPair.generate(KeyType.ACCOUNT, RANDOM).publicKey();
        UserLimits bearer =
                new UserLimits(Permissions.NONE, List.of(), List.of(), "", -1, -1, -1, true, false, List.of());
        String device = NKeyPair.generate(KeyType.USER, RANDOM).publicKey();
        devicePassword =
                JwtEncoder.encode(UserClaims.of(device, "d", account, UserLimits.SCOPED, List.of()), devices, 1);
        AccountClaims claims = AccountClaims.builder(account, "a")
                .limits(AccountLimits.UNLIMITED.withJetStream(new JetStreamClaimLimits(-1, -1, -1, -1, 0, 0, 0, false)))
                .signingKeys(List.of(
                        new SigningKey(devices.publicKey(), new SigningKey.Scope("devices", bearer, "")),
                        new SigningKey(
                                management.publicKey(),
                                new SigningKey.Scope("penstock-management", UserLimits.UNLIMITED, ""))))
                .build();
        server = ServerProcess.start(Programs.broker(), folder, """
                jetstream { store_dir: "@STORE@" }
                mqtt { listen: "127.0.0.1:%d", js_api_timeout: "30s" }
                operator: "%s"
                authorization { timeout: 30 }
                resolver: MEMORY
                resolver_preload { %s: "%s", %s: "%s" }
                """.formatted(
                mqttPort,
                JwtEncoder.encode(
                        OperatorClaims.of(operator.publicKey(), "o", List.of(signer.publicKey()), system), operator, 1),
                system,
                JwtEncoder.encode(AccountClaims.builder(system, "SYS").build(), signer, 1),
                account,
                JwtEncoder.encode(claims, signer, 1)));
        return new Installation.Credential(
                JwtEncoder.encode(
                        UserClaims.of(user.publicKey(), "u", account, UserLimits.SCOPED, List.of()), management, 1),
                new String(user.seed(), StandardCharsets.US_ASCII));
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
        streams.copy(List.of("a"));
        return streams;
    }

    @Test
    void findsAFirstStreamThatWasCreatedDuringTheBackup() throws IOException {
        StreamBackup streams = copy();
        create("FIRST");
        streams.catchUp();

        assertThat(streams.copies()).extracting(Manifest.StreamCopy::name).containsExactly("FIRST");
    }

    @Test
    void restoresMqttSessionsWithTheirQueuedAndRetainedMessages() throws IOException {
        try (MqttWireClient absent = device("absent")) {
            absent.subscribe("a", 1);
            absent.disconnect();
        }
        try (MqttWireClient sender = device("sender")) {
            sender.publish("a", "queued", 1);
            sender.publish(Publish.of("b", "kept", 1).retained());
        }
        StreamBackup streams = copy();
        streams.catchUp();
        assertThat(streams.missing()).isEmpty();
        for (String name : MqttStreams.NAMES) {
            link.api("STREAM.DELETE." + name, Json.object());
        }
        StreamRestore restore = new StreamRestore(nodes, backup, streams.copies(), workers);
        restore.restore(/* survivors= */ false);
        assertThat(restore.failed()).isEmpty();
        try (MqttWireClient back = device("absent")) {
            assertThat(back.receive().toString()).startsWith("a=queued q1");
            back.subscribe("b", 1);
            assertThat(back.receive()).hasToString("b=kept q1 retained");
        }
    }

    private MqttWireClient device(String clientId) {
        return MqttWireClient.connect(
                mqttPort, Connect.of(MqttWireClient.V3, clientId).persistent().login("d", devicePassword));
    }

    @Test
    void triesAnOversizedStreamOnceAndGoesOnWithTheOthers() throws IOException {
        create("LARGE");
        create("SMALL");
        link.ask("LARGE", new byte[2_000], Link.ANSWER);
        StreamBackup streams = copy();
        streams.catchUp();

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
