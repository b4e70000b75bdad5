package io.penstock.accountservice;

import static io.penstock.accountservice.TestingInstallation.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.api.StreamConfiguration;
import io.penstock.accountservice.TestingControlPlane.Answer;
import io.penstock.claims.TestingNatsServer;
import io.penstock.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Two packaged processes with a real Vault, a node and {@code penstock-admin}. The logs stay if a test fails. */
@Tag("deploy")
@SuppressWarnings("try")
class ReplicasAndRotationTest {
    private static final int PER_ACCOUNT_PER_MINUTE = 12;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private final String oldSecret = TestingInstallation.newSecret();
    private final String newSecret = TestingInstallation.newSecret();
    private final Map<String, String> settings = new HashMap<>();
    private final TestingProcess[] services = new TestingProcess[2];
    private TestingInstallation installation;
    private ServerProcess node;
    private List<TestingControlPlane> replicas;
    private String account;
    private String creds;

    @BeforeEach
    void startDatabase() throws IOException {
        installation = new TestingInstallation(folder);
        replicas = callers(oldSecret);
        settings.put("penstock.statement.secret", oldSecret);
        settings.put("penstock.issue.per-account-per-minute", String.valueOf(PER_ACCOUNT_PER_MINUTE));
    }

    @AfterEach
    void stop() throws IOException {
        installation.close();
    }

    @Test
    void firstStartsWaitForVaultAndMakeOneOperator() throws Exception {
        settings.put("penstock.keystore.store", "database");
        settings.putAll(installation.transitSettings());
        TestingProcess vault = installation.vaultServer();
        installation.newVaultToken("10m");
        vault.signal("STOP");
        try {
            services[0] = installation.service(0, settings);
            services[1] = installation.service(1, settings);
            installation.awaitReadiness(0, 503, "cannot be reached");
            installation.awaitReadiness(1, 503, "cannot be reached");
        } finally {
            vault.signal("CONT");
        }
        installation.awaitReadiness(0, 200, "keys");
        installation.awaitReadiness(1, 200, "keys");

        assertThat(installation.sql("select count(*) from audit_event where action = 'operator.created'"))
                .isEqualTo("1");
        assertThat(replicas.get(0)
                        .put("/accounts/a", Wishes.account(1, "acme", "active"))
                        .status())
                .isEqualTo(201);
        assertThat(replicas.get(1)
                        .post("/accounts/a/management-credential", Map.of("ttl_seconds", 5, "purpose", "test"))
                        .status())
                .isEqualTo(201);
    }

    @Test
    void oneProcessBecomesTwoAndAllKeysChangeWhileClientsConnect() throws Exception {
        startWithAFolder();
        aProcessWithoutTheKeysIsNotReady();
        moveToTheDatabase();
        replicasShareStatementsLimitsAndEvents();
        anOlderDatabaseLetsNoRevokedUserBackIn();
        TestingProcess vault = installation.vaultServer();
        try (TestingTraffic traffic = new TestingTraffic(installation.nodeUrl(), creds, replicas)) {
            rotateTheKeyFile(traffic);
            rotateTheSigningKey(traffic);
            moveToVaultAndRotateTheSecret(traffic);
            rotateInVault(traffic);
            System.out.println("Credentials issued and used without a failure: " + traffic.assertUnbroken());
        }
        aVaultThatIsAwayMakesTheServiceNotReady(vault);
        aNodeThatMissedARotationIsNotLockedOut();
        aSystemUserRunsTheServerCommands();
        assertThat(installation.sql("select count(*) - count(distinct previous_hash) from audit_event"))
                .isEqualTo("0");
        assertThat(services[0].output()).doesNotContain("audit chain is broken");
    }

    private void startWithAFolder() throws Exception {
        settings.put("penstock.keystore.dir", folder.resolve("keys").toString());
        settings.put("penstock.keystore.kek-file", folder.resolve("kek").toString());
        TestingProcess fetch = installation.admin("trust", "fetch", "--into", "trust");
        services[0] = installation.service(0, settings);
        assertThat(fetch.succeed()).contains("Wrote metering.conf and operator.conf");
        node = installation.node();
        installation.awaitReadiness(0, 200, "\"connected\": true");
        account = TestingTraffic.newAccount(replicas.get(0));
        creds = TestingTraffic.issue(replicas.get(0), account).text("creds");
    }

