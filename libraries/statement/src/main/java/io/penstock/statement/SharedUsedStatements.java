package io.penstock.statement;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import javax.sql.DataSource;

/** Used statements in a PostgreSQL table that all replicas of a service share. Call it outside any transaction. */
public final class SharedUsedStatements implements UsedStatements {
    /** Rows outlive their statements by this time, because the clocks of replicas differ. */
    private static final Duration MARGIN = Duration.ofMinutes(1);

    private final DataSource database;
    private final String table;
    private volatile Instant nextPruning = Instant.MIN;

    /** @param table a constant that names a table with the columns {@code id} and {@code valid_until} */
    public SharedUsedStatements(DataSource database, String table) {
        this.database = database;
        this.table = table;
    }

    @Override
    public boolean firstUse(String id, Instant validUntil, Instant now) {
        try (Connection connection = database.getConnection();
                PreparedStatement insert = connection.prepareStatement(
                        "insert into " + table + " (id, valid_until) values (?, ?) on conflict do nothing")) {
            if (now.isAfter(nextPruning)) {
                nextPruning = now.plus(MARGIN);
                prune(connection, now.minus(MARGIN));
            }
            insert.setString(1, id);
            insert.setObject(2, validUntil.atOffset(ZoneOffset.UTC));
            return insert.executeUpdate() == 1;
        } catch (SQLException e) {
            throw new IllegalStateException("a statement cannot be recorded as used", e);
        }
    }

    private void prune(Connection connection, Instant before) throws SQLException {
        try (PreparedStatement delete = connection.prepareStatement(
                "delete from %1$s where id in (select id from %1$s where valid_until < ? for update skip locked)"
                        .formatted(table))) {
            delete.setObject(1, before.atOffset(ZoneOffset.UTC));
            delete.executeUpdate();
        }
    }
}
