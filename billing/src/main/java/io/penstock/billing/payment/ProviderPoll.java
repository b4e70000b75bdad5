package io.penstock.billing.payment;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.payment.provider.CardProvider;
import io.penstock.billing.store.DueRows;
import io.penstock.billing.store.Transactions;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;

/** Finds the refunds and disputes whose webhook never came, and queues them as if it had. */
@ApplicationScoped
class ProviderPoll {
    private static final Duration EVERY = Duration.ofHours(1);

    /** A refund can fail for 30 days, and a dispute takes up to about three months. */
    private static final Duration MAY_CHANGE_FOR = Duration.ofDays(180);

    /** Completed by a condition under which the books differ from the object. */
    private static final String QUEUE = """
            insert into webhook_inbox as w (event_id, subject, object_id, received_at, next_at)
            select 'poll:' || ?1, ?2, ?1, ?3, ?3 from payment where reference = ?4 and kind <> 'BANK_TRANSFER' and (%s)
            on conflict (event_id) do update set next_at = coalesce(w.next_at, excluded.next_at)
            """;

    private static final String REFUND_DIFFERS =
            "?5 = exists (select from payment_refund where reference = ?1 and failed_at is null)";
    private static final String DISPUTE_DIFFERS =
            "not exists (select from payment_dispute where id = ?1 and status = ?5)";

    private final Transactions transactions;
    private final Sql sql;
    private final DueRows due;
    private final BillingClock clock;
    private final Providers providers;

    ProviderPoll(Transactions transactions, Sql sql, DueRows due, BillingClock clock, Providers providers) {
        this.transactions = transactions;
        this.sql = sql;
        this.due = due;
        this.clock = clock;
        this.providers = providers;
    }

    void runIfDue() {
        due.each(
                "provider_poll",
                "name",
                clock::now,
                row -> Objects.requireNonNullElse(Sql.instant(row, "listed_at"), Instant.EPOCH.plus(MAY_CHANGE_FOR)),
                listedAt -> list(listedAt.minus(MAY_CHANGE_FOR)));
    }

    private void list(Instant since) {
        for (CardProvider.Refunded refund : providers.cards().refundsSince(since)) {
            boolean failed = refund.failureCode() != null;
            queue(REFUND_DIFFERS, CardProvider.Subject.REFUND, refund.reference(), refund.chargeReference(), failed);
        }
        for (CardProvider.Dispute dispute : providers.cards().disputesSince(since)) {
            queue(
                    DISPUTE_DIFFERS,
                    CardProvider.Subject.DISPUTE,
                    dispute.id(),
                    dispute.chargeReference(),
                    dispute.status());
        }
        // The provider dates its objects by real time, which a test installation's clock may have left.
        transactions.worker(() -> sql.update(
                "update provider_poll set listed_at = now(), next_at = ?, tries = 0",
                clock.now().plus(EVERY)));
    }

    private void queue(String differs, CardProvider.Subject subject, String id, String charge, Object state) {
        if (charge != null) {
            transactions.worker(
                    () -> sql.update(QUEUE.replace("%s", differs), id, subject, clock.now(), charge, state));
        }
    }
}
