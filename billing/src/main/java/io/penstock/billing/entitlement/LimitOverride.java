package io.penstock.billing.entitlement;

import java.time.Instant;

/** A limit that staff set in place of the plan's. {@code expiresAt} is null if it does not expire. */
public record LimitOverride(String limit, long value, Instant expiresAt, String note) {}
