package io.penstock.billing.payment;

import java.time.Instant;

/**
 * The card provider kept an organisation from paying. Fired under the organisation's lock.
 *
 * @param graceUntil dunning must not become stricter before this time
 */
public record ProviderFailed(String orgId, Instant graceUntil) {}
