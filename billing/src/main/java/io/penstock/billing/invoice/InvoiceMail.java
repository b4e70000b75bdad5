package io.penstock.billing.invoice;

import io.penstock.billing.mail.Notices;
import io.penstock.billing.money.Money;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.time.LocalDate;
import java.time.ZoneOffset;

/** Tells the owners and billing addresses about each invoice and credit note. */
@Singleton
class InvoiceMail {
    private final InvoiceStore store;
    private final Notices notices;

    InvoiceMail(InvoiceStore store, Notices notices) {
        this.store = store;
        this.notices = notices;
    }

    void issued(@Observes InvoiceIssued event) {
        Invoice invoice = store.get(event.orgId(), event.invoiceId());
        String title = (invoice.kind == InvoiceView.Kind.INVOICE ? "Invoice " : "Credit note ") + invoice.number;
        String amount = Money.format(Math.abs(invoice.total), invoice.currency);
        String due = invoice.dueAt == null
                ? "There is nothing to pay."
                : "It is due on " + LocalDate.ofInstant(invoice.dueAt, ZoneOffset.UTC) + ". If you have a card on file,"
                        + " we charge it. Otherwise:\n\n" + invoice.paymentInstructions;
        notices.send(
                invoice.orgId,
                "issued-" + invoice.id,
                title + " for " + amount,
                title + " for " + amount + " has been issued to " + invoice.customer.name() + ".\n" + due + "\n\n"
                        + notices.link("/orgs/" + invoice.orgId + "/billing/invoices/" + invoice.id) + "\n");
    }
}
