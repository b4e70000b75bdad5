package io.penstock.admin.backup.database;

import io.penstock.admin.support.AdminException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** A connection whose failures name the database. */
record Session(Database database, Connection connection) implements AutoCloseable {
    /** The first column of each row, as text. */
    List<String> run(String sql, String... values) {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setString(i + 1, values[i]);
            }
            List<String> rows = new ArrayList<>();
            if (statement.execute()) {
                try (ResultSet result = statement.getResultSet()) {
                    while (result.next()) {
                        rows.add(result.getString(1));
                    }
                }
            }
            return rows;
        } catch (SQLException e) {
            throw new AdminException(database + " failed: " + e.getMessage(), e);
        }
    }

    String value(String sql, String... values) {
        return run(sql, values).getFirst();
    }

    boolean holds(String sql, String... values) {
        return "t".equals(value(sql, values));
    }

    int majorVersion() {
        return Integer.parseInt(value("select current_setting('server_version_num')::int / 10000"));
    }

    /** The tenants' tables force row-level security, also on their owner. */
    void requireAllRows() {
        if (!holds("select rolsuper or rolbypassrls from pg_roles where rolname = current_user")) {
            throw new AdminException("the role %s would not see all rows of %s. Run: alter role %s bypassrls"
                    .formatted(database.user(), database, database.user()));
        }
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException _) {
            // The server ends the session by itself.
        }
    }
}
