package io.penstock.accountservice.custody;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;

/** Entries as rows of {@code sealed_key}. A call takes part in the caller's transaction, if there is one. */
final class DatabaseStore implements SealedStore {
    private static final String TABLE = "account_service.sealed_key";
    private static final String ONE = " where owner = ? and name = ?";

    private final DataSource database;

    DatabaseStore(DataSource database) {
        this.database = database;
    }

    private interface Work<T> {
        T run(PreparedStatement statement) throws SQLException;
    }

    @Override
    public String id() {
        return "database";
    }

    @Override
    public Optional<byte[]> read(String owner, String name) {
        return column(byte[].class, "select sealed from " + TABLE + ONE, owner, name).stream()
                .findFirst();
    }

    @Override
    public boolean create(String owner, String name, byte[] sealed) {
        return update("insert into " + TABLE + " values (?, ?, ?) on conflict do nothing", owner, name, sealed) == 1;
    }

    @Override
    public void replace(String owner, String name, byte[] sealed) {
        update("update " + TABLE + " set sealed = ?" + ONE, sealed, owner, name);
    }

    @Override
    public void delete(String owner, String name) {
        update("delete from " + TABLE + ONE, owner, name);
    }

    @Override
    public void deleteOwner(String owner) {
        update("delete from " + TABLE + " where owner = ?", owner);
    }

    @Override
    public List<String> names(String owner) {
        return column(String.class, "select name from " + TABLE + " where owner = ? order by name", owner);
    }

    @Override
    public List<String> owners(String after, int limit) {
        return column(
                String.class,
                "select distinct owner from " + TABLE + " where owner > ? order by owner limit ?",
                after,
                limit);
    }

    private <T> List<T> column(Class<T> type, String sql, Object... values) {
        return execute(sql, values, statement -> {
            List<T> found = new ArrayList<>();
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    found.add(type.cast(rows.getObject(1)));
                }
            }
            return found;
        });
    }

    private int update(String sql, Object... values) {
        return execute(sql, values, PreparedStatement::executeUpdate);
    }

    private <T> T execute(String sql, Object[] values, Work<T> work) {
        try (Connection connection = database.getConnection();
                PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            return work.run(statement);
        } catch (SQLException e) {
            throw new VaultAwayException("the key store in the database cannot be used: " + e.getMessage(), e);
        }
    }
}
