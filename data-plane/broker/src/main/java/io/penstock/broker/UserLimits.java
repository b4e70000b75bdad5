package io.penstock.broker;

import io.penstock.claims.RateLimits;

/**
 * Limits of one user; -1 is unlimited.
 *
 * @param maxSubscriptions subscriptions of one connection
 * @param maxPayload bytes of a message, headers included
 * @param rates shared by its connections to this node
 */
public record UserLimits(long maxSubscriptions, long maxPayload, RateLimits rates) {
    public static final UserLimits UNLIMITED = new UserLimits(-1, -1);

    /** Limits without rates. */
    public UserLimits(long maxSubscriptions, long maxPayload) {
        this(maxSubscriptions, maxPayload, RateLimits.NONE);
    }
}
