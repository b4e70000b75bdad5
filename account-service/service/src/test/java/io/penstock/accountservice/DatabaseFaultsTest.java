package io.penstock.accountservice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.penstock.testkit.FreePorts;
import io.penstock.testkit.PgBouncer;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The packaged service and a node, on a PostgreSQL primary with a streaming standby. The logs stay if the test fails. */
@Tag("e2e")
@SuppressWarnings("try")
class DatabaseFaultsTest {
    private static final Duration RECOVERY = Duration.ofSeconds(30);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private final List<Integer> ports = FreePorts.take(2);
    private final int probePort = FreePorts.take(1).getFirst();
    private final EmbeddedPostgres[] servers = new EmbeddedPostgres[2];
    private TestingInstallation installation;
    private TestingControlPlane api;

    @AfterEach
    void stop() throws IOException {
        try (var _ = servers[0];
                var _ = servers[1]) {
            installation.close();
        }
    }

    @Test
    void oneProcessOutlivesTwoFailoversAndAHang() throws Exception {
        startServers();
        install("jdbc:postgresql://127.0.0.1:%s,127.0.0.1:%s/postgres".formatted(ports.get(0), ports.get(1)));
        String account = TestingTraffic.newAccount(api);
        String creds = TestingTraffic.issue(api, account).text("creds");

        servers[0].close();
        startStandby(0);
        assertThat(change().text("code")).isEqualTo("database_unavailable");
        execute(1, "select pg_promote()");
        awaitChanges("the old primary returned as a standby");

        execute(1, "alter system set default_transaction_read_only = on");
        execute(1, "select pg_reload_conf()");
        execute(0, "select pg_promote()");
        awaitChanges("the old primary became read-only and kept its connections");

        signalPrimary("-STOP");
        try (var client = TestingTraffic.connect(installation.nodeUrl(), creds)) {
            var subscription = client.subscribe("orders");
            client.publish("orders", new byte[1]);
            assertThat(subscription.nextMessage(RECOVERY)).isNotNull();
            // A connection that passed its check just before the hang would wait for the socket time-out.
            await().pollDelay(Duration.ofMillis(200))
                    .atMost(RECOVERY)
                    .until(() -> "database_unavailable".equals(change().text("code")));
            try (var live = URI.create("http://127.0.0.1:" + probePort + "/q/health/live")
                    .toURL()
                    .openStream()) {
                assertThat(live).hasContent("{\"status\":\"UP\"}");
            }
        } finally {
            signalPrimary("-CONT");
        }
        awaitChanges("the primary went on");
        TestingTraffic.issue(api, account);
        try (var ready = URI.create("http://127.0.0.1:" + probePort + "/q/health/ready")
                .toURL()
                .openStream()) {
            assertThat(ready).hasContent("{\"status\":\"UP\"}");
        }
    }

    /** PgBouncer repeats to all clients what the server said at its first connection. */
    @Test
    void usesAPromotedServerThatWasFirstReachedAsAStandby() throws Exception {
        startServers();
        String url = PgBouncer.jdbcUrl(ports.get(1), "postgres");
        DriverManager.getConnection(url, "postgres", "").close();
        execute(1, "select pg_promote()");
        install(url);
        assertThat(change().status()).isEqualTo(201);
    }

    private void startServers() throws Exception {
        installation = new TestingInstallation(folder);
        start(0);
        servers[0].close();
        installation
                .start("copy", Map.of(), List.of("cp", "-a", data(0).toString(), data(1).toString()))
                .succeed();
        start(0);
        startStandby(1);
    }

    private void install(String url) throws Exception {
        String secret = TestingInstallation.newSecret();
        api = new TestingControlPlane("control-plane", Base64.getDecoder().decode(secret), () -> installation.port(0));
        installation.service(
                0,
                Map.of(
                        "quarkus.datasource.jdbc.url", url,
                        "penstock.metrics.port", String.valueOf(probePort),
                        "penstock.statement.secret", secret,
                        "penstock.bootstrap.dir", folder.resolve("trust").toString(),
                        "penstock.keystore.dir", folder.resolve("keys").toString(),
                        "penstock.keystore.kek-file", folder.resolve("kek").toString()));
        await().atMost(TestingInstallation.LIMIT).until(() -> Files.exists(folder.resolve("trust/operator.conf")));
        installation.node();
        installation.awaitReadiness(0, 200, "\"connected\": true");
    }

    private TestingControlPlane.Answer change() {
        return api.put("/accounts/acc_" + UUID.randomUUID(), Wishes.account(1, "acme", "active"));
    }

    private void awaitChanges(String event) {
        long start = System.nanoTime();
        await(event)
                .atMost(RECOVERY)
                .until(() -> Stream.generate(this::change).limit(5).allMatch(answer -> answer.status() == 201));
        System.out.printf(
                "Five changes in a row worked %d ms after %s%n", (System.nanoTime() - start) / 1_000_000, event);
    }

    private Path data(int server) {
        return folder.resolve("postgres-" + server);
    }

    private void start(int server) throws IOException {
        servers[server] = EmbeddedPostgres.builder()
                .setDataDirectory(data(server))
                .setCleanDataDirectory(false)
                .setPort(ports.get(server))
                .setPGStartupWait(TestingInstallation.LIMIT)
                .start();
    }

    private void startStandby(int server) throws IOException {
        Files.createFile(data(server).resolve("standby.signal"));
        Files.writeString(
                data(server).resolve("postgresql.auto.conf"),
                "primary_conninfo = 'host=127.0.0.1 user=postgres port=" + ports.get(1 - server) + "'\n");
        start(server);
    }

    private void execute(int server, String sql) throws SQLException {
        try (Connection connection = servers[server].getPostgresDatabase().getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private void signalPrimary(String signal) throws IOException, InterruptedException {
        String pid = Files.readAllLines(data(0).resolve("postmaster.pid")).getFirst();
        installation.start("signal", Map.of(), List.of("kill", signal, pid)).succeed();
        Stream<String> children = ProcessHandle.of(Long.parseLong(pid))
                .orElseThrow()
                .children()
                .map(child -> String.valueOf(child.pid()));
        // A child may have ended meanwhile, so the exit code says nothing.
        new ProcessBuilder(Stream.concat(Stream.of("kill", signal), children).toList())
                .start()
                .waitFor();
    }
}
