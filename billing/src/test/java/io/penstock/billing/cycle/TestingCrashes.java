package io.penstock.billing.cycle;

import io.agroal.api.AgroalDataSource;
import io.penstock.billing.invoice.InvoiceIssued;
import io.penstock.billing.testing.Database;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.TransactionPhase;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;

/**
 * Ends the service's connections to the test database at random points: before or after any statement that writes,
 * during a commit, and right after a commit. A sequence counts the points, because it does not roll back.
 */
@Singleton
class TestingCrashes {
    private static final int MAX_POINTS_BETWEEN_CRASHES = 50;

    private static final String INSTALL = """
            create schema crash;
            create sequence crash.point;
            create sequence crash.count;
            create function crash.maybe() returns trigger language plpgsql security definer as $$
            declare
              point constant bigint := nextval('crash.point');
            begin
              if point in (%s) then
                perform nextval('crash.count'), pg_terminate_backend(pg_backend_pid()), pg_sleep(10);
              end if;
              return null;
            end $$;
            create constraint trigger crash_in_commit after update on subscription deferrable initially deferred
              for each row execute function crash.maybe();
            do $$
            declare
              name text;
            begin
              for name in select tablename from pg_tables where schemaname = 'billing' loop
                execute 'create trigger crash_before before insert or update on ' || name || ' execute function crash.maybe()';
                execute 'create trigger crash_after after insert or update on ' || name || ' execute function crash.maybe()';
              end loop;
            end $$;
            """;

    private final Sql sql;
    private final AgroalDataSource pool;
    private Random random;
    private int leftAfterCommit;
    private int backend;

    TestingCrashes(Sql sql, AgroalDataSource pool) {
        this.sql = sql;
        this.pool = pool;
    }

    void arm(Random source, int beforeCommit, int afterCommit) throws SQLException {
        random = source;
        leftAfterCommit = afterCommit;
        StringJoiner points = new StringJoiner(",");
        for (int i = 0, point = 0; i < beforeCommit; i++) {
            point += 1 + random.nextInt(MAX_POINTS_BETWEEN_CRASHES);
            points.add(Integer.toString(point));
        }
        execute(INSTALL.formatted(points));
    }

    /** Returns how many connections were ended before their commit. */
    long disarm() throws SQLException {
        leftAfterCommit = 0;
        try (Connection connection = Database.connect("postgres");
                Statement statement = connection.createStatement();
                ResultSet count = statement.executeQuery("select nextval('crash.count') - 1")) {
            count.next();
            return count.getLong(1);
        } finally {
            execute("drop schema crash cascade");
            dropDeadConnections();
        }
    }

    /** The pool drops a dead connection only when using it fails, which must not happen in a later test. */
    private void dropDeadConnections() throws SQLException {
        int size = pool.getConfiguration().connectionPoolConfiguration().maxSize();
        List<Connection> held = new ArrayList<>();
        try {
            for (int tries = 0; held.size() < size && tries < 4 * size; tries++) {
                Connection connection = pool.getConnection();
                try (Statement statement = connection.createStatement()) {
                    statement.execute("select 1");
                    held.add(connection);
                } catch (SQLException dead) {
                    connection.close();
                }
            }
        } finally {
            for (Connection connection : held) {
                connection.close();
            }
        }
        if (held.size() < size) {
            throw new IllegalStateException("The pool keeps handing out dead connections");
        }
    }

    int leftAfterCommit() {
        return leftAfterCommit;
    }

    void issuing(@Observes InvoiceIssued event) {
        if (leftAfterCommit > 0) {
            backend = sql.first("select pg_backend_pid()", row -> row.getInt(1)).orElseThrow();
        }
    }

    void committed(@Observes(during = TransactionPhase.AFTER_SUCCESS) InvoiceIssued event) throws SQLException {
        if (leftAfterCommit > 0 && random.nextBoolean()) {
            leftAfterCommit--;
            execute("select pg_terminate_backend(" + backend + ", 10000)");
        }
    }

    private static void execute(String commands) throws SQLException {
        try (Connection connection = Database.connect("postgres");
                Statement statement = connection.createStatement()) {
            statement.execute(commands);
        }
    }
}
