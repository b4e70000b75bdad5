package io.penstock.accountservice.issue;

import io.penstock.accountservice.config.ServiceConfig;
import io.penstock.accountservice.custody.KeyRef;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;

/**
 * How fast all replicas together issue tokens, over all and for one account, and the switch that stops everything. Each
 * limit is a token bucket in the database that fills evenly and holds a minute's worth.
 */
@ApplicationScoped
public class IssueLimits {
    private static final long SECOND_MICROS = 1_000_000;
    private static final long MINUTE_MICROS = 60 * SECOND_MICROS;
    private static final String NOW = "cast(extract(epoch from statement_timestamp()) * 1000000 as bigint)";

    /** No account has this id. */
    private static final String ALL = "*";
    /** Prefix of the buckets of the service's own credentials. */
    private static final String OWN = "*own:";

    private final ServiceConfig.Issue config;
    private final Sql sql;

    IssueLimits(ServiceConfig config, Sql sql) {
        this.config = config.issue();
        this.sql = sql;
    }

    /** A problem when issuing is off or too fast. Call it outside any transaction. */
    void check(String accountId) {
        check(accountId, () -> {
            take(accountId, config.perAccountPerMinute());
            take(ALL, config.perMinute());
        });
    }

    /** As {@link #check}, for a credential of the service itself. It takes nothing from the tenants' buckets, nor they from its. */
    void checkOwn(String accountId) {
        check(accountId, () -> take(OWN + accountId, config.perAccountPerMinute()));
    }

    private void check(String accountId, Runnable takeTokens) {
        requireEnabled();
        if (!KeyRef.isId(accountId)) {
            throw ProblemException.of(ErrorCode.NOT_FOUND, "there is no account " + accountId);
        }
        Transaction.run(() -> {
            // All issuing queues on one row, so the commit must not wait for the disk.
            sql.update("set local synchronous_commit = off");
            takeTokens.run();
        });
    }

    /** A problem when issuing is off. */
    public void requireEnabled() {
        if (!config.enabled()) {
            throw ProblemException.of(503, "issuing_disabled", "issuing is switched off (penstock.issue.enabled)");
        }
    }

    /** A refusal rolls the transaction back, so it costs no token. */
    private void take(String bucket, int perMinute) {
        long fullIn = perMinute < 1
                ? 2 * MINUTE_MICROS
                : sql.one("""
                        insert into account_service.issue_bucket as b values (?1, %1$s + ?2)
                        on conflict (name) do update set full_at = greatest(b.full_at, %1$s) + ?2
                        returning full_at - %1$s
                        """.formatted(NOW), Sql.LONG, bucket, MINUTE_MICROS / perMinute);
        if (fullIn > MINUTE_MICROS) {
            throw ProblemException.of(ErrorCode.RATE_LIMITED, "too many tokens are being issued")
                    .param("retry_after", Math.ceilDiv(fullIn - MINUTE_MICROS, SECOND_MICROS));
        }
    }

    /** Removes the buckets that are full, since a new one would be the same. */
    public void removeFull() {
        Transaction.run(() -> sql.update("""
                delete from account_service.issue_bucket where name in
                  (select name from account_service.issue_bucket where full_at < %s for update skip locked)
                """.formatted(NOW)));
    }
}
