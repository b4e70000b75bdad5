package io.penstock.support.sql;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.AgroalPoolInterceptor;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.jboss.logging.Logger;

/**
 * Closes a borrowed connection whose server is silent or read-only, and renews the rest of the pool. The borrower's
 * first statement then fails at once, instead of after the socket time-out. Thread-safe.
 */
@Singleton
final class ConnectionCheck implements AgroalPoolInterceptor {
    private static final Logger LOG = Logger.getLogger(ConnectionCheck.class);
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final long INTERVAL_NANOS = 100_000_000;

    private final Map<Connection, Long> checkedAt = Collections.synchronizedMap(new WeakHashMap<>());
    private final Provider<AgroalDataSource> pool;

    ConnectionCheck(Provider<AgroalDataSource> pool) {
        this.pool = pool;
    }

    @Override
    public void onConnectionAcquire(Connection borrowed) {
        try {
            Connection connection = borrowed.unwrap(Connection.class);
            Long last = checkedAt.get(connection);
            if (last == null || System.nanoTime() - last > INTERVAL_NANOS) {
                check(connection);
                checkedAt.put(connection, System.nanoTime());
            }
        } catch (SQLException failed) {
            LOG.warnf("reconnecting to the database: %s", failed.getMessage());
            pool.get().flush(AgroalDataSource.FlushMode.GRACEFUL);
        }
    }

    private static void check(Connection connection) throws SQLException {
        int usualMillis = connection.getNetworkTimeout();
        connection.setNetworkTimeout(Runnable::run, TIMEOUT_MILLIS);
        try (Statement statement = connection.createStatement();
                ResultSet readOnly = statement.executeQuery("show transaction_read_only")) {
            if (readOnly.next() && readOnly.getBoolean(1)) {
                throw new SQLException("the server has become read-only");
            }
        } catch (SQLException failed) {
            connection.abort(Runnable::run);
            throw failed;
        }
        connection.setNetworkTimeout(Runnable::run, usualMillis);
    }
}
