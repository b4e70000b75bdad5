package io.penstock.broker.ratelimit;

import io.penstock.claims.RateLimits;
import java.util.EnumMap;
import java.util.Map;

/** The token buckets of one account or user. Changed limits get new buckets. */
final class Buckets {
    static final Buckets NONE = new Buckets(RateLimit.Scope.ACCOUNT, RateLimits.NONE, 0);

    private final RateLimits limits;
    private final Map<Rate, TokenBucket> buckets = new EnumMap<>(Rate.class);

    Buckets(RateLimit.Scope scope, RateLimits limits, long now) {
        this.limits = limits;
        for (Rate rate : Rate.values()) {
            if (rate.in(limits) != RateLimits.UNLIMITED) {
                buckets.put(rate, new TokenBucket(new RateLimit(scope, rate, rate.in(limits)), now));
            }
        }
    }

    RateLimits limits() {
        return limits;
    }

    /** Null when the rate is not limited. */
    TokenBucket of(Rate rate) {
        return buckets.get(rate);
    }

    boolean areFull(long now) {
        return buckets.values().stream().allMatch(bucket -> bucket.isFull(now));
    }
}
