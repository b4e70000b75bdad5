package io.penstock.controlplane.tenants.plan;

import io.penstock.claims.RateLimits;
import java.util.Locale;
import java.util.function.ToLongFunction;

/** The rates that a plan can limit. Each is a number a second, for one account on one node. */
public enum Rate {
    MESSAGES("messages"),
    BYTES("bytes"),
    API_CALLS("API calls"),
    CONNECTS("connects");

    private final String noun;

    Rate(String noun) {
        this.noun = noun;
    }

    public static RateLimits limits(ToLongFunction<Rate> value) {
        return new RateLimits(
                value.applyAsLong(MESSAGES),
                value.applyAsLong(BYTES),
                value.applyAsLong(API_CALLS),
                value.applyAsLong(CONNECTS));
    }

    /** The name in the {@code rate_limits} of an account or a user. */
    public String field() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The name among a plan's limits. */
    public String code() {
        return field() + "_per_second";
    }

    /** -1 is unlimited. */
    public long of(RateLimits limits) {
        return switch (this) {
            case MESSAGES -> limits.messages();
            case BYTES -> limits.bytes();
            case API_CALLS -> limits.apiCalls();
            case CONNECTS -> limits.connects();
        };
    }

    /** Such as "1,000 API calls a second" or "50 MiB a second". */
    String describe(long amount) {
        String text = this == BYTES
                ? Limit.PAYLOAD_BYTES.quantity(amount)
                : String.format(Locale.ROOT, "%,d %s", amount, noun);
        return text + " a second";
    }
}
