package io.penstock.billing.invoice;

import io.penstock.billing.catalog.Catalog;
import io.penstock.billing.catalog.PriceBook;
import io.penstock.billing.catalog.PricedMeter;
import io.penstock.billing.credit.Credits;
import io.penstock.billing.customer.Customer;
import io.penstock.billing.invoice.InvoiceView.Kind;
import io.penstock.billing.invoice.InvoiceView.Status;
import io.penstock.billing.ledger.Ledger;
import io.penstock.billing.ledger.LedgerAccount;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.rating.Billed;
import io.penstock.billing.rating.Charge;
import io.penstock.billing.rating.Interval;
import io.penstock.billing.rating.Item;
import io.penstock.billing.store.Ids;
import io.penstock.billing.tax.TaxRates;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.persistence.EntityManager;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Issues invoices and credit notes. Every method runs in the caller's transaction, under the organisation's lock. */
@ApplicationScoped
public class Issuer {
    private final EntityManager entities;
    private final Sql sql;
    private final Catalog catalog;
    private final TaxRates taxRates;
    private final Credits credits;
    private final Ledger ledger;
    private final Event<InvoiceIssued> issued;

    /**
     * What an invoice is for.
     *
     * @param usageCutOff null without usage lines
     * @param corrects the id of the invoice that this one corrects, or null
     */
    public record Occasion(Interval period, Instant at, boolean monthly, Instant usageCutOff, String corrects) {}

    Issuer(
            EntityManager entities,
            Sql sql,
            Catalog catalog,
            TaxRates taxRates,
            Credits credits,
            Ledger ledger,
            Event<InvoiceIssued> issued) {
        this.entities = entities;
        this.sql = sql;
        this.catalog = catalog;
        this.taxRates = taxRates;
        this.credits = credits;
        this.ledger = ledger;
        this.issued = issued;
    }

    /** What the organisation's invoices hold for the months from {@code first} on. */
    public Map<Item, Billed> billed(String orgId, BillingPeriod first) {
        return sql
                .list(
                        """
                        select phase, billed_month, meter, sum(billed_seconds), sum(rated_amount), sum(amount)
                        from invoice_line where org_id = ? and billed_month >= ? group by 1, 2, 3
                        """,
                        row -> Map.entry(
                                new Item(
                                        row.getInt(1),
                                        BillingPeriod.of(Sql.instant(row, "billed_month")),
                                        row.getString(3) == null ? null : PricedMeter.valueOf(row.getString(3))),
                                new Billed(row.getLong(4), row.getLong(5), row.getLong(6))),
                        orgId,
                        first.start())
                .stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** The invoice that these charges would make at {@code at}. */
    public Draft draft(Customer customer, List<Charge> charges, Instant at) {
        return Draft.of(
                charges,
                taxRates.of(customer),
                ledger.balance(customer.orgId, LedgerAccount.CARRIED),
                credits.balance(customer.orgId, at),
                catalog.current().terms(customer.currency).minimumCharge());
    }

    /** Returns the invoice's id. A negative total makes a credit note, whose amount joins the credit balance. */
    public String issue(Customer customer, Draft draft, Occasion occasion) {
        Kind kind = draft.total() < 0 ? Kind.CREDIT_NOTE : Kind.INVOICE;
        Invoice invoice = store(customer, Party.of(customer), kind, draft, occasion);
        if (draft.creditsApplied() > 0) {
            credits.use(customer.orgId, invoice.id, draft.creditsApplied(), occasion.at());
        }
        if (draft.total() < 0) {
            credits.deposit(customer, -draft.total(), "Credit note " + invoice.number, LedgerAccount.RECEIVABLE);
        }
        announce(invoice);
        return invoice.id;
    }

    /** Stores and posts the document. For a credit note the caller settles the negative receivable. */
    Invoice store(Customer customer, Party recipient, Kind kind, Draft draft, Occasion occasion) {
        customer.currencyFixed = true;
        PriceBook book = catalog.current();
        Invoice invoice = new Invoice();
        invoice.id = Ids.next("inv");
        invoice.orgId = customer.orgId;
        invoice.number = nextNumber(kind);
        invoice.kind = kind;
        invoice.monthly = occasion.monthly();
        invoice.currency = customer.currency;
        invoice.periodStart = occasion.period().from();
        invoice.periodEnd = occasion.period().to();
        invoice.issuedAt = occasion.at();
        invoice.usageCutOff = occasion.usageCutOff();
        invoice.corrects = occasion.corrects();
        invoice.lineCount = draft.lines().size();
        invoice.subtotal = draft.subtotal();
        invoice.tax = draft.tax();
        invoice.taxRate = draft.treatment().percent();
        invoice.taxNote = draft.treatment().note();
        invoice.creditsApplied = draft.creditsApplied();
        invoice.total = draft.total();
        invoice.seller = Party.of(book.seller());
        invoice.customer = recipient;
        invoice.poNumber = customer.poNumber;
        if (invoice.total > 0) {
            invoice.status = Status.OPEN;
            invoice.dueAt = occasion.at().plus(Duration.ofDays(book.paymentTermsDays()));
            invoice.paymentInstructions = book.bankTransferInstructions();
        } else {
            invoice.status = Status.PAID;
            invoice.paidAt = occasion.at();
        }
        entities.persist(invoice);
        storeLines(invoice, draft);
        ledger.post(
                customer,
                invoice.id,
                invoice.number,
                Map.of(
                        LedgerAccount.RECEIVABLE,
                        invoice.total,
                        LedgerAccount.CUSTOMER_CREDIT,
                        invoice.creditsApplied,
                        LedgerAccount.CARRIED,
                        -draft.carriedOver(),
                        LedgerAccount.REVENUE,
                        draft.carriedOver() - invoice.subtotal,
                        LedgerAccount.TAX,
                        -invoice.tax));
        return invoice;
    }

    void announce(Invoice invoice) {
        issued.fire(new InvoiceIssued(invoice.orgId, invoice.id));
    }

    private void storeLines(Invoice invoice, Draft draft) {
        for (int i = 0; i < draft.lines().size(); i++) {
            InvoiceLine line = InvoiceLine.of(draft.lines().get(i));
            line.id = Ids.next("line");
            line.invoiceId = invoice.id;
            line.orgId = invoice.orgId;
            line.position = i + 1;
            entities.persist(line);
        }
    }

    /** Unlike a sequence, the counter's row rolls back with the invoice, so numbers have no gaps. */
    private String nextNumber(Kind kind) {
        long number = sql.first("""
                        insert into invoice_counter as c values (?, 1)
                        on conflict (kind) do update set last_number = c.last_number + 1 returning last_number
                        """, row -> row.getLong(1), kind).orElseThrow();
        return String.format(Locale.ROOT, "%s-%06d", kind == Kind.INVOICE ? "INV" : "CN", number);
    }
}
