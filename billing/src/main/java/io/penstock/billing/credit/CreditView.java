package io.penstock.billing.credit;

import java.time.Instant;

/** A credit as the API shows it. */
public record CreditView(
        String id,
        State state,
        String currency,
        long amount,
        long remaining,
        String reason,
        Instant expiresAt,
        Instant createdAt) {

    public enum State {
        /** Invoices use it. */
        GRANTED,
        /** It is above the catalogue's threshold and waits for a second staff member. */
        PENDING_APPROVAL
    }
}