    private void aProcessWithoutTheKeysIsNotReady() throws Exception {
        Map<String, String> elsewhere = new HashMap<>(settings);
        elsewhere.put("penstock.keystore.dir", folder.resolve("empty").toString());
        elsewhere.put("penstock.keystore.kek-file", folder.resolve("other-kek").toString());
        try (TestingProcess _ = installation.service(1, elsewhere)) {
            installation.awaitReadiness(1, 503, "has another key store");
            services[0].close();
            installation.awaitReadiness(1, 503, "restore it");
            assertThat(folder.resolve("other-kek")).doesNotExist();
            Files.copy(folder.resolve("kek"), folder.resolve("other-kek"));
            installation.awaitReadiness(1, 503, "lacks its keys");
            assertThat(replicas.get(1)
                            .put("/accounts/b", Wishes.account(1, "acme", "active"))
                            .text("code"))
                    .isEqualTo("keys_unavailable");
            assertThat(folder.resolve("empty")).isEmptyDirectory();
        }
    }

    private void moveToTheDatabase() throws Exception {
        String key = Files.readString(folder.resolve("kek"));
        Files.writeString(folder.resolve("kek"), TestingInstallation.newSecret());
        settings.put("penstock.keystore.store", "database");
        services[0] = installation.service(0, settings);
        settings.remove("penstock.keystore.dir");
        services[1] = installation.service(1, settings);
        installation.awaitReadiness(0, 503, "none of the wrapping keys");
        assertThat(installation.sql("select count(*) from sealed_key")).isEqualTo("0");
        Files.writeString(folder.resolve("kek"), key);
        installation.awaitReadiness(0, 200, "\"connected\": true");
        installation.awaitReadiness(1, 200, "\"connected\": true");
    }

    private void replicasShareStatementsLimitsAndEvents() throws Exception {
        String busy = TestingTraffic.newAccount(replicas.get(1));
        String path = "/accounts/" + busy + "/management-credential";
        Map<String, Object> request = Map.of("ttl_seconds", 5, "purpose", "test");
        TestingControlPlane first = replicas.get(0);
        byte[] body = first.bytes(request);
        String statement = first.sign(first.claims("POST", TestingControlPlane.BASE + path, body));
        long start = System.nanoTime();
        assertThat(first.send("POST", path, body, statement).status()).isEqualTo(201);
        assertThat(replicas.get(1).send("POST", path, body, statement).text("code"))
                .isEqualTo("statement_replayed");
        int issued = 1;
        while (replicas.get(issued % 2).post(path, request).status() == 201) {
            issued++;
        }
        long refilled = Duration.ofNanos(System.nanoTime() - start).toMillis() * PER_ACCOUNT_PER_MINUTE / 60_000;
        assertThat((long) issued).isBetween((long) PER_ACCOUNT_PER_MINUTE, PER_ACCOUNT_PER_MINUTE + refilled);

        Answer user = TestingTraffic.issue(replicas.get(1), account);
        for (int i = 0; i < 6; i++) {
            try (Connection client = TestingTraffic.connect(installation.nodeUrl(), user.text("creds"))) {
                client.jetStreamManagement()
                        .addStream(StreamConfiguration.builder()
                                .name("S" + i)
                                .subjects("s" + i)
                                .build());
                client.jetStream().publish("s" + i, new byte[1]);
            }
        }
        await().atMost(LIMIT).during(Duration.ofSeconds(3)).untilAsserted(() -> {
            assertThat(installation.sql("select connections from issuance where jti = '" + user.text("jti") + "'"))
                    .isEqualTo("6");
            assertThat(installation.sql("select count(*) from client_change")).isEqualTo("6");
        });
    }

    private void anOlderDatabaseLetsNoRevokedUserBackIn() throws Exception {
        Answer leaked = TestingTraffic.issue(replicas.get(0), account);
        installation.sql("create table dump as select * from account where account_id = '" + account + "'");
        replicas.get(1)
                .post(
                        "/accounts/" + account + "/revocations",
                        Map.of("user_public_key", leaked.text("user_public_key")));
        awaitSynced();
        installation.sql("delete from revocation_event; delete from account where account_id = '" + account
                + "'; insert into account select * from dump");

        await().atMost(LIMIT)
                .until(() -> installation
                        .sql("select count(*) from revocation_event")
                        .equals("1"));
        awaitSynced();
        assertThatThrownBy(() -> TestingTraffic.connect(installation.nodeUrl(), leaked.text("creds")))
                .isInstanceOf(IOException.class);
        TestingTraffic.connect(installation.nodeUrl(), creds).close();
    }

