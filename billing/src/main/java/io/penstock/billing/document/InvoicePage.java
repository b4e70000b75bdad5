package io.penstock.billing.document;

import io.penstock.billing.invoice.InvoiceView;
import io.penstock.billing.invoice.Party;
import io.penstock.billing.money.Money;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;

/** Lays an invoice out as XHTML. It shows only what never changes after issue, so no payments and no status. */
final class InvoicePage {
    private static final String STYLE = """
            @page { size: A4; margin: 18mm 18mm 22mm;
              @bottom-left { content: element(number); }
              @bottom-right { content: 'Page ' counter(page) ' of ' counter(pages); font: 8pt main; color: #555; } }
            body { font-family: main, fallback, east-asian; font-size: 9pt; line-height: 1.4; margin: 0;
              word-wrap: break-word; }
            h1 { font-size: 17pt; margin: 0 0 7mm; }
            table { width: 100%; border-spacing: 0; table-layout: fixed; margin-bottom: 6mm; }
            td, th { vertical-align: top; text-align: left; padding: 0 3mm 0 0; }
            tr { page-break-inside: avoid; }
            .running { position: running(number); font-size: 8pt; color: #555; }
            .small { font-size: 8pt; color: #555; }
            .strong, .total td { font-weight: bold; }
            .lines { -fs-table-paginate: paginate; }
            .lines td, .lines th { padding: 1.5mm 0; border-bottom: 0.4pt solid #bbb; }
            .lines .number, .sums .number { text-align: right; padding-right: 0; }
            .sums { page-break-inside: avoid; }
            .total td { font-size: 11pt; padding-top: 1.5mm; }
            .note { margin-bottom: 4mm; page-break-inside: avoid; }
            """;

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm").withZone(ZoneOffset.UTC);

    private final InvoiceView invoice;
    private final Markup out;

    private InvoicePage(InvoiceView invoice, Fonts fonts) {
        this.invoice = invoice;
        this.out = new Markup(fonts);
    }

    /** {@code corrects} is the number of the invoice that this one corrects, or null. */
    static String of(InvoiceView invoice, String corrects, Fonts fonts) {
        return new InvoicePage(invoice, fonts).write(corrects);
    }

    private String write(String corrects) {
        String title = (invoice.kind() == InvoiceView.Kind.INVOICE ? "Invoice " : "Credit note ") + invoice.number();
        out.tags("<html lang='en'><head><title>").text(title).tags("</title><style>" + STYLE + "</style></head><body>");
        out.element("div", "running", title).element("h1", "", title).tags("<table><tr>");
        party("From", invoice.seller());
        party("To", invoice.customer());
        out.tags("</tr></table><table><colgroup><col style='width: 20%'/><col/></colgroup>");
        fact("Date", date(invoice.issuedAt()));
        fact("Due", date(invoice.dueAt()));
        fact("Period (UTC)", period(invoice.periodStart(), invoice.periodEnd()));
        fact("Purchase order", invoice.poNumber());
        fact("Corrects", corrects);
        out.tags("</table>");
        lines();
        sums();
        out.element("div", "note", invoice.taxNote()).element("div", "note", invoice.paymentInstructions());
        if (out.substituted()) {
            out.element(
                    "div",
                    "note small",
                    "A code in square brackets is the Unicode number of a character that this document cannot print."
                            + " The invoice in the console has the exact text.");
        }
        return out.tags("</body></html>").toString();
    }

    private void party(String role, Party party) {
        out.tags("<td>").element("div", "small", role).element("div", "strong", party.name());
        party.address().forEach(line -> out.element("div", "", line));
        if (party.country() != null) {
            out.element("div", "", Locale.of("", party.country()).getDisplayCountry(Locale.ENGLISH));
        }
        out.element("div", "", party.taxId() == null ? null : "Tax ID: " + party.taxId());
        out.tags("</td>");
    }

    private void fact(String name, String value) {
        if (value != null) {
            out.tags("<tr>").element("td", "", name).element("td", "", value).tags("</tr>");
        }
    }

    private void lines() {
        out.tags("<table class='lines'><thead><tr><th style='width: 44%'>Description</th>")
                .tags("<th class='number' style='width: 23%'>Quantity</th><th class='number'>Unit price</th>")
                .element("th", "number", "Amount (" + invoice.currency() + ")")
                .tags("</tr></thead><tbody>");
        for (InvoiceView.Line line : invoice.lines()) {
            out.tags("<tr><td>")
                    .element("div", "", line.description())
                    .element("div", "small", period(line.periodStart(), line.periodEnd()))
                    .tags("</td><td class='number'>")
                    .element("div", "", LineFigures.quantity(line))
                    .element("div", "small", LineFigures.included(line))
                    .tags("</td>")
                    .element("td", "number", LineFigures.unitPrice(line, invoice.currency()))
                    .element(
                            "td",
                            "number",
                            Money.major(line.amount(), invoice.currency()).toPlainString())
                    .tags("</tr>");
        }
        out.tags("</tbody></table>");
    }

    private void sums() {
        out.tags("<table class='sums'><colgroup><col style='width: 50%'/><col/><col/></colgroup>");
        sum("", "Subtotal", invoice.subtotal());
        sum("", invoice.taxRate() == null ? "Tax" : "Tax (" + invoice.taxRate() + "%)", invoice.tax());
        if (invoice.creditsApplied() != 0) {
            sum("", "Credit applied", -invoice.creditsApplied());
        }
        sum("total", "Total", invoice.total());
        out.tags("</table>");
    }

    private void sum(String cssClass, String name, long amount) {
        out.tags("<tr class='" + cssClass + "'><td></td>")
                .element("td", "", name)
                .element("td", "number", Money.format(amount, invoice.currency()))
                .tags("</tr>");
    }

    private static String date(Instant time) {
        return time == null ? null : LocalDate.ofInstant(time, ZoneOffset.UTC).toString();
    }

    /** The end is exclusive, so a period that ends at midnight is shown as ending on the day before. */
    private static String period(Instant start, Instant end) {
        if (start == null) {
            return null;
        }
        return (isMidnight(start) ? date(start) : TIME.format(start)) + " to "
                + (isMidnight(end) ? date(end.minusSeconds(1)) : TIME.format(end));
    }

    private static boolean isMidnight(Instant time) {
        return time.equals(time.truncatedTo(ChronoUnit.DAYS));
    }
}
