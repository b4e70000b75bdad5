package io.penstock.billing.payment;

/** Fired under the organisation's lock when {@link CardCollections#firstDecline} may have changed. */
public record CollectionChanged(String orgId) {}
