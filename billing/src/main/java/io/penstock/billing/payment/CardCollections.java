package io.penstock.billing.payment;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.invoice.InvoiceIssued;
import io.penstock.billing.invoice.InvoiceReopened;
import io.penstock.billing.invoice.InvoiceSettled;
import io.penstock.billing.invoice.InvoiceView;
import io.penstock.billing.invoice.Invoices;
import io.penstock.support.sql.Sql;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Plans when the open invoices of card holders are charged. All methods run under the organisation's lock. */
@ApplicationScoped
public class CardCollections {
    /** How long after the provider's last failure, or after a reversal, an invoice counts as due. */
    private static final Duration GRACE = Duration.ofDays(7);

    /** After a reversal, staff have this long to record the right amount before the card is charged. */
    private static final Duration CORRECT_WITHIN = Duration.ofDays(1);

    /** A row stays until its invoice is settled, so that its grace does too. */
    private static final String STOP =
            "update card_collection set first_declined_at = null, next_at = null, tries = 0, stalled = false";

    private final Sql sql;
    private final BillingClock clock;
    private final Invoices invoices;
    private final Event<CollectionChanged> changes;
    private final Event<ProviderFailed> failures;

    CardCollections(
            Sql sql,
            BillingClock clock,
            Invoices invoices,
            Event<CollectionChanged> changes,
            Event<ProviderFailed> failures) {
        this.sql = sql;
        this.clock = clock;
        this.invoices = invoices;
        this.changes = changes;
        this.failures = failures;
    }

    /** When the card was first declined for an invoice that is still unpaid. */
    public Optional<Instant> firstDecline(String orgId) {
        return sql.first(
                "select min(first_declined_at) as first from card_collection where org_id = ?",
                row -> Sql.instant(row, "first"),
                orgId);
    }

    /** The time from which dunning counts. A reversal or a failure of the card provider moves it past the due date. */
    public Instant overdueAt(InvoiceView invoice) {
        return sql.first(
                        "select grace_until from card_collection where invoice_id = ?",
                        row -> Sql.instant(row, "grace_until"),
                        invoice.id())
                .filter(invoice.dueAt()::isBefore)
                .orElse(invoice.dueAt());
    }

    /** Records that a charge got no outcome. A stall that begins after the due date only postpones the next step. */
    void stalled(String orgId, String invoiceId) {
        Instant now = clock.now();
        sql.update("""
                update card_collection c set stalled = true, grace_until = case
                    when i.due_at > ? or (c.stalled and c.grace_until > ?)
                    then ? else c.grace_until end
                from invoice i where i.id = c.invoice_id and i.id = ?
                """, now, now, now.plus(GRACE), invoiceId);
        providerFailed(orgId);
    }

    void providerFailed(String orgId) {
        failures.fire(new ProviderFailed(orgId, clock.now().plus(GRACE)));
    }

    /** Dunning counts the organisation's open invoices from this time at the earliest. */
    public void graceUntil(String orgId, Instant until) {
        sql.update("""
                insert into card_collection as c (invoice_id, org_id, grace_until)
                select id, org_id, ? from invoice where org_id = ? and status = 'OPEN'
                on conflict (invoice_id) do update set grace_until = greatest(c.grace_until, excluded.grace_until)
                """, until, orgId);
    }

    void issued(@Observes InvoiceIssued event) {
        planNow(event.orgId(), event.invoiceId());
    }

    /** An organisation without a card gets only the grace. */
    void reopened(@Observes InvoiceReopened event) {
        Instant now = clock.now();
        sql.update("""
                insert into card_collection (invoice_id, org_id, grace_until, next_at)
                values (?1, ?2, ?3, (select ?4::timestamptz from card_holder where org_id = ?2 and card_id is not null))
                on conflict (invoice_id) do update set grace_until = excluded.grace_until, next_at = excluded.next_at
                """, event.invoiceId(), event.orgId(), now.plus(GRACE), now.plus(CORRECT_WITHIN));
    }

    /** Runs before dunning, which asks for {@link #firstDecline}. */
    void settled(@Observes @Priority(1) InvoiceSettled event) {
        sql.update("delete from card_collection where invoice_id = ?", event.invoiceId());
    }

    void cardEntered(String orgId) {
        invoices.unpaid(orgId).forEach(invoice -> planNow(orgId, invoice.id()));
    }

    /** Tries the declined invoices again. One whose payment the bank took back stays uncharged. */
    void cardUpdated(String orgId) {
        sql.update(
                "update card_collection set next_at = ?, tries = 0 where org_id = ? and first_declined_at is not null",
                clock.now(),
                orgId);
    }

    void cardRemoved(String orgId) {
        sql.update(STOP + " where org_id = ?", orgId);
        changes.fire(new CollectionChanged(orgId));
    }

    void end(String invoiceId) {
        sql.update(STOP + " where invoice_id = ?", invoiceId);
    }

    /** Records a decline and returns the time of the next attempt, or null if there is none. */
    Instant declined(String orgId, String invoiceId, boolean retry) {
        Instant now = clock.now();
        Instant retryAt = sql.first("""
                        update card_collection set first_declined_at = coalesce(first_declined_at, ?)
                        where invoice_id = ? returning first_declined_at
                        """, row -> Sql.instant(row, "first_declined_at"), now, invoiceId)
                .filter(first -> retry)
                .flatMap(first -> RetrySchedule.next(first, now))
                .orElse(null);
        sql.update(
                "update card_collection set next_at = ?, tries = 0, stalled = false where invoice_id = ?",
                retryAt,
                invoiceId);
        changes.fire(new CollectionChanged(orgId));
        return retryAt;
    }

    /** Whether background work took this invoice and no decline has planned it anew since. */
    boolean isTaken(String invoiceId) {
        return sql.first("select from card_collection where invoice_id = ? and tries > 0", row -> true, invoiceId)
                .isPresent();
    }

    private void planNow(String orgId, String invoiceId) {
        sql.update("""
                insert into card_collection (invoice_id, org_id, next_at)
                select ?, org_id, ? from card_holder where org_id = ? and card_id is not null
                on conflict (invoice_id) do update set next_at = excluded.next_at, tries = 0
                """, invoiceId, clock.now(), orgId);
    }
}
