package io.penstock.billing.invoice;

/** Fired when an open invoice is paid or voided, in that transaction and under the organisation's lock. */
public record InvoiceSettled(String orgId, String invoiceId) {}
