package io.penstock.billing;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.billing.testing.BillingTest;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Test;

@QuarkusTest
class SocketTimeoutTest extends BillingTest {
    @Inject
    DataSource pool;

    @Inject
    Flyway flyway;

    @Test
    void thePoolWaitsLongerThanAStatementMayRunButNotForever() throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement();
                ResultSet limit =
                        statement.executeQuery("select setting from pg_settings where name = 'statement_timeout'")) {
            assertThat(limit.next()).isTrue();
            assertThat(connection.getNetworkTimeout()).isGreaterThan(limit.getInt(1));
        }
    }

    @Test
    void migrationsHaveNoTimeout() throws SQLException {
        try (Connection connection = flyway.getConfiguration().getDataSource().getConnection()) {
            assertThat(connection.getNetworkTimeout()).isZero();
        }
    }

    @Test
    void migrationsAskForThePrimary() throws SQLException {
        try (Connection connection = flyway.getConfiguration().getDataSource().getConnection()) {
            assertThat(connection.getMetaData().getURL()).endsWith("/postgres?targetServerType=preferPrimary");
        }
    }
}
