package io.penstock.controlplane.tenants.account;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.claims.RateLimits;
import io.penstock.controlplane.tenants.plan.Rate;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.util.Arrays;
import java.util.Map;

/** Reads the field {@code rate_limits} of an account or a user as a merge patch: what is left out stays, and null is unlimited. */
public final class RateLimitsPatch {
    private static final String FIELD = "rate_limits";
    private static final long MAX_RATE = 1_000_000_000_000L;

    private RateLimitsPatch() {}

    /** {@code patch} is null where the body does not have the field. */
    public static RateLimits apply(JsonNode patch, RateLimits old) {
        if (patch == null) {
            return old;
        }
        if (patch.isNull()) {
            return RateLimits.NONE;
        }
        if (!patch.isObject()) {
            throw ProblemException.invalidField(
                    ErrorCode.INVALID_REQUEST, FIELD, "type", "an object such as {\"messages\": 1000}, or null");
        }
        for (Map.Entry<String, JsonNode> given : patch.properties()) {
            if (Arrays.stream(Rate.values()).noneMatch(rate -> rate.field().equals(given.getKey()))) {
                throw ProblemException.invalidField(
                        ErrorCode.UNKNOWN_FIELD,
                        FIELD + "." + given.getKey(),
                        "known",
                        "the rates are messages, bytes, api_calls and connects");
            }
        }
        return Rate.limits(rate -> patch.has(rate.field()) ? value(rate, patch.get(rate.field())) : rate.of(old));
    }

    private static long value(Rate rate, JsonNode given) {
        if (given.isNull()) {
            return RateLimits.UNLIMITED;
        }
        String field = FIELD + "." + rate.field();
        if (!given.canConvertToExactIntegral()) {
            throw ProblemException.invalidField(
                    ErrorCode.INVALID_REQUEST, field, "type", "a whole number a second, without quotes or a unit");
        }
        long value = given.asLong();
        if (!given.canConvertToLong() || value > MAX_RATE || (value < 1 && value != RateLimits.UNLIMITED)) {
            throw ProblemException.invalid(
                    field, "range", "1 to " + MAX_RATE + " a second, or -1 for no limit of its own");
        }
        return value;
    }
}
