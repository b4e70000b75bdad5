package io.penstock.controlplane.tenants.account;

import io.penstock.controlplane.clients.accountservice.AccountService.CalloutSpec;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.penstock.support.web.Etags;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The stored auth callouts, and what they forbid in their accounts. Runs in its caller's transaction. */
@ApplicationScoped
public class CalloutRows {
    /** What is stored for a deleted callout. */
    public static final CalloutSpec OFF = new CalloutSpec(null, null, List.of());

    private final Sql sql;
    private final SyncQueue queue;
    private final Clock clock;

    CalloutRows(Sql sql, SyncQueue queue, Clock clock) {
        this.sql = sql;
        this.queue = queue;
        this.clock = clock;
    }

    /** A callout, with the account's generation in which it last changed. */
    public record Row(CalloutSpec spec, long generation, Instant createdAt, Instant updatedAt) {
        public boolean enabled() {
            return spec.serviceUserId() != null;
        }

        public String etag() {
            return Etags.ofVersion(generation);
        }
    }

    public Optional<Row> enabled(String account) {
        return stored(account).filter(Row::enabled);
    }

    /** Also finds a deleted callout. Targets that can no longer be restored are left out. */
    public Optional<Row> stored(String account) {
        return sql.first(
                """
                select service_user_id, xkey, generation, created_at, updated_at,
                  array(select a.id from account a where a.id = any(c.target_account_ids) and a.state <> 'deleting'
                        order by array_position(c.target_account_ids, a.id))
                from auth_callout c where account_id = ?
                """,
                row -> new Row(
                        new CalloutSpec(row.getString(1), row.getString(2), List.of((String[])
                                row.getArray(6).getArray())),
                        row.getLong(3),
                        Sql.instant(row, 4),
                        Sql.instant(row, 5)),
                account);
    }

    /** Stores the callout and queues the account for the reconciler. */
    public void store(Scope scope, String account, CalloutSpec spec) {
        sql.update(
                """
                insert into auth_callout as c
                  (account_id, org_id, service_user_id, xkey, target_account_ids, generation, created_at, updated_at)
                values (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?7)
                on conflict (account_id) do update set
                  service_user_id = ?3, xkey = ?4, target_account_ids = ?5, generation = ?6, updated_at = ?7,
                  created_at = case when c.service_user_id is null then excluded.created_at else c.created_at end
                """,
                account,
                scope.orgId(),
                spec.serviceUserId(),
                spec.xkey(),
                spec.targetAccountIds(),
                queue.touch(scope.orgId(), account),
                clock.instant());
    }

    /** As {@link #enabled}, and excludes other changes and the two checks below until the transaction ends. */
    public Optional<Row> forChange(String account) {
        sql.execute("select 1 from account where id = ? for update", account);
        return enabled(account);
    }

    /** Refuses a new user or connector, whose logins the callout would take over. */
    public void requireOff(String account) {
        lockShared(account);
        if (enabled(account).isPresent()) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT,
                    "This account has an auth callout, so it cannot have other users, devices, edge sites or connectors. Add them to a target account instead.");
        }
    }

    /** Refuses the deletion of the callout service's user. */
    public void requireUnused(String account, String user) {
        lockShared(account);
        if (isServiceUser(account, user)) {
            throw ProblemException.of(
                    ErrorCode.HAS_DEPENDENTS,
                    "The auth callout service logs in as this user. Delete the auth callout first.");
        }
    }

    public boolean isServiceUser(String account, String user) {
        return sql.exists("select 1 from auth_callout where account_id = ? and service_user_id = ?", account, user);
    }

    private void lockShared(String account) {
        sql.execute("select 1 from account where id = ? for key share", account);
    }
}
