package io.penstock.billing.payment;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.invoice.InvoiceIssued;
import io.penstock.billing.invoice.InvoiceSettled;
import io.penstock.billing.invoice.Invoices;
import io.penstock.support.sql.Sql;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import java.time.Instant;
import java.util.Optional;

/** Plans when the open invoices of card holders are charged. All methods run under the organisation's lock. */
@ApplicationScoped
public class CardCollections {
    private final Sql sql;
    private final BillingClock clock;
    private final Invoices invoices;
    private final Event<CollectionChanged> changes;

    CardCollections(Sql sql, BillingClock clock, Invoices invoices, Event<CollectionChanged> changes) {
        this.sql = sql;
        this.clock = clock;
        this.invoices = invoices;
        this.changes = changes;
    }

    /** When the card was first declined for an invoice that is still unpaid. */
    public Optional<Instant> firstDecline(String orgId) {
        return sql.first(
                "select min(first_declined_at) as first from card_collection where org_id = ?",
                row -> Sql.instant(row, "first"),
                orgId);
    }

    void issued(@Observes InvoiceIssued event) {
        planNow(event.orgId(), event.invoiceId());
    }

    /** Runs before dunning, which asks for {@link #firstDecline}. */
    void settled(@Observes @Priority(1) InvoiceSettled event) {
        end(event.invoiceId());
    }

    void cardEntered(String orgId) {
        invoices.unpaid(orgId).forEach(invoice -> planNow(orgId, invoice.id()));
    }

    void cardRemoved(String orgId) {
        sql.update("delete from card_collection where org_id = ?", orgId);
        changes.fire(new CollectionChanged(orgId));
    }

    void end(String invoiceId) {
        sql.update("delete from card_collection where invoice_id = ?", invoiceId);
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
        sql.update("update card_collection set next_at = ?, tries = 0 where invoice_id = ?", retryAt, invoiceId);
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