    private void rotateTheKeyFile(TestingTraffic traffic) throws Exception {
        String fresh = installation.admin("keys", "new-secret").succeed();
        replaceKeyFile(fresh + Files.readString(folder.resolve("kek")));
        assertThat(installation.admin("keys", "rotate-wrapping-key").succeed())
                .containsPattern("Wrapped \\d+ data keys");
        replaceKeyFile(fresh);
        await().atMost(LIMIT)
                .until(() -> installation
                        .sql("select count(*) from replica where wrapping_keys like '%,%'")
                        .equals("0"));
        traffic.assertUnbroken();
        assertWrappedOnlyWith("file:\\w+");
    }

    private void rotateTheSigningKey(TestingTraffic traffic) throws Exception {
        TestingControlPlane operator = operator();
        String old = operator.get("/admin/keys/signing").text("active");
        String devices = "/accounts/" + account + "/signing-key-groups/devices";
        replicas.get(0).put(devices, Wishes.deviceGroup());
        replicas.get(0).post(devices + "/issue", Wishes.issue("iss_press", "press", null));
        // As if the command had been killed after its first step.
        assertThat(operator.post("/admin/keys/signing/actions/switch", Map.of("public_key", old))
                        .text("previous"))
                .isEqualTo(old);
        assertThat(operator.post("/admin/keys/signing/actions/retire", Map.of("public_key", old))
                        .text("code"))
                .isEqualTo("accounts_left");

        assertThat(installation.admin("keys", "rotate-signing-key").succeed()).contains("Continuing", "Retired " + old);
        assertThat(installation.sql("select confirmed_under from device_record"))
                .isEqualTo(operator.get("/admin/keys/signing").text("active"));
        assertThat(installation.admin("trust", "fetch", "--into", "trust").succeed())
                .contains("Wrote operator.conf");
        node.signal("HUP");
        await().atMost(LIMIT)
                .until(() -> node.latestLogText().toLowerCase(Locale.ROOT).contains("reloaded"));
        traffic.assertUnbroken();
        assertThat(replicas.get(1).get("/operator").body().path("signing_keys").toString())
                .doesNotContain(old);
        assertThat(installation.sql(
                        "select string_agg(name, ' ' order by name) from sealed_key where name like 'signing%'"))
                .isEqualTo("signing.2 signing.3 signing.4");

        // The third rotation uses the key that the node learned by the reload.
        installation.admin("keys", "rotate-signing-key").succeed();
        installation.admin("keys", "rotate-signing-key").succeed();
        traffic.assertUnbroken();
    }

    private void moveToVaultAndRotateTheSecret(TestingTraffic traffic) throws Exception {
        settings.putAll(installation.transitSettings());
        settings.put("penstock.statement.secret-alternate", newSecret);
        installation.newVaultToken("10m");
        restartInTurn(traffic);
        replicas = callers(newSecret);
        traffic.use(replicas);
        installation.admin("keys", "rotate-wrapping-key").succeed();
        assertWrappedOnlyWith("transit:transit/penstock:v1");

        settings.put("penstock.statement.secret", newSecret);
        settings.remove("penstock.statement.secret-alternate");
        settings.remove("penstock.keystore.kek-file");
        restartInTurn(traffic);
        traffic.assertUnbroken();
        assertThat(callers(oldSecret))
                .allSatisfy(old -> assertThat(old.get("/operator").text("code")).isEqualTo("statement_invalid"));
    }

    private void rotateInVault(TestingTraffic traffic) throws Exception {
        String before = Files.readString(folder.resolve("token")).strip();
        installation.newVaultToken("30s");
        Instant expiredUnlessRenewed = Instant.now().plusSeconds(32);
        installation.vault("write", "-f", "transit/keys/penstock/rotate").succeed();
        installation.vault("token", "revoke", before).succeed();
        installation.admin("keys", "rotate-wrapping-key").succeed();
        installation
                .vault("write", "transit/keys/penstock/config", "min_decryption_version=2")
                .succeed();
        await().atMost(LIMIT).until(() -> Instant.now().isAfter(expiredUnlessRenewed));
        traffic.assertUnbroken();
        assertWrappedOnlyWith("transit:transit/penstock:v2");
        TestingTraffic.issue(replicas.get(0), account);
    }

