package io.penstock.controlplane.streams.schema;

import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;

/** An account's next schema id and the revision of its registry, in the caller's transaction. */
@ApplicationScoped
class RegistryCounters {
    /** The same number as in the database function {@code skip_schema_ids}. */
    private static final int IDS_SKIPPED = 100_000;

    private final Sql sql;

    RegistryCounters(Sql sql) {
        this.sql = sql;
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
