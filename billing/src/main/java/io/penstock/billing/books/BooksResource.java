package io.penstock.billing.books;

import io.penstock.billing.catalog.Catalog;
import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.credit.Credits;
import io.penstock.billing.invoice.AllInvoices;
import io.penstock.billing.invoice.InvoiceView;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.store.Transactions;
import io.penstock.billing.web.Page;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/** Staff routes that read across all organisations. */
@Path("/internal/v1")
@Produces("application/json")
@RunOnVirtualThread
public class BooksResource {
    private final Transactions transactions;
    private final Catalog catalog;
    private final BillingClock clock;
    private final AllInvoices invoices;
    private final Books books;
    private final Exports exports;
    private final Credits credits;

    /** The accounts come from the ledger and the taxes from the documents. {@code currencies} are the catalogue's. */
    public record Summary(
            String currency,
            List<String> currencies,
            Instant from,
            Instant to,
            List<Books.Account> accounts,
            List<Books.TaxRow> taxes) {}

    BooksResource(
            Transactions transactions,
            Catalog catalog,
            BillingClock clock,
            AllInvoices invoices,
            Books books,
            Exports exports,
            Credits credits) {
        this.transactions = transactions;
        this.catalog = catalog;
        this.clock = clock;
        this.invoices = invoices;
        this.books = books;
        this.exports = exports;
        this.credits = credits;
    }

    @GET
    @Path("/staff/invoices")
    public Page<AllInvoices.Row> invoices(
            @QueryParam("org_id") String org,
            @QueryParam("kind") String kind,
            @QueryParam("status") String status,
            @QueryParam("currency") String currency,
            @QueryParam("from") String from,
            @QueryParam("to") String to,
            @QueryParam("cursor") String cursor,
            @QueryParam("limit") Integer limit) {
        boolean overdue = "overdue".equalsIgnoreCase(status);
        AllInvoices.Filter filter = new AllInvoices.Filter(
                org,
                oneOf("kind", kind, InvoiceView.Kind.values()),
                overdue ? InvoiceView.Status.OPEN : oneOf("status", status, InvoiceView.Status.values()),
                overdue ? clock.now() : null,
                currency,
                time("from", from),
                time("to", to));
        return transactions.worker(() -> invoices.list(filter, cursor, Page.limit(limit)));
    }

    @GET
    @Path("/staff/pending-credits")
    public Page<Credits.Pending> pendingCredits(
            @QueryParam("cursor") String cursor, @QueryParam("limit") Integer limit) {
        return transactions.worker(() -> credits.pending(cursor, Page.limit(limit)));
    }

    @GET
    @Path("/staff/books")
    public Summary summary(
            @QueryParam("currency") String currency, @QueryParam("from") String from, @QueryParam("to") String to) {
        Selection in = selection(currency, from, to);
        List<String> currencies = List.copyOf(catalog.current().currencies().keySet());
        return transactions.worker(
                () -> new Summary(in.currency(), currencies, in.from(), in.to(), books.accounts(in), books.taxes(in)));
    }

    @GET
    @Path("/staff/books/export")
    public Exports.Part export(
            @QueryParam("report") String report,
            @QueryParam("currency") String currency,
            @QueryParam("from") String from,
            @QueryParam("to") String to,
            @QueryParam("after") String after) {
        Exports.Report chosen = oneOf("report", Objects.toString(report, "documents"), Exports.Report.values());
        Selection in = selection(currency, from, to);
        return transactions.worker(() -> exports.part(chosen, in, after, Exports.MAX_ROWS_PER_PART));
    }

    /** The defaults are the first currency, the start of last month, and the end of the month in which the period starts. */
    private Selection selection(String currency, String from, String to) {
        Instant start = from == null ? BillingPeriod.of(clock.now()).previous().start() : time("from", from);
        Instant end = to == null ? BillingPeriod.of(start).end() : time("to", to);
        return new Selection(catalog.current().currency(currency), start, end);
    }

    private static Instant time(String name, String text) {
        try {
            return text == null ? null : Instant.parse(text);
        } catch (DateTimeParseException malformed) {
            throw ProblemException.invalid(name, "a time such as 2026-12-01T00:00:00Z");
        }
    }

    private static <E extends Enum<E>> E oneOf(String name, String text, E[] values) {
        if (text == null) {
            return null;
        }
        return Stream.of(values)
                .filter(value -> value.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> ProblemException.invalid(
                        name, "one of " + Arrays.toString(values).toLowerCase(Locale.ROOT)));
    }
}
