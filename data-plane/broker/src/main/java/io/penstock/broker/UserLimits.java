package io.penstock.broker;

import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.userbound.ConnectionBound;
import io.penstock.claims.RateLimits;

/**
 * Limits of one user; -1 is unlimited.
 *
 * @param maxSubscriptions subscriptions of one connection
 * @param maxPayload bytes of a message, headers included
 * @param rates shared by its connections to this node
 */
public record UserLimits(long maxSubscriptions, long maxPayload, RateLimits rates, ConnectionBound connections) {
    public static final UserLimits UNLIMITED = new UserLimits(-1, -1);

    /** Limits without a bound on connections. */
    public UserLimits(long maxSubscriptions, long maxPayload, RateLimits rates) {
        this(maxSubscriptions, maxPayload, rates, ConnectionBound.NONE);
    }

    /** Limits without rates. */
    public UserLimits(long maxSubscriptions, long maxPayload) {
        this(maxSubscriptions, maxPayload, RateLimits.NONE);
    }

    /** These limits, lowered to those of the account and the server. */
    public UserLimits within(AccountLimits account, BrokerOptions server) {
        long subscriptions = server.maxSubscriptions() == 0 ? -1 : server.maxSubscriptions();
        return new UserLimits(
                lowest(lowest(maxSubscriptions, account.maxSubscriptions()), subscriptions),
                lowest(lowest(maxPayload, account.maxPayload()), server.maxPayload()),
                rates,
                connections);
    }

    /** The lower of two limits of which -1 means none. */
    public static long lowest(long a, long b) {
        return a < 0 || b < 0 ? Math.max(a, b) : Math.min(a, b);
    }
}
