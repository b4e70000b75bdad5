package io.penstock.billing.payment;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.hold.Hold;
import io.penstock.billing.payment.provider.CardProvider;
import io.penstock.billing.store.DueRows;
import io.penstock.billing.store.Transactions;
import io.penstock.support.sql.Sql;
import io.penstock.support.web.IdempotencyKey;
import io.quarkus.scheduler.Scheduled;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BiConsumer;

/** Background work on payments. Any number of processes may run it, and any may die at any point. */
@ApplicationScoped
public class PaymentWorker {
    /** Longer than the provider repeats a webhook or keeps a card entry open. */
    private static final Duration RETENTION = Duration.ofDays(45);

    private static final int MAX_EXPIRY_NOTICES_PER_ROUND = 500;

    private final Transactions transactions;
    private final Sql sql;
    private final DueRows due;
    private final BillingClock clock;
    private final Providers providers;
    private final Payments payments;
    private final Attempts attempts;
    private final Refunds refunds;
    private final Cards cards;
    private final Webhooks webhooks;
    private final ProviderPoll poll;
    private final Hold hold;

    PaymentWorker(
            Transactions transactions,
            Sql sql,
            DueRows due,
            BillingClock clock,
            Providers providers,
            Payments payments,
            Attempts attempts,
            Refunds refunds,
            Cards cards,
            Webhooks webhooks,
            ProviderPoll poll,
            Hold hold) {
        this.transactions = transactions;
        this.sql = sql;
        this.due = due;
        this.clock = clock;
        this.providers = providers;
        this.payments = payments;
        this.attempts = attempts;
        this.refunds = refunds;
        this.cards = cards;
        this.webhooks = webhooks;
        this.poll = poll;
        this.hold = hold;
    }

    /** Runs each job once. */
    public void round() {
        poll();
        follow();
        collect();
    }

    @Scheduled(
            every = "10s",
            concurrentExecution = Scheduled.ConcurrentExecution.SKIP,
            skipExecutionIf = Scheduled.ApplicationNotRunning.class)
    void poll() {
        if (providers.hasCards() && !isHeld()) {
            poll.runIfDue();
        }
    }

    /** Learns the outcome of what has been started. It has its own schedule, so a month's charges do not delay it. */
    @Scheduled(
            every = "2s",
            concurrentExecution = Scheduled.ConcurrentExecution.SKIP,
            skipExecutionIf = Scheduled.ApplicationNotRunning.class)
    void follow() {
        if (isHeld()) {
            return;
        }
        if (providers.hasCards()) {
            due.each(
                    "webhook_inbox",
                    "event_id",
                    clock::now,
                    row -> new CardProvider.Event(
                            row.getString("event_id"),
                            CardProvider.Subject.valueOf(row.getString("subject")),
                            row.getString("object_id")),
                    webhooks::process);
            each("card_entry", "entry_id", cards::readEntry);
            each("card_removal", "card_id", cards::removeAtProvider);
            due.each(
                    "payment",
                    "id",
                    clock::now,
                    row -> new DuePayment(
                            row.getString("org_id"),
                            row.getString("id"),
                            Payment.State.valueOf(row.getString("state"))),
                    this::resolve);
        }
        each("payment_refund", "id", refunds::advance);
    }

    private boolean isHeld() {
        return transactions.worker(() -> providers.hasCards() ? hold.holdsCards() : hold.isHeld());
    }

    private record DuePayment(String orgId, String id, Payment.State state) {}

    /** A successful payment is due only if it has waited in vain for its invoice. */
    private void resolve(DuePayment payment) {
        if (payment.state() == Payment.State.SUCCEEDED) {
            refunds.giveBackIfUnclaimed(payment.orgId(), payment.id());
        } else {
            attempts.advance(payment.orgId(), payment.id());
        }
    }

    @Scheduled(
            every = "2s",
            concurrentExecution = Scheduled.ConcurrentExecution.SKIP,
            skipExecutionIf = Scheduled.ApplicationNotRunning.class)
    void collect() {
        if (providers.hasCards() && !isHeld()) {
            each("card_collection", "invoice_id", payments::collect);
            transactions
                    .worker(() -> sql.list(
                            "select org_id from card_holder where expiry_notice_at <= ? limit ?",
                            row -> row.getString(1),
                            clock.now(),
                            MAX_EXPIRY_NOTICES_PER_ROUND))
                    .forEach(cards::noticeExpiry);
        }
    }

    @Scheduled(every = "1h", delayed = "5m")
    void removeOld() {
        Instant now = clock.now();
        transactions.worker(() -> sql.update("delete from webhook_inbox where received_at < ?", now.minus(RETENTION))
                + sql.update("delete from card_entry where created_at < ?", now.minus(RETENTION))
                + sql.update(
                        "delete from request_key where created_at < ?", now.minus(IdempotencyKey.INTERNAL_RETENTION)));
    }

    private void each(String table, String key, BiConsumer<String, String> work) {
        due.each(
                table,
                key,
                clock::now,
                row -> new OwnedRow(row.getString("org_id"), row.getString(key)),
                row -> work.accept(row.orgId(), row.id()));
    }
}
