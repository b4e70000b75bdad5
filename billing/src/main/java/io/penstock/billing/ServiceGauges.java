package io.penstock.billing;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.hold.Hold;
import io.penstock.billing.metering.IntakeProgress;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.reconciliation.Reconciliation;
import io.penstock.billing.store.Transactions;
import io.penstock.billing.subscription.MonthClose;
import io.penstock.support.observe.Audience;
import io.penstock.support.observe.GaugeSource;
import io.penstock.support.observe.Gauges;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.time.Instant;

/** Reports to the operator how far usage, invoices and the queues of background work are behind. */
@Singleton
class ServiceGauges implements GaugeSource {
    private final Transactions transactions;
    private final Sql sql;
    private final BillingClock clock;
    private final IntakeProgress intake;
    private final Reconciliation reconciliation;
    private final Hold hold;

    ServiceGauges(
            Transactions transactions,
            Sql sql,
            BillingClock clock,
            IntakeProgress intake,
            Reconciliation reconciliation,
            Hold hold) {
        this.transactions = transactions;
        this.sql = sql;
        this.clock = clock;
        this.intake = intake;
        this.reconciliation = reconciliation;
        this.hold = hold;
    }

    @Produces
    static Audience audience() {
        return Audience.INTERNAL;
    }

    @Override
    public String name() {
        return "database";
    }

    @Override
    public void read(Gauges gauges) {
        Instant now = clock.now();
        gauges.add(
                "penstock_reconciliation_failed_checks",
                "Checks that failed in this process's last reconciliation.",
                reconciliation.failedChecks());
        transactions.worker(() -> {
            // Mails are retried by the real time, not by billing's clock.
            queue(gauges, "billing_mails", "notice", "attempts", Instant.now());
            queue(gauges, "payment_webhooks", "webhook_inbox", "tries", now);
            intake.drainedAt()
                    .ifPresent(drained -> gauges.add(
                            "penstock_usage_lag_seconds",
                            "Time since all regions' usage reports were last read to their end.",
                            Math.max(0, Duration.between(drained, now).toSeconds())));
            gauges.add(
                    "penstock_billing_held", "1 while billing waits for staff after a restore.", hold.isHeld() ? 1 : 0);
            invoices(gauges, now);
            return null;
        });
    }

    /** {@code tries} counts the attempt that is under way too. */
    private void queue(Gauges gauges, String name, String table, String tries, Instant now) {
        long[] figures = sql.first(
                        """
                        select count(*), count(*) filter (where %s > 1),
                               greatest(0, extract(epoch from ?::timestamptz - min(next_at)))::bigint
                        from %s where next_at is not null
                        """.formatted(tries, table),
                        row -> new long[] {row.getLong(1), row.getLong(2), row.getLong(3)},
                        now)
                .orElseThrow();
        gauges.queue(name, figures[0], figures[1], figures[2]);
    }

    private void invoices(Gauges gauges, Instant now) {
        BillingPeriod lastDue =
                BillingPeriod.of(now.minus(MonthClose.COLLECTION_WINDOW)).previous();
        gauges.add(
                "penstock_invoice_run_waiting_organizations",
                "Organisations with a month that is due and not closed.",
                count("subscription where open_month <= ?", lastDue.start()));
        gauges.add(
                "penstock_invoices_overdue",
                "Open invoices past their due date.",
                count("invoice where status = 'OPEN' and due_at < ?", now));
        gauges.add(
                "penstock_card_charges_stalled",
                "Open invoices whose last automatic charge got no outcome from the card provider.",
                sql.one("select count(*) from card_collection where stalled", Sql.LONG));
    }

    private long count(String rows, Instant time) {
        return sql.first("select count(*) from " + rows, row -> row.getLong(1), time)
                .orElseThrow();
    }
}
