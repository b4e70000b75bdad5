package io.penstock.billing.subscription;

/** Fired when an organisation gets its first plan, another plan or version, or leaves its trial; under its lock. */
public record SubscriptionChanged(String orgId) {}
