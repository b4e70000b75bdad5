package io.penstock.accountservice.store;

import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;

/** Notices that the database may have lost commits: another server answers, or the accounts were loaded again. */
@ApplicationScoped
public class DatabaseLife {
    private final Sql sql;
    private final Clock clock;
    private String life = "";
    private long since;

    DatabaseLife(Sql sql, Clock clock) {
        this.sql = sql;
        this.clock = clock;
    }

    /** The second since which this process knows that the database has kept all commits. Needs a transaction. */
    public long unbrokenSince() {
        return note(sql.list(
                        "select extract(epoch from pg_postmaster_start_time()) || ' '"
                                + " || pg_relation_filenode('account_service.account')",
                        row -> row.getString(1))
                .getFirst());
    }

    private synchronized long note(String present) {
        if (!present.equals(life)) {
            life = present;
            since = clock.instant().getEpochSecond();
        }
        return since;
    }
}
