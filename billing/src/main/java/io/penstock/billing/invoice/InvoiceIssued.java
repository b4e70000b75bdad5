package io.penstock.billing.invoice;

/** Fired for every new invoice and credit note, in its transaction and under the organisation's lock. */
public record InvoiceIssued(String orgId, String invoiceId) {}
