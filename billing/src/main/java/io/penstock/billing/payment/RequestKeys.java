package io.penstock.billing.payment;

import io.penstock.billing.clock.BillingClock;
import io.penstock.support.sql.Sql;
import io.penstock.support.web.CurrentStatement;
import io.penstock.support.web.IdempotencyKey;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.function.Supplier;

/** Applies a request with an {@code Idempotency-Key} once. */
@ApplicationScoped
public class RequestKeys {
    private final Sql sql;
    private final BillingClock clock;
    private final CurrentStatement caller;

    RequestKeys(Sql sql, BillingClock clock, CurrentStatement caller) {
        this.sql = sql;
        this.clock = clock;
        this.caller = caller;
    }

    /**
     * Runs {@code work} and returns the id that it made, or returns the id from an earlier request of this caller with
     * the same operation and key. Without a key, the work always runs. The caller holds the organisation's lock.
     */
    public String once(String orgId, String operation, String key, Supplier<String> work) {
        if (key == null || key.isBlank()) {
            return work.get();
        }
        byte[] digest = new IdempotencyKey(caller.get().subject(), operation, key).digest();
        return sql.first(
                        "select result from request_key where org_id = ? and digest = ?",
                        row -> row.getString(1),
                        orgId,
                        digest)
                .orElseGet(() -> {
                    String result = work.get();
                    sql.update("insert into request_key values (?, ?, ?, ?)", orgId, digest, result, clock.now());
                    return result;
                });
    }
}
