package io.penstock.billing.entitlement;

import io.penstock.billing.catalog.Limits;
import io.penstock.billing.clock.BillingClock;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/** Limit overrides, in the caller's transaction. Writing needs the organisation's lock. */
@ApplicationScoped
public class Overrides {
    /** The largest integer that every JSON reader keeps exact. */
    private static final long MAX_VALUE = (1L << 53) - 1;

    private static final Instant LATEST_EXPIRY = Instant.parse("9999-01-01T00:00:00Z");

    /** NATS claims read 0 as "no limit" for these. */
    private static final Set<String> NEVER_ZERO = Set.of("streams", "consumers", "max_ack_pending");

    private final Sql sql;
    private final BillingClock clock;
    private final StaleMarks marks;

    Overrides(Sql sql, BillingClock clock, StaleMarks marks) {
        this.sql = sql;
        this.clock = clock;
        this.marks = marks;
    }

    /** Those that have not expired. */
    public List<LimitOverride> list(String orgId) {
        return sql.list(
                "select * from limit_override where org_id = ? and (expires_at is null or expires_at > ?) order by name",
                row -> new LimitOverride(
                        row.getString("name"),
                        row.getLong("value"),
                        Sql.instant(row, "expires_at"),
                        row.getString("note")),
                orgId,
                clock.now());
    }

    public void put(String orgId, LimitOverride override) {
        requireKnown(override.limit());
        long least = NEVER_ZERO.contains(override.limit()) || Limits.RATES.contains(override.limit()) ? 1 : 0;
        if (override.value() != Limits.UNLIMITED && (override.value() < least || override.value() > MAX_VALUE)) {
            throw ProblemException.invalid("value", least + " to " + MAX_VALUE + ", or -1 for unlimited");
        }
        Instant expiry = override.expiresAt();
        if (expiry != null && (!expiry.isAfter(clock.now()) || expiry.isAfter(LATEST_EXPIRY))) {
            throw ProblemException.invalid(
                    "expires_at", "a time in the future, or null for an override that does not expire");
        }
        sql.update("""
                insert into limit_override values (?, ?, ?, ?, ?) on conflict (org_id, name) do update
                set value = excluded.value, expires_at = excluded.expires_at, note = excluded.note
                """, orgId, override.limit(), override.value(), expiry, override.note());
        marks.mark(orgId);
    }

    public void remove(String orgId, String limit) {
        requireKnown(limit);
        sql.update("delete from limit_override where org_id = ? and name = ?", orgId, limit);
        marks.mark(orgId);
    }

    private static void requireKnown(String limit) {
        if (!Limits.ALL.contains(limit)) {
            throw ProblemException.of(
                    ErrorCode.NOT_FOUND,
                    "There is no such limit. The limits are " + String.join(", ", Limits.ALL) + ".");
        }
    }
}
