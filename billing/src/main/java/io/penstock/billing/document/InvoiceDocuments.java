package io.penstock.billing.document;

import io.penstock.billing.customer.Printable;
import io.penstock.billing.invoice.InvoiceView;
import io.penstock.billing.invoice.Invoices;
import io.penstock.billing.store.Transactions;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.quarkus.runtime.Startup;
import jakarta.enterprise.context.ApplicationScoped;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Renders an invoice's PDF or CSV on the first request and serves the stored bytes ever after. */
@Startup
@ApplicationScoped
public class InvoiceDocuments implements Printable {
    private static final long MAX_WAIT_SECONDS = 20;

    private final Transactions transactions;
    private final Sql sql;
    private final Invoices invoices;
    private final Fonts fonts;
    private final InvoicePdf pdf;

    /** One rendering at a time bounds the processor time and memory that downloads take. */
    private final Semaphore rendering = new Semaphore(1, true);

    public enum Format {
        /** For reading and filing. */
        PDF,
        /** For spreadsheets. */
        CSV
    }

    public record Document(String fileName, byte[] content) {}

    InvoiceDocuments(
            Transactions transactions,
            Sql sql,
            Invoices invoices,
            @ConfigProperty(name = "penstock.documents.fallback-font") Optional<Path> fallbackFont) {
        this.transactions = transactions;
        this.sql = sql;
        this.invoices = invoices;
        this.fonts = new Fonts(fallbackFont);
        this.pdf = new InvoicePdf(fonts);
    }

    @Override
    public boolean prints(int codePoint) {
        return fonts.prints(codePoint);
    }

    /** Call this outside any transaction. Fails with 404 unless the invoice is the organisation's. */
    public Document get(String orgId, String invoiceId, Format format) {
        InvoiceView invoice = transactions.tenant(orgId, () -> invoices.view(orgId, invoiceId));
        byte[] content = stored(orgId, invoiceId, format).orElseGet(() -> renderOnce(orgId, invoice, format));
        return new Document(invoice.number() + "." + format.name().toLowerCase(Locale.ROOT), content);
    }

    private byte[] renderOnce(String orgId, InvoiceView invoice, Format format) {
        awaitTurn();
        try {
            if (stored(orgId, invoice.id(), format).isEmpty()) {
                byte[] content = format == Format.CSV
                        ? InvoiceCsv.render(invoice)
                        : pdf.render(invoice, corrected(orgId, invoice));
                // If another process was faster, its bytes stay.
                transactions.tenant(
                        orgId,
                        () -> sql.update(
                                "insert into invoice_document values (?, ?, ?, ?) on conflict do nothing",
                                invoice.id(),
                                format,
                                orgId,
                                content));
            }
        } finally {
            rendering.release();
        }
        return stored(orgId, invoice.id(), format).orElseThrow();
    }

    private String corrected(String orgId, InvoiceView invoice) {
        return invoice.corrects() == null
                ? null
                : transactions.tenant(
                        orgId, () -> invoices.view(orgId, invoice.corrects()).number());
    }

    private void awaitTurn() {
        try {
            if (rendering.tryAcquire(MAX_WAIT_SECONDS, TimeUnit.SECONDS)) {
                return;
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        throw ProblemException.of(ErrorCode.UNAVAILABLE, "Many documents are being prepared at the moment. Try again.");
    }

    private Optional<byte[]> stored(String orgId, String invoiceId, Format format) {
        return transactions.tenant(
                orgId,
                () -> sql.first(
                        "select content from invoice_document where invoice_id = ? and format = ?",
                        row -> row.getBytes(1),
                        invoiceId,
                        format));
    }
}
