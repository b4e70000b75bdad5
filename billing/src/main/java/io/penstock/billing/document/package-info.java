/**
 * PDF (openhtmltopdf, LGPL, with DejaVu Sans and WenQuanYi Micro Hei) and CSV are rendered on the first request, one at a
 * time, and stored in {@code invoice_document}, which the application's role cannot change. All text passes through {@code Markup}, which
 * escapes it and replaces characters that the fonts lack. The renderer may load no URL.
 */
package io.penstock.billing.document;
