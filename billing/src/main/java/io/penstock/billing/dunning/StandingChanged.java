package io.penstock.billing.dunning;

/** Fired under the organisation's lock when its dunning case or its suspension by staff has changed. */
public record StandingChanged(String orgId) {}
