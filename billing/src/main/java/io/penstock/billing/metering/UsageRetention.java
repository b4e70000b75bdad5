package io.penstock.billing.metering;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.store.Transactions;
import io.penstock.billing.usage.Meter;
import io.penstock.billing.usage.UsageColumns;
import io.penstock.support.sql.Sql;
import io.quarkus.scheduler.Scheduled;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.time.Instant;

/** Deletes old usage and metering rows. What leaves the hours or the counters is carried, so they still reconcile. */
@ApplicationScoped
public class UsageRetention {
    /** Hours are deleted a whole month at a time, when the month ended this long ago. */
    static final Duration HOURS = Duration.ofDays(400);

    static final Duration HELD = Duration.ofDays(90);
    static final Duration QUARANTINE = Duration.ofDays(90);

    /** Digests only detect conflicts. The counters' sequence numbers keep an older repeat from counting. */
    static final Duration DIGESTS = Duration.ofDays(7);

    private static final int BATCH_ROWS = 20_000;

    private final Transactions transactions;
    private final Sql sql;
    private final BillingClock clock;

    UsageRetention(Transactions transactions, Sql sql, BillingClock clock) {
        this.transactions = transactions;
        this.sql = sql;
        this.clock = clock;
    }

    @Scheduled(every = "1h", delayed = "10m", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    public void round() {
        removeOld(clock.now(), Instant.now());
    }

    void removeOld(Instant now, Instant realNow) {
        Instant firstKept = BillingPeriod.of(now.minus(HOURS)).start();
        deleteAll(carrying("usage_hour", """
                        select h.ctid from usage_org o,
                          lateral (select ctid from usage_hour where org_id = o.org_id and hour < ? offset 0) h
                        """, "org_id", -1), firstKept);
        deleteAll(
                carrying("usage_held", "select ctid from usage_held where received_at < ?", "public_key", -1),
                now.minus(HELD));
        // One day more than the delta rule assumes, since a node's clock may be a little ahead.
        deleteAll(
                carrying(
                        "metering_counter", "select ctid from metering_counter where received_at < ?", "public_key", 1),
                realNow.minus(DeltaRule.COUNTER_RETENTION).minus(Duration.ofDays(1)));
        deleteAll(plain("usage_part", "starts_at < ?"), firstKept);
        deleteAll(plain("usage_division", "starts_at < ?"), firstKept);
        deleteAll(plain("usage_late", "month < ?"), firstKept);
        deleteAll(plain("metering_report", "received_at < ?"), realNow.minus(DIGESTS));
        deleteAll(plain("metering_quarantine", "received_at < ?"), realNow.minus(QUARANTINE));
        deleteAll(plain("usage_owner", """
                        exists (select from usage_owner n
                                where n.public_key = t.public_key and n.valid_from > t.valid_from and n.valid_from < ?)
                        """), firstKept);
        transactions.worker(() -> sql.update(
                "delete from usage_carry where 0 = all (array[" + UsageColumns.each(Meter.CARRIED, "%s") + "])"));
    }

    /** A statement that adds the rows of {@code source}, which have an owner and the meters, times the sign to the carry. */
    static String carry(String source, int sign) {
        return """
                insert into usage_carry as c (owner, %s) select owner, %s from %s group by owner
                on conflict (owner) do update set %s
                """.formatted(
                        UsageColumns.each(Meter.CARRIED, "%s"),
                        UsageColumns.each(Meter.CARRIED, sign + " * sum(%s)"),
                        source,
                        UsageColumns.each(Meter.CARRIED, "%1$s = c.%1$s + excluded.%1$s"));
    }

    private static String carrying(String table, String oldRows, String owner, int sign) {
        return "with gone as (delete from %s where ctid = any (array(%s limit %d)) returning %s as owner, %s) "
                        .formatted(table, oldRows, BATCH_ROWS, owner, UsageColumns.NAMES)
                + carry("gone", sign);
    }

    private static String plain(String table, String condition) {
        return "delete from %1$s where ctid = any (array(select ctid from %1$s t where %2$s limit %3$d))"
                .formatted(table, condition, BATCH_ROWS);
    }

    private void deleteAll(String statement, Instant before) {
        int changed;
        do {
            changed = transactions.worker(() -> {
                transactions.lock(Intake.LOCK);
                return sql.update(statement, before);
            });
        } while (changed > 0);
    }
}
