package io.penstock.support.sql;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.NoResultException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.hibernate.Session;
import org.hibernate.jdbc.ReturningWork;

/**
 * Runs SQL in the current transaction, for what entities do badly: upserts, locks, queues and aggregates. Pending entity
 * changes are flushed first. A call outside a transaction fails.
 *
 * <p>A statement's parameters are either all {@code ?} or all numbered like {@code ?1}, and a number may repeat. Quoted
 * text is not skipped, so pass text that contains {@code ?1} as an argument. Besides JDBC's types, an argument may be an
 * Instant, a BigInteger, an enum (its name), an array, or a collection of strings for {@code = any (?)}.
 */
@ApplicationScoped
public class Sql {
    /** Reads the first column as text. */
    public static final Row<String> TEXT = row -> row.getString(1);

    /** Reads the first column as a whole number. */
    public static final Row<Long> LONG = row -> row.getLong(1);

    private static final Pattern NUMBERED = Pattern.compile("\\?(\\d+)");

    private final Session session;

    /** Reads the current row. */
    public interface Row<T> {
        T read(ResultSet row) throws SQLException;
    }

    private interface Execution<T> {
        T run(PreparedStatement statement) throws SQLException;
    }

    Sql(Session session) {
        this.session = session;
    }

    /** Returns the number of rows changed. */
    public int update(String sql, Object... arguments) {
        return run(sql, arguments, PreparedStatement::executeUpdate);
    }

    /** Runs a query for its side effect and ignores its rows. */
    public void execute(String sql, Object... arguments) {
        run(sql, arguments, PreparedStatement::execute);
    }

    public <T> List<T> list(String sql, Row<T> reader, Object... arguments) {
        return run(sql, arguments, statement -> {
            try (ResultSet row = statement.executeQuery()) {
                List<T> rows = new ArrayList<>();
                while (row.next()) {
                    rows.add(reader.read(row));
                }
                return rows;
            }
        });
    }

    /** Empty when there is no row or the reader returns null. */
    public <T> Optional<T> first(String sql, Row<T> reader, Object... arguments) {
        List<T> rows = list(sql, reader, arguments);
        return rows.isEmpty() ? Optional.empty() : Optional.ofNullable(rows.getFirst());
    }

    /** Reads a row that must exist. The result is null if the reader returns null. */
    public <T> T one(String sql, Row<T> reader, Object... arguments) {
        List<T> rows = list(sql, reader, arguments);
        if (rows.isEmpty()) {
            throw new NoResultException("the query returned no row: " + sql);
        }
        return rows.getFirst();
    }

    public boolean exists(String sql, Object... arguments) {
        return first(sql, _ -> true, arguments).isPresent();
    }

    /** Waits for the advisory lock of this name and holds it until the transaction ends. */
    public void lock(String name) {
        execute("select pg_advisory_xact_lock(hashtextextended(?, 0))", name);
    }

    /**
     * Changes settings until the transaction ends, in one statement. Pending entity changes are written first, under
     * the settings with which they were made.
     */
    public void set(String... namesAndValues) {
        List<String> calls = Collections.nCopies(namesAndValues.length / 2, "set_config(?, ?, true)");
        execute("select " + String.join(", ", calls), (Object[]) namesAndValues);
    }

    /** Gives access to the connection, for example for a batch. */
    public <T> T work(ReturningWork<T> work) {
        session.flush();
        return session.doReturningWork(work);
    }

    /** A timestamptz column; null stays null. */
    public static Instant instant(ResultSet row, String column) throws SQLException {
        return instant(row, row.findColumn(column));
    }

    public static Instant instant(ResultSet row, int column) throws SQLException {
        OffsetDateTime time = row.getObject(column, OffsetDateTime.class);
        return time == null ? null : time.toInstant();
    }

    private <T> T run(String sql, Object[] arguments, Execution<T> execution) {
        List<Object> numbered = new ArrayList<>();
        String plain = NUMBERED.matcher(sql).replaceAll(parameter -> {
            numbered.add(arguments[Integer.parseInt(parameter.group(1)) - 1]);
            return "?";
        });
        return work(connection -> {
            try (PreparedStatement statement = connection.prepareStatement(plain)) {
                bind(statement, numbered.isEmpty() ? Arrays.asList(arguments) : numbered);
                return execution.run(statement);
            }
        });
    }

    private static void bind(PreparedStatement statement, List<Object> arguments) throws SQLException {
        for (int i = 0; i < arguments.size(); i++) {
            statement.setObject(
                    i + 1,
                    switch (arguments.get(i)) {
                        case Instant time -> time.atOffset(ZoneOffset.UTC);
                        case BigInteger number -> new BigDecimal(number);
                        case Enum<?> constant -> constant.name();
                        case Collection<?> texts -> texts.toArray(String[]::new);
                        case null, default -> arguments.get(i);
                    });
        }
    }
}
