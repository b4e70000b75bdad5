package io.penstock.billing.document;

import static io.penstock.billing.document.Csv.text;

import io.penstock.billing.invoice.InvoiceView;
import io.penstock.billing.money.Money;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** An invoice's lines as RFC 4180 CSV. The column {@code total} adds up to the invoice's total. */
final class InvoiceCsv {
    private static final String HEADER = "number,issued_at,due_at,customer,customer_tax_id,po_number,currency,"
            + "kind,description,meter,period_start,period_end,quantity,unit,included,unit_price,amount,tax,total";

    /** The columns from {@code kind} to {@code unit_price}. */
    private static final int LINE_CELLS = 9;

    private InvoiceCsv() {}

    static byte[] render(InvoiceView invoice) {
        StringBuilder out = new StringBuilder(Csv.header(HEADER));
        for (InvoiceView.Line line : invoice.lines()) {
            out.append(row(
                    invoice,
                    line.amount(),
                    line.tax(),
                    line.kind().name().toLowerCase(Locale.ROOT),
                    text(line.description()),
                    text(line.meter()),
                    line.periodStart(),
                    line.periodEnd(),
                    line.quantity(),
                    text(line.unit()),
                    line.included(),
                    line.unitPrice()));
        }
        if (invoice.creditsApplied() != 0) {
            Object[] credit = Arrays.copyOf(new Object[] {"credits_applied", text("Credit applied")}, LINE_CELLS);
            out.append(row(invoice, -invoice.creditsApplied(), 0, credit));
        }
        return out.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static String row(InvoiceView invoice, long amount, long tax, Object... line) {
        List<Object> cells = new ArrayList<>();
        Collections.addAll(
                cells,
                text(invoice.number()),
                invoice.issuedAt(),
                invoice.dueAt(),
                text(invoice.customer().name()),
                text(invoice.customer().taxId()),
                text(invoice.poNumber()),
                invoice.currency());
        Collections.addAll(cells, line);
        for (long minor : new long[] {amount, tax, amount + tax}) {
            cells.add(Money.major(minor, invoice.currency()).toPlainString());
        }
        return Csv.row(cells.toArray());
    }
}
