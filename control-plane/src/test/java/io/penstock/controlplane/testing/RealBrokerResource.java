package io.penstock.controlplane.testing;

import io.penstock.testkit.Programs;
import io.penstock.testkit.ServerProcess;
import io.penstock.testkit.StrictBroker;
import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A real account-service process with a database of its own, and a real node in operator mode. `penstock.test.node` names
 * another executable than the one built here.
 */
public final class RealBrokerResource implements QuarkusTestResourceLifecycleManager {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private static volatile int nodePort;
    private static volatile int leafPort;
    private static volatile Path resolverFolder;
    private static volatile ServerProcess broker;

    private static int takenErrors;
    private static EmbeddedPostgres database;
    private Process accountService;

    public static String nodeUrl() {
        return "nats://127.0.0.1:" + nodePort;
    }

    public static int nodePort() {
        return nodePort;
    }

    public static int leafPort() {
        return leafPort;
    }

    /** The claims that the node has stored for an account. */
    public static String accountJwt(String publicKey) throws IOException {
        return Files.readString(resolverFolder.resolve(publicKey + ".jwt")).strip();
    }

    /** The number of entries in account-service's audit chain that contain both texts. */
    public static long auditEntries(String action, String subject) throws SQLException {
        try (Connection connection = database.getPostgresDatabase().getConnection();
                PreparedStatement query = connection.prepareStatement(
                        "select count(*) from account_service.audit_event e where strpos(e::text, ?) > 0 and strpos(e::text, ?) > 0")) {
            query.setString(1, action);
            query.setString(2, subject);
            try (ResultSet count = query.executeQuery()) {
                count.next();
                return count.getLong(1);
            }
        }
    }

    /** The errors that the node has logged since the last call. Tests check them, because Quarkus may only log a failed stop. */
    public static List<String> takeNodeErrors() {
        if (broker == null) {
            return List.of();
        }
        List<String> errors = broker.logText()
                .lines()
                .filter(line -> StrictBroker.isUndeclaredError(line, List.of()))
                .toList();
        List<String> fresh = errors.subList(takenErrors, errors.size());
        takenErrors = errors.size();
        return fresh;
    }

    public static ServerProcess broker() {
        return broker;
    }

    @Override
    public Map<String, String> start() {
        try {
            Path folder = Files.createTempDirectory("penstock-real");
            int servicePort = ServerProcess.freePort();
            nodePort = ServerProcess.freePort();
            leafPort = ServerProcess.freePort();
            database = EmbeddedPostgres.builder()
                    .setPort(ServerProcess.freePort())
                    .setPGStartupWait(Duration.ofMinutes(2))
                    .start();
            accountService = startAccountService(folder, servicePort);
            Await.until(PATIENCE, () -> Files.exists(folder.resolve("bootstrap/operator.conf")) ? folder : null);
            Await.until(PATIENCE, () -> listens(servicePort) ? folder : null);
            resolverFolder = folder.resolve("jwt");
            int mqttPort = ServerProcess.freePort();
            takenErrors = 0;
            broker = startNode(folder, mqttPort);
            return Map.of(
                    "penstock.account-service.url",
                    "http://127.0.0.1:" + servicePort,
                    "penstock.broker.urls",
                    nodeUrl(),
                    "penstock.mqtt-urls",
                    "mqtt://127.0.0.1:" + mqttPort,
                    "penstock.client-urls",
                    nodeUrl());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private Process startAccountService(Path folder, int port) throws IOException {
        Path jar = Path.of("../account-service/service/target/quarkus-app/quarkus-run.jar");
        if (!Files.exists(jar)) {
            throw new IOException("account-service is not built: " + jar);
        }
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin/java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:MetaspaceSize=192m",
                        "-Xms192m",
                        "-Xmx192m",
                        "-jar",
                        jar.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("account-service.log").toFile());
        Map<String, String> variables = new HashMap<>();
        variables.put("QUARKUS_HTTP_PORT", Integer.toString(port));
        variables.put("QUARKUS_DATASOURCE_JDBC_URL", "jdbc:postgresql://127.0.0.1:" + database.getPort() + "/postgres");
        variables.put("QUARKUS_DATASOURCE_USERNAME", "postgres");
        variables.put("QUARKUS_DATASOURCE_PASSWORD", "postgres");
        variables.put("PENSTOCK_STATEMENT_SECRET", QuickProfile.SECRET);
        variables.put("PENSTOCK_STATEMENT_CONNECTORS_SECRET", QuickProfile.ALTERNATE);
        variables.put("PENSTOCK_KEYSTORE_DIR", folder.resolve("keystore").toString());
        variables.put("PENSTOCK_KEYSTORE_KEK_FILE", folder.resolve("kek").toString());
        variables.put("PENSTOCK_BOOTSTRAP_DIR", folder.resolve("bootstrap").toString());
        variables.put("PENSTOCK_BROKER_URLS", nodeUrl());
        variables.put("PENSTOCK_BROKER_RECONNECT_WAIT", "200ms");
        builder.environment().putAll(variables);
        return builder.start();
    }

    private static ServerProcess startNode(Path folder, int mqttPort) throws IOException {
        // A node of the previous release does not take the block.
        String mqtt = System.getProperty("penstock.test.node", "").isEmpty()
                ? "mqtt { listen: \"127.0.0.1:" + mqttPort + "\" }"
                : "";
        Path file = Files.writeString(folder.resolve("node.conf"), """
                listen: "127.0.0.1:%d"
                leafnodes { listen: "127.0.0.1:%d" }
                include "bootstrap/operator.conf"
                authorization { timeout: 10 }
                max_payload: 8MB
                resolver { type: full, dir: "%s", allow_delete: true }
                jetstream { store_dir: "%s", max_file_store: 1TB, max_memory_store: 64GB, archive { dir: "%s" } }
                %s
                """.formatted(
                        nodePort,
                        leafPort,
                        folder.resolve("jwt"),
                        folder.resolve("js"),
                        Files.createDirectory(folder.resolve("archive")),
                        mqtt));
        ServerProcess started = ServerProcess.launch(executable(), folder, "-c", file.toString());
        Await.until(
                PATIENCE, () -> !started.isAlive() || started.logText().contains("Server is ready") ? started : null);
        if (!started.isAlive()) {
            throw new IOException("the node did not start:\n" + started.logText());
        }
        return started;
    }

    /** The node to test with. */
    public static Path executable() {
        String given = System.getProperty("penstock.test.node", "");
        return given.isEmpty() ? Programs.broker() : Path.of(given);
    }

    private static boolean listens(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    @Override
    public void stop() {
        if (accountService != null) {
            accountService.destroy();
            try {
                accountService.waitFor(10, TimeUnit.SECONDS);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }
        try (ServerProcess _ = broker) {
            if (database != null) {
                database.close();
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
