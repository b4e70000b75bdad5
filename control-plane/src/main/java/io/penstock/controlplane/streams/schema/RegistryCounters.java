package io.penstock.controlplane.streams.schema;

import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;

/** An account's next schema id and the revision of its registry, in the caller's transaction. */
@ApplicationScoped
class RegistryCounters {
    /** The same number as in the database function {@code skip_schema_ids}. */
    private static final int IDS_SKIPPED = 100_000;

    /** The seconds since then fit an id until 2094. */
    private static final Instant ID_EPOCH = Instant.parse("2026-01-01T00:00:00Z");

    private final Sql sql;
    private final Clock clock;

    RegistryCounters(Sql sql, Clock clock) {
        this.sql = sql;
        this.clock = clock;
    }

    /** Returns the revision, and keeps others from changing the registry or its bindings until the transaction ends. */
    long lock(String account) {
        sql.lock("schemas:" + account);
        return sql.first("select revision from schema_registry where account_id = ?1", Sql.LONG, account)
                .orElse(0L);
    }

    /** Starts a change and returns its revision. */
    long advance(Scope scope, String account) {
        long next = lock(account) + 1;
        sql.update(
                "insert into schema_registry (account_id, org_id, revision) values (?1, ?2, ?3)"
                        + " on conflict (account_id) do update set revision = ?3",
                account,
                scope.orgId(),
                next);
        return next;
    }

    int takeId(String account) {
        passLostIds(account);
        long id = sql.one(
                "update schema_registry set next_id = next_id + 1 where account_id = ?1 returning next_id - 1",
                Sql.LONG,
                account);
        if (id > Integer.MAX_VALUE) {
            throw RegistryError.NOT_PERMITTED.because(
                    "The highest schema id is taken. Give a free id in the mode IMPORT.");
        }
        return (int) id;
    }

    /**
     * A database that went back in time has forgotten ids that stored messages carry. The counter jumps to the clock's seconds,
     * because a fixed step would give out the same ids after each restore of one backup. Only a counter beyond them steps.
     */
    private void passLostIds(String account) {
        sql.update("""
                update schema_registry r set counted_in_life = database_life(),
                  next_id = case when next_id < ?2 then ?2 else next_id + ?3 end
                from account a where r.account_id = ?1 and a.id = ?1
                  and coalesce(counted_in_life, created_in_life, '') <> database_life()
                """, account, Duration.between(ID_EPOCH, clock.instant()).toSeconds(), IDS_SKIPPED);
    }

    void markTaken(String account, int id) {
        raise(account, id, 0);
    }

    /** Skips the ids that may have been given out after the backup of this database. */
    void skipIds(String account, int highestSeen) {
        raise(account, highestSeen, IDS_SKIPPED);
    }

    private void raise(String account, int taken, int gap) {
        sql.update(
                "update schema_registry set next_id = greatest(next_id, ?2) + ?3 where account_id = ?1",
                account,
                taken + 1L,
                gap);
    }
}
