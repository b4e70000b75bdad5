package io.penstock.accountservice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.penstock.accountservice.TestingControlPlane.Answer;
import io.penstock.accountservice.sync.SystemConnections;
import io.penstock.claims.DeviceRecord;
import io.penstock.claims.TestingNatsServer;
import io.penstock.support.sql.Sql;
import io.penstock.testkit.Programs;
import io.penstock.testkit.ServerProcess;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Short passwords and changed topics, from the internal API to a device on a real node. */
@Tag("wire")
@QuarkusTest
@QuarkusTestResource(TestingEnvironment.class)
class DeviceRecordsTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final int DENIED = 0x87;

    private final TestingControlPlane controlPlane = new TestingControlPlane(TestingEnvironment.statementSecret());
    private final String accountId = "acc_" + UUID.randomUUID();
    private final String account = "/accounts/" + accountId;
    private int mqttPort;
    private ServerProcess node;

    @Inject
    Sql sql;

    @Inject
    SystemConnections system;

    @AfterEach
    void cleanUp() {
        QuarkusTransaction.requiringNew().run(() -> sql.update("delete from account_service.device_record"));
        TestingNodeLauncher.stop(node);
    }

    @Test
    void devicesFollowTheirTopicsAndReturnToAnEmptyNode() throws IOException {
        startEmptyNode();
        Map<String, Object> limits =
                Map.of("connections", 10, "bearer_tokens_allowed", true, "jetstream", Map.of("storage_bytes", -1));
        controlPlane.put(account, Map.of("generation", 1, "name", "plant", "limits", limits, "state", "active"));
        controlPlane.put(account + "/signing-key-groups/devices", Wishes.deviceGroup());
        controlPlane.put(account + "/signing-key-groups/apps", Wishes.group("apps", List.of("a"), List.of("a")));
        assertThat(issue("apps", "app").text("short_password")).isNull();
        Answer issued = issue("devices", "press");
        String password = issued.text("short_password");
        assertThat(password).hasSize(DeviceRecord.PASSWORD_LENGTH);
        awaitLogin(password);

        try (MqttWireClient device = connect(password)) {
            assertThat(device.publish("Old", "m", 1)).isLessThan(0x80);
            assertThat(setTopic("New", 2)).isEqualTo(204);
            assertThat(setTopic("Late", 1)).isEqualTo(204);
            await().atMost(LIMIT).until(() -> device.publish("Old", "m", 1) == DENIED);
            assertThat(device.publish("New", "m", 1)).isLessThan(0x80);
        }

        TestingNodeLauncher.stop(node);
        startEmptyNode();
        awaitLogin(password);
        try (MqttWireClient device = connect(issued.text("jwt"))) {
            assertThat(device.publish("Old", "m", 1)).isEqualTo(DENIED);
            assertThat(device.publish("New", "m", 1)).isLessThan(0x80);
        }

        fillUpTo(999);
        assertThat(issue("devices", "last").text("short_password")).isNotNull();
        Answer beyond = issue("devices", "beyond");
        assertThat(beyond.text("short_password")).isNull();
        connect(beyond.text("jwt")).close();
    }

    @Test
    void anIssuedPasswordNeedsNoBearerTokensReturnsToAnEmptyNodeAndIsBounded() throws IOException {
        startEmptyNode();
        Map<String, Object> limits = Map.of("connections", 10, "jetstream", Map.of("storage_bytes", -1));
        controlPlane.put(account, Map.of("generation", 1, "name", "shop", "limits", limits, "state", "active"));
        controlPlane.put(account + "/signing-key-groups/apps", Wishes.group("apps", List.of("a"), List.of("a")));
        Answer issued = issuePassword("app");
        assertThat(issued.text("creds")).isNull();
        awaitLogin(issued.text("password"));

        TestingNodeLauncher.stop(node);
        startEmptyNode();
        awaitLogin(issued.text("password"));

        fillUpTo(999);
        assertThat(issuePassword("last").status()).isEqualTo(201);
        assertThat(issuePassword("new").text("detail")).contains("limit of 1000 passwords");
        awaitLogin(issuePassword("app").text("password"));

        fillUpTo(1998);
        assertThat(issuePassword("app").text("detail")).contains("limit of 2000 passwords");
    }

    private Answer issuePassword(String user) {
        Map<String, Object> wish = Wishes.issue(UUID.randomUUID().toString(), user, null);
        wish.put("password", true);
        return controlPlane.post(account + "/signing-key-groups/apps/issue", wish);
    }

    /** Adds records that are never pushed. */
    private void fillUpTo(int count) {
        QuarkusTransaction.requiringNew().run(() -> sql.update("""
                insert into account_service.device_record
                  (record_key, issuance_id, account_id, user_id, password_hash, tags, expires_at)
                select 'filler' || left(md5(account_id), 8) || n, issuance_id, account_id, 'filler', '', '', expires_at
                from (select * from account_service.device_record where account_id = ? limit 1) one,
                  generate_series(2, ?) n
                on conflict do nothing
                """, accountId, count));
    }

    private Answer issue(String group, String name) {
        Map<String, Object> wish = Wishes.issue(UUID.randomUUID().toString(), name, null);
        wish.put("tags", List.of("penstock-mqtt-pub:Old"));
        Answer issued = controlPlane.post(account + "/signing-key-groups/" + group + "/issue", wish);
        assertThat(issued.status()).as(issued.body().toString()).isEqualTo(201);
        return issued;
    }

    private int setTopic(String topic, long version) {
        Map<String, Object> topics = Map.of("tags", List.of("penstock-mqtt-pub:" + topic), "version", version);
        return controlPlane.put(account + "/devices/user_press/topics", topics).status();
    }

    private void awaitLogin(String password) {
        await().atMost(LIMIT).until(() -> {
            try (MqttWireClient device = MqttWireClient.open(mqttPort, MqttWireClient.V5)) {
                return device.handshake(login(password)).reason() == 0;
            }
        });
    }

    private MqttWireClient connect(String password) {
        return MqttWireClient.connect(mqttPort, login(password));
    }

    private static Connect login(String password) {
        return Connect.of(MqttWireClient.V5, "press").login("press", password);
    }

    private void startEmptyNode() throws IOException {
        mqttPort = TestingNatsServer.freePort();
        Path folder = Files.createTempDirectory(TestingEnvironment.folder(), "node");
        Files.copy(TestingEnvironment.bootstrapDir().resolve("operator.conf"), folder.resolve("operator.conf"));
        node = TestingNodeLauncher.start(Programs.broker(), TestingEnvironment.nodePort(), folder, """
                server_name: n1
                include ./operator.conf
                resolver { type: full, dir: "%s", allow_delete: true }
                jetstream { store_dir: "%s" }
                mqtt { listen: "127.0.0.1:%d" }
                """.formatted(
                        folder.resolve("resolver"), folder.resolve("js"), mqttPort));
        await().atMost(LIMIT).until(() -> !system.connected().isEmpty());
    }
}
