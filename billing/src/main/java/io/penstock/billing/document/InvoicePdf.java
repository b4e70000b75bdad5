package io.penstock.billing.document;

import com.openhtmltopdf.outputdevice.helper.BaseRendererBuilder.FontStyle;
import com.openhtmltopdf.outputdevice.helper.ExternalResourceControlPriority;
import com.openhtmltopdf.pdfboxout.PdfRendererBuilder;
import com.openhtmltopdf.util.XRLog;
import io.penstock.billing.invoice.InvoiceView;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Renders an invoice as PDF with embedded fonts. */
final class InvoicePdf {
    static {
        XRLog.setLoggingEnabled(false);
        Fonts.ignoreSystemFonts();
    }

    private final Fonts fonts;

    InvoicePdf(Fonts fonts) {
        this.fonts = fonts;
    }

    /** {@code corrects} is the number of the invoice that this one corrects, or null. */
    byte[] render(InvoiceView invoice, String corrects) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PdfRendererBuilder builder = new PdfRendererBuilder()
                .withHtmlContent(InvoicePage.of(invoice, corrects, fonts), null)
                .useExternalResourceAccessControl(
                        (uri, type) -> false, ExternalResourceControlPriority.RUN_BEFORE_RESOLVING_URI)
                .useFont(() -> new ByteArrayInputStream(fonts.regular), "main", 400, FontStyle.NORMAL, true)
                .useFont(() -> new ByteArrayInputStream(fonts.bold), "main", 700, FontStyle.NORMAL, true)
                .useFont(() -> new ByteArrayInputStream(fonts.eastAsian), "east-asian")
                .withProducer("Penstock")
                .toStream(out);
        if (fonts.fallback != null) {
            builder.useFont(() -> new ByteArrayInputStream(fonts.fallback), "fallback");
        }
        try {
            builder.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }
}