    private void aVaultThatIsAwayMakesTheServiceNotReady(TestingProcess vault) throws Exception {
        installation.newVaultToken("10m");
        vault.signal("STOP");
        try {
            installation.awaitReadiness(0, 503, "cannot be reached");
            assertThat(replicas.get(0).get("/operator").text("code")).isEqualTo("keys_unavailable");
            TestingTraffic.connect(installation.nodeUrl(), creds).close();
        } finally {
            vault.signal("CONT");
        }
        installation.awaitReadiness(0, 200, "keys");
        installation.awaitReadiness(1, 200, "keys");
        TestingTraffic.issue(replicas.get(0), account);
    }

    private void aNodeThatMissedARotationIsNotLockedOut() throws Exception {
        // The node's list is two rotations old and lacks the next standby key.
        node.allowError("account JWT is not signed by a trusted operator");
        TestingProcess refused = installation.admin("keys", "rotate-signing-key");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.output()).contains("nodes need the current operator.conf");

        installation.admin("trust", "fetch", "--into", "trust").succeed();
        TestingNodeLauncher.stop(node);
        node = installation.node();
        installation.awaitReadiness(0, 200, "\"connected\": true");
        Map<Path, String> earlier = new HashMap<>();
        try (Stream<Path> files = Files.list(folder.resolve("resolver"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                earlier.put(file, Files.readString(file));
            }
        }
        installation.admin("keys", "rotate-signing-key").succeed();
        TestingNodeLauncher.stop(node);
        // Now the folder is that of a node that was down during the rotation.
        for (Map.Entry<Path, String> file : earlier.entrySet()) {
            Files.writeString(file.getKey(), file.getValue());
        }
        installation.admin("trust", "fetch", "--into", "trust").succeed();
        node = installation.node();

        await().atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .untilAsserted(() -> {
                    try (Connection client = TestingTraffic.connect(installation.nodeUrl(), creds)) {
                        assertThat(client.jetStreamManagement()
                                        .getStreamInfo("S0")
                                        .getStreamState()
                                        .getMsgCount())
                                .isEqualTo(1);
                    }
                });
    }

    private void aSystemUserRunsTheServerCommands() throws Exception {
        installation
                .admin("keys", "system-user", "--reason", "drain a node", "--out", "sys.creds", "--ttl", "5m")
                .succeed();

        assertThat(Files.getPosixFilePermissions(folder.resolve("sys.creds")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        String nats = TestingNatsServer.commandLine().orElseThrow().toString();
        List<String> command =
                List.of(nats, "-s", installation.nodeUrl(), "--creds", "sys.creds", "server", "list", "1", "--json");
        assertThat(installation.start("nats", Map.of(), command).succeed()).contains("\"connections\"");
        assertThat(installation.sql("select details from audit_event where action = 'system_user.issued'"))
                .contains("drain a node");
    }

    private void restartInTurn(TestingTraffic traffic) throws IOException {
        for (int replica = 0; replica < 2; replica++) {
            traffic.use(List.of(replicas.get(1 - replica)));
            services[replica].close();
            services[replica] = installation.service(replica, settings);
            installation.awaitReadiness(replica, 200, "\"connected\": true");
        }
        traffic.use(replicas);
    }

    private void replaceKeyFile(String lines) throws IOException {
        Path fresh = Files.writeString(Files.createTempFile(folder, "kek", null), lines);
        Files.move(fresh, folder.resolve("kek"), StandardCopyOption.ATOMIC_MOVE);
    }

    private void assertWrappedOnlyWith(String pattern) throws IOException, InterruptedException {
        assertThat(installation
                        .admin("keys", "status")
                        .succeed()
                        .lines()
                        .filter(line -> line.startsWith("Wrapping key")))
                .singleElement()
                .asString()
                .containsPattern(pattern + " wraps \\d+ data keys");
    }

    private void awaitSynced() {
        await().atMost(LIMIT)
                .until(() -> replicas.get(0)
                        .get("/accounts/" + account)
                        .text("sync_state")
                        .equals("synced"));
    }

    private TestingControlPlane operator() {
        return new TestingControlPlane(
                "operator", Base64.getDecoder().decode(installation.operatorSecret()), () -> installation.port(0));
    }

    private List<TestingControlPlane> callers(String secret) {
        return IntStream.range(0, 2)
                .mapToObj(replica -> new TestingControlPlane(
                        "control-plane", Base64.getDecoder().decode(secret), () -> installation.port(replica)))
                .toList();
    }
}
