package io.penstock.broker;

import io.penstock.claims.RateLimits;

/**
 * Limits of an account; -1 is unlimited, 0 is none.
 *
 * @param maxConnections client connections in the cluster
 * @param maxLeafNodes leaf node connections
 * @param maxSubscriptions subscriptions of one connection
 * @param maxPayload bytes of a message, headers included
 * @param rates shared by its connections to this node
 */
public record AccountLimits(
        long maxConnections, long maxLeafNodes, long maxSubscriptions, long maxPayload, RateLimits rates) {
    public static final AccountLimits UNLIMITED = new AccountLimits(-1, -1, -1, -1);

    /** Limits without rates. */
    public AccountLimits(long maxConnections, long maxLeafNodes, long maxSubscriptions, long maxPayload) {
        this(maxConnections, maxLeafNodes, maxSubscriptions, maxPayload, RateLimits.NONE);
    }
}
