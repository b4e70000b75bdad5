package io.penstock.support.sql;

import jakarta.enterprise.context.ApplicationScoped;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.hibernate.Session;
import org.hibernate.jdbc.ReturningWork;

/**
 * Set-based SQL in the current transaction, for what entities do badly. Pending entity changes are flushed first.
 * Arguments may also be an Instant, a BigInteger, an enum (its name) or an array of String or long.
 */
@ApplicationScoped
public class Sql {
    private final Session session;

    /** Reads the current row. */
    public interface Row<T> {
        T read(ResultSet row) throws SQLException;
    }

    Sql(Session session) {
        this.session = session;
    }

    /** Returns the number of rows changed. */
    public int update(String sql, Object... arguments) {
        return work(connection -> {
            try (PreparedStatement statement = connection.prepareStatement(sql)) {
                bind(statement, arguments);
                return statement.executeUpdate();
            }
        });
    }

    public <T> List<T> list(String sql, Row<T> reader, Object... arguments) {
        return work(connection -> {
            try (PreparedStatement statement = connection.prepareStatement(sql)) {
                bind(statement, arguments);
                try (ResultSet row = statement.executeQuery()) {
                    List<T> rows = new ArrayList<>();
                    while (row.next()) {
                        rows.add(reader.read(row));
                    }
                    return rows;
                }
            }
        });
    }

    /** Empty when there is no row or the reader returns null. */
    public <T> Optional<T> first(String sql, Row<T> reader, Object... arguments) {
        List<T> rows = list(sql, reader, arguments);
        return rows.isEmpty() ? Optional.empty() : Optional.ofNullable(rows.getFirst());
    }

    public <T> T work(ReturningWork<T> work) {
        session.flush();
        return session.doReturningWork(work);
    }

    /** A timestamptz column; null stays null. */
    public static Instant instant(ResultSet row, String column) throws SQLException {
        OffsetDateTime time = row.getObject(column, OffsetDateTime.class);
        return time == null ? null : time.toInstant();
    }

    private static void bind(PreparedStatement statement, Object[] arguments) throws SQLException {
        for (int i = 0; i < arguments.length; i++) {
            statement.setObject(
                    i + 1,
                    switch (arguments[i]) {
                        case Instant time -> time.atOffset(ZoneOffset.UTC);
                        case BigInteger number -> new BigDecimal(number);
                        case Enum<?> constant -> constant.name();
                        case null, default -> arguments[i];
                    });
        }
    }
}
