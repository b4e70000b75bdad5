package io.penstock.billing.payment;

/** A row that background work found, and the organisation that it belongs to. */
record OwnedRow(String orgId, String id) {}
