package io.penstock.billing.testing;

import io.penstock.testkit.PgBouncer;
import io.penstock.testkit.ServerProcess;
import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import org.eclipse.microprofile.config.ConfigProvider;

/** A real PostgreSQL with the roles of production, shared by all tests. */
public final class Database implements QuarkusTestResourceLifecycleManager {
    private static final String PASSWORD = "test-only";

    private EmbeddedPostgres postgres;

    @Override
    public Map<String, String> start() {
        try {
            postgres = EmbeddedPostgres.builder()
                    .setPort(ServerProcess.freePort())
                    .setPGStartupWait(Duration.ofMinutes(2))
                    .start();
            try (Connection admin = postgres.getPostgresDatabase().getConnection();
                    Statement statement = admin.createStatement()) {
                // The administrator of a managed server is no superuser.
                statement.execute("create role administrator createrole;"
                        + " grant create on database postgres to administrator; set role administrator");
                statement.execute(Files.readString(Path.of("src/main/sql/roles.sql"))
                        .replaceAll(":'\\w+_password'", "'" + PASSWORD + "'"));
            }
            return Map.of(
                    "quarkus.datasource.jdbc.url",
                            PgBouncer.jdbcUrl(postgres.getPort(), "billing_app", "billing_owner", "postgres"),
                    "quarkus.datasource.password", PASSWORD,
                    "quarkus.flyway.password", PASSWORD);
        } catch (IOException | SQLException failed) {
            throw new IllegalStateException("the test database does not start", failed);
        }
    }

    /** A connection outside the pool, as {@code billing_app}, {@code billing_owner} or the superuser {@code postgres}. */
    public static Connection connect(String role) throws SQLException {
        String url = ConfigProvider.getConfig().getValue("quarkus.datasource.jdbc.url", String.class);
        Connection connection = DriverManager.getConnection(url, role, PASSWORD);
        connection.setSchema("billing");
        return connection;
    }

    /** A connection with the name that a replica of 0.6.0 gives it. */
    public static Connection connectAsPreviousRelease() throws SQLException {
        Connection connection = connect("billing_app");
        connection.setClientInfo("ApplicationName", "penstock-billing");
        return connection;
    }

    /** As {@link #connectAsPreviousRelease}, but as the superuser and to an empty database of the same server. */
    public static Connection connectAsPreviousReleaseAlone() throws SQLException {
        try (Connection admin = connect("postgres");
                Statement statement = admin.createStatement();
                ResultSet port = statement.executeQuery("show port")) {
            port.next();
            return DriverManager.getConnection(
                    "jdbc:postgresql://localhost:" + port.getString(1) + "/template1?ApplicationName=penstock-billing",
                    "postgres",
                    PASSWORD);
        }
    }

    /** The server ends a closed connection's process a moment later. */
    public static void awaitEndOfPreviousRelease() throws SQLException {
        try (Connection admin = connect("postgres");
                Statement statement = admin.createStatement()) {
            statement.execute("select pg_terminate_backend(pid, 30000) from pg_stat_activity"
                    + " where application_name = 'penstock-billing'");
        }
    }

    @Override
    public void stop() {
        try {
            postgres.close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
