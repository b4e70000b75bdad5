package io.penstock.accountservice.account;

import io.penstock.claims.RateLimits;
import io.penstock.support.problem.ProblemException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The rates of an account or a user, each a number a second on one node. -1 is unlimited, and so is one left out. */
public record RateLimitsSpec(Long messages, Long bytes, Long apiCalls, Long connects) {
    /** The tags to sign: the given ones, then one for each limited rate. {@code spec} may be null. */
    public static List<String> tags(List<String> tags, RateLimitsSpec spec) {
        if (tags.stream().anyMatch(tag -> tag != null && RateLimits.isTag(tag))) {
            throw ProblemException.invalid("tags cannot begin with penstock-rate; use rate_limits");
        }
        return spec == null
                ? tags
                : Stream.concat(tags.stream(), spec.limits().toTags().stream()).toList();
    }

    private RateLimits limits() {
        try {
            return new RateLimits(
                    orUnlimited(messages), orUnlimited(bytes), orUnlimited(apiCalls), orUnlimited(connects));
        } catch (IllegalArgumentException wrong) {
            throw ProblemException.invalid(wrong.getMessage());
        }
    }

    private static long orUnlimited(Long rate) {
        return Objects.requireNonNullElse(rate, RateLimits.UNLIMITED);
    }
}
