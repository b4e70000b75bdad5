package io.penstock.accountservice.issue;

import io.penstock.accountservice.account.RateLimitsSpec;
import java.util.List;

/**
 * A user token asked for.
 *
 * @param userId whose it is in the control plane
 * @param issuanceId chosen by the control plane; one token for each
 * @param name in the token, for `{{name()}}` in templates and in the nodes' events
 * @param publicKey the user's own public nkey, or null to have one made and its seed handed out once
 * @param rateLimits the user's own rates, which hold beside the account's; null for none
 * @param ttlSeconds how long the token is valid
 * @param channel where it was asked for, such as `console` or `api`
 * @param issuedBy principal that asked
 * @param password whether to hand out a password instead of the seed
 */
public record IssueRequest(
        String userId,
        String issuanceId,
        String name,
        String publicKey,
        List<String> tags,
        RateLimitsSpec rateLimits,
        Long ttlSeconds,
        String channel,
        String issuedBy,
        boolean password) {

    public IssueRequest {
        tags = tags == null ? List.of() : tags;
    }

    List<String> signedTags() {
        return RateLimitsSpec.tags(tags, rateLimits);
    }
}
