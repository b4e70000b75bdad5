package io.penstock.billing.invoice;

import io.penstock.billing.catalog.Catalog;
import io.penstock.billing.catalog.PriceBook;
import io.penstock.billing.catalog.PricedMeter;
import io.penstock.billing.credit.CreditUses;
import io.penstock.billing.credit.Credits;
import io.penstock.billing.customer.Customer;
import io.penstock.billing.hold.Hold;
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
import io.penstock.billing.tax.Tax;
import io.penstock.billing.tax.TaxRates;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.persistence.EntityManager;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongBiFunction;
import java.util.stream.Collectors;

/** Issues invoices and credit notes. Every method runs in the caller's transaction, under the organisation's lock. */
@ApplicationScoped
public class Issuer {
    private final EntityManager entities;
    private final Sql sql;
    private final Catalog catalog;
    private final TaxRates taxRates;
    private final Credits credits;
    private final CreditUses uses;
    private final Ledger ledger;
    private final Event<InvoiceIssued> issued;
    private final Hold hold;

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
            CreditUses uses,
            Ledger ledger,
            Event<InvoiceIssued> issued,
            Hold hold) {
        this.entities = entities;
        this.sql = sql;
        this.catalog = catalog;
        this.taxRates = taxRates;
        this.credits = credits;
        this.uses = uses;
        this.ledger = ledger;
        this.issued = issued;
        this.hold = hold;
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
        return draft(customer, charges, uses.available(customer.orgId, at));
    }

    private Draft draft(Customer customer, List<Charge> charges, List<CreditUses.Share> credit) {
        return Draft.of(
                charges,
                taxRates.of(customer),
                ledger.balance(customer.orgId, LedgerAccount.CARRIED),
                sum(credit),
                minimumCharge(customer));
    }

    private static long sum(List<CreditUses.Share> credit) {
        return credit.stream().mapToLong(CreditUses.Share::amount).sum();
    }

    private long minimumCharge(Customer customer) {
        return catalog.current().terms(customer.currency).minimumCharge();
    }

    /** Returns the invoice's id. A negative total makes a credit note, whose amount joins the credit balance. */
    public String issue(Customer customer, Draft draft, Occasion occasion) {
        return issue(customer, draft, occasion, uses.available(customer.orgId, occasion.at()));
    }

    /**
     * Issues charges that lie partly in the past. An expired credit pays those from before its expiry.
     *
     * @param partBefore how much of a charge is for the time before an instant within its interval
     */
    public void issueInArrears(
            Customer customer, List<Charge> charges, Occasion occasion, ToLongBiFunction<Charge, Instant> partBefore) {
        Tax tax = taxRates.of(customer);
        List<CreditUses.Share> credit = uses.available(
                customer.orgId,
                occasion.at(),
                expiry -> charges.stream()
                        .filter(charge -> charge.interval().from().isBefore(expiry))
                        .mapToLong(charge -> charge.interval().to().isAfter(expiry)
                                ? partBefore.applyAsLong(charge, expiry)
                                : charge.amount())
                        .map(net -> net + tax.on(net))
                        .sum());
        issue(customer, draft(customer, charges, credit), occasion, credit);
    }

    /** The part of a charge before {@code time}, if it is spread evenly over its interval. */
    public static long evenPartBefore(Charge charge, Instant time) {
        return BigInteger.valueOf(charge.amount())
                .multiply(BigInteger.valueOf(
                        Duration.between(charge.interval().from(), time).toSeconds()))
                .divide(BigInteger.valueOf(Math.max(1, charge.interval().seconds())))
                .longValueExact();
    }

    /** Issues an invoice for carried amounts alone, which were taxed on earlier invoices. Returns its id. */
    String issueCarried(Customer customer, List<Draft.Line> lines, Occasion occasion) {
        List<CreditUses.Share> credit = uses.available(customer.orgId, occasion.at());
        Tax none = new Tax(BigDecimal.ZERO, "The invoices named above already show the tax on these amounts.");
        return issue(customer, Draft.ofLines(lines, none, sum(credit), minimumCharge(customer)), occasion, credit);
    }

    private String issue(Customer customer, Draft draft, Occasion occasion, List<CreditUses.Share> credit) {
        Kind kind = draft.total() < 0 ? Kind.CREDIT_NOTE : Kind.INVOICE;
        Invoice invoice = store(customer, Party.of(customer), kind, draft, occasion);
        uses.useAtIssue(customer.orgId, invoice.id, draft.creditsApplied(), credit);
        if (draft.total() < 0) {
            credits.deposit(customer, -draft.total(), "Credit note " + invoice.number, null);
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
                        -invoice.tax),
                invoice.issuedAt);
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
        String series = hold.series();
        long number = sql.first("""
                        insert into invoice_counter as c values (?, 1)
                        on conflict (kind) do update set last_number = c.last_number + 1 returning last_number
                        """, row -> row.getLong(1), kind).orElseThrow();
        return String.format(Locale.ROOT, "%s-%s%06d", kind == Kind.INVOICE ? "INV" : "CN", series, number);
    }
}
