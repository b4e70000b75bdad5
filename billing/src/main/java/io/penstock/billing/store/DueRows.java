package io.penstock.billing.store;

import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/**
 * Works through the rows of a table whose {@code next_at} has come. Taking a row postpones it by a pause that doubles
 * with its {@code tries}, from one minute to an hour. That hides it from other processes and retries it after a failure
 * or a crash, unless the work sets {@code next_at} itself.
 */
@ApplicationScoped
public class DueRows {
    private static final Logger LOG = Logger.getLogger(DueRows.class);
    private static final int MAX_PER_ROUND = 2_000;

    private final Transactions transactions;
    private final Sql sql;

    DueRows(Transactions transactions, Sql sql) {
        this.transactions = transactions;
        this.sql = sql;
    }

    /** Calls {@code work} outside any transaction. {@code table} and its primary key {@code key} must be constants. */
    public <T> void each(String table, String key, Supplier<Instant> clock, Sql.Row<T> reader, Consumer<T> work) {
        String take = """
                update %1$s set tries = tries + 1,
                       next_at = ?::timestamptz + least(interval '1 minute' * (1 << least(tries, 6)), interval '1 hour')
                where %2$s = (select %2$s from %1$s where next_at <= ? order by next_at limit 1 for update skip locked)
                returning *
                """.formatted(table, key);
        for (int i = 0; i < MAX_PER_ROUND; i++) {
            Instant now = clock.get();
            Optional<T> row = transactions.worker(() -> {
                // Losing the postponement in a crash is harmless, so the commit need not wait for the disk.
                sql.update("set local synchronous_commit = off");
                return sql.first(take, reader, now, now);
            });
            if (row.isEmpty()) {
                return;
            }
            try {
                work.accept(row.get());
            } catch (RuntimeException failed) {
                LOG.warnf(failed, "work on %s %s failed and will be tried again", table, row.get());
            }
        }
    }
}
