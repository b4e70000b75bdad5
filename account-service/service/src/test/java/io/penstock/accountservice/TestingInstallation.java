package io.penstock.accountservice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.penstock.claims.TestingNatsServer;
import io.penstock.testkit.Programs;
import io.penstock.testkit.ServerProcess;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The packaged account-service, a node and a Vault as processes, on one PostgreSQL. All listen on loopback. */
final class TestingInstallation implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(3);

    private static final Path SERVICE = Path.of("target/quarkus-app/quarkus-run.jar");
    private static final Path ADMIN = Path.of("../../deploy/admin/target/penstock-admin.jar");

    private final Path folder;
    private final EmbeddedPostgres postgres;
    private final HttpClient http = HttpClient.newHttpClient();
    private final List<TestingProcess> processes = new ArrayList<>();
    private final List<Integer> ports = List.of(TestingNatsServer.freePort(), TestingNatsServer.freePort());
    private final int nodePort = TestingNatsServer.freePort();
    private final String vaultAddress = "127.0.0.1:" + TestingNatsServer.freePort();
    private final String operatorSecret = newSecret();
    private ServerProcess node;

    TestingInstallation(Path folder) throws IOException {
        this.folder = folder;
        this.postgres = EmbeddedPostgres.builder()
                .setPort(ServerProcess.freePort())
                .setPGStartupWait(LIMIT)
                .start();
    }

    static String newSecret() {
        byte[] secret = new byte[32];
        new SecureRandom().nextBytes(secret);
        return Base64.getEncoder().encodeToString(secret);
    }

    int port(int replica) {
        return ports.get(replica);
    }

    String nodeUrl() {
        return "nats://127.0.0.1:" + nodePort;
    }

    String operatorSecret() {
        return operatorSecret;
    }

    /** @param settings by their configuration keys; they are passed as variables */
    TestingProcess service(int replica, Map<String, String> settings) throws IOException {
        Map<String, String> all = new HashMap<>(Map.of(
                "quarkus.http.port",
                String.valueOf(port(replica)),
                "quarkus.datasource.jdbc.url",
                postgres.getJdbcUrl("postgres", "postgres"),
                "quarkus.datasource.username",
                "postgres",
                "quarkus.datasource.password",
                "postgres",
                "penstock.statement.operator-secret",
                operatorSecret,
                "penstock.broker.urls",
                nodeUrl(),
                "penstock.sync.reconcile-interval",
                "10s"));
        all.putAll(settings);
        Map<String, String> variables = new HashMap<>();
        all.forEach((key, value) -> variables.put(key.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"), value));
        return start("service-" + replica, variables, TestingProcess.java(SERVICE));
    }

    /** Waits until the readiness check has this status and says this. */
    void awaitReadiness(int replica, int status, String text) {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + port(replica) + "/q/health/ready"))
                .build();
        await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions()
                .untilAsserted(() -> {
                    HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
                    assertThat(answer.statusCode() + " " + answer.body().replaceAll("\":\\s*", "\": "))
                            .startsWith(status + " ")
                            .contains(text);
                });
    }

    TestingProcess admin(String... arguments) throws IOException {
        String urls = ports.stream().map(port -> "http://127.0.0.1:" + port).collect(Collectors.joining(","));
        return start(
                "admin",
                Map.of("PENSTOCK_ADMIN_ACCOUNT_SERVICE_URL", urls, "PENSTOCK_ADMIN_OPERATOR_SECRET", operatorSecret),
                TestingProcess.java(ADMIN, arguments));
    }

    /** Starts the node from the files in {@code trust}, and waits until it is ready. */
    ServerProcess node() throws IOException {
        node = TestingNodeLauncher.start(Programs.broker(), nodePort, folder, """
                include "trust/operator.conf"
                resolver { type: full, dir: "%s", allow_delete: true }
                jetstream { store_dir: "%s" }
                """.formatted(
                        folder.resolve("resolver"), folder.resolve("store")));
        return node;
    }

    /** Starts a Vault with TLS and the transit key {@code penstock}. */
    TestingProcess vaultServer() throws IOException, InterruptedException {
        Path certificates = Files.createDirectories(folder.resolve("vault"));
        TestingProcess server = vault(
                "server",
                "-dev-tls",
                "-dev-tls-cert-dir=" + certificates,
                "-dev-root-token-id=root",
                "-dev-no-store-token",
                "-dev-listen-address=" + vaultAddress);
        await().atMost(LIMIT).until(() -> server.output().contains("Root Token"));
        vault("secrets", "enable", "transit").succeed();
        vault("write", "-f", "transit/keys/penstock").succeed();
        Path policy = Files.writeString(folder.resolve("policy.hcl"), """
                path "transit/encrypt/penstock" { capabilities = ["update"] }
                path "transit/decrypt/penstock" { capabilities = ["update"] }
                """);
        vault("policy", "write", "penstock", policy.toString()).succeed();
        return server;
    }

    TestingProcess vault(String... arguments) throws IOException {
        Map<String, String> variables = arguments[0].equals("server")
                ? Map.of()
                : Map.of(
                        "VAULT_ADDR",
                        "https://" + vaultAddress,
                        "VAULT_TOKEN",
                        "root",
                        "VAULT_CACERT",
                        vaultAuthority());
        return start(
                "vault",
                variables,
                Stream.concat(Stream.of("vault"), Stream.of(arguments)).toList());
    }

    /** Writes a new token, which lives only as long as it is renewed within each period. */
    void newVaultToken(String period) throws IOException, InterruptedException {
        Path fresh = Files.writeString(
                folder.resolve("token.new"),
                vault("token", "create", "-orphan", "-policy=penstock", "-period=" + period, "-field=token")
                        .succeed());
        Files.move(fresh, folder.resolve("token"), StandardCopyOption.ATOMIC_MOVE);
    }

    Map<String, String> transitSettings() {
        return Map.of(
                "penstock.keystore.wrapping",
                "transit",
                "penstock.keystore.transit.url",
                "https://" + vaultAddress,
                "penstock.keystore.transit.ca-file",
                vaultAuthority(),
                "penstock.keystore.transit.token-file",
                folder.resolve("token").toString());
    }

    private String vaultAuthority() {
        return folder.resolve("vault/vault-ca.pem").toString();
    }

    /** Runs SQL as the database's owner; returns the first value, or null. */
    String sql(String sql) throws SQLException {
        try (Connection connection = postgres.getPostgresDatabase().getConnection();
                java.sql.Statement statement = connection.createStatement()) {
            statement.execute("set search_path = account_service; set session_replication_role = replica");
            if (!statement.execute(sql)) {
                return null;
            }
            try (ResultSet rows = statement.getResultSet()) {
                return rows.next() ? rows.getString(1) : null;
            }
        }
    }

    TestingProcess start(String name, Map<String, String> variables, List<String> command) throws IOException {
        TestingProcess process =
                new TestingProcess(folder.resolve("%02d-%s.log".formatted(processes.size(), name)), variables, command);
        processes.add(process);
        return process;
    }

    @Override
    public void close() throws IOException {
        processes.reversed().forEach(TestingProcess::close);
        http.close();
        try (ServerProcess _ = node) {
            postgres.close();
        }
    }
}
