package io.penstock.billing.invoice;

import static io.penstock.billing.catalog.PlanView.decimal;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.penstock.billing.rating.LineKind;
import java.time.Instant;
import java.util.List;

/**
 * An invoice as the API shows it. Amounts are in minor units, and {@code total = subtotal + tax - creditsApplied}.
 *
 * @param taxRate in percent
 * @param lines null in lists
 */
public record InvoiceView(
        String id,
        String number,
        Kind kind,
        Status status,
        String currency,
        Instant periodStart,
        Instant periodEnd,
        Instant issuedAt,
        Instant dueAt,
        Instant paidAt,
        long subtotal,
        long tax,
        String taxRate,
        String taxNote,
        long creditsApplied,
        long total,
        long amountPaid,
        long amountDue,
        String corrects,
        Party seller,
        Party customer,
        String poNumber,
        String paymentInstructions,
        @JsonInclude(JsonInclude.Include.NON_NULL) List<Line> lines) {

    public enum Kind {
        /** It asks for money, or would without credit. */
        INVOICE,
        /** It gives money back. Its amounts are negative and it is paid when issued. */
        CREDIT_NOTE
    }

    public enum Status {
        /** Some of it is still due. */
        OPEN,
        /** Nothing is due. */
        PAID,
        /** A credit note has cancelled it. */
        VOID
    }

    public record Line(
            String id,
            LineKind kind,
            String description,
            String meter,
            Instant periodStart,
            Instant periodEnd,
            String quantity,
            String unit,
            String included,
            String unitPrice,
            long amount,
            long tax) {}

    static InvoiceView of(Invoice invoice, List<InvoiceLine> lines) {
        return new InvoiceView(
                invoice.id,
                invoice.number,
                invoice.kind,
                invoice.status,
                invoice.currency,
                invoice.periodStart,
                invoice.periodEnd,
                invoice.issuedAt,
                invoice.dueAt,
                invoice.paidAt,
                invoice.subtotal,
                invoice.tax,
                decimal(invoice.taxRate),
                invoice.taxNote,
                invoice.creditsApplied,
                invoice.total,
                invoice.amountPaid,
                invoice.amountDue(),
                invoice.corrects,
                invoice.seller,
                invoice.customer,
                invoice.poNumber,
                invoice.paymentInstructions,
                lines == null ? null : lines.stream().map(InvoiceView::line).toList());
    }

    private static Line line(InvoiceLine line) {
        return new Line(
                line.id,
                line.kind,
                line.description,
                line.meter == null || line.quantity == null ? null : line.meter.key(),
                line.periodStart,
                line.periodEnd,
                decimal(line.quantity),
                line.unit,
                decimal(line.included),
                decimal(line.unitPrice),
                line.amount,
                line.tax);
    }
}
