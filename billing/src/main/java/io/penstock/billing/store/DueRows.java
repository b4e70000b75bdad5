package io.penstock.billing.store;

import io.penstock.support.job.Backoff;
import io.penstock.support.job.JobTable;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/** Works through the due rows of a {@link JobTable} with the columns {@code next_at} and {@code tries}. */
@ApplicationScoped
public class DueRows {
    private static final Logger LOG = Logger.getLogger(DueRows.class);
    private static final int MAX_PER_ROUND = 2_000;
    private static final Backoff RETRY = new Backoff(Duration.ofMinutes(1), Duration.ofHours(1));

    private final Transactions transactions;
    private final Sql sql;

    DueRows(Transactions transactions, Sql sql) {
        this.transactions = transactions;
        this.sql = sql;
    }

    /** Calls {@code work} outside any transaction. {@code table} and its primary key {@code key} must be constants. */
    public <T> void each(String table, String key, Supplier<Instant> clock, Sql.Row<T> reader, Consumer<T> work) {
        String take = new JobTable(table, key, "next_at", "tries", RETRY).take("?::timestamptz");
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
