package io.penstock.accountservice.account;

import io.penstock.accountservice.custody.KeyRef;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeys;
import io.penstock.support.problem.ProblemException;
import java.util.List;

/** What the control plane wants of an auth callout. It has checked that the targets belong to the same organisation. */
public record CalloutSpec(String serviceUserId, String xkey, List<String> targetAccountIds) {
    private static final int MAX_TARGETS = 100;

    public CalloutSpec {
        xkey = xkey == null ? "" : xkey;
        targetAccountIds = targetAccountIds == null
                ? List.of()
                : targetAccountIds.stream().distinct().toList();
    }

    static void check(CalloutSpec spec) {
        if (spec == null || !KeyRef.isId(spec.serviceUserId())) {
            throw ProblemException.invalid("service_user_id has 1 to 64 letters, digits, _ and -");
        }
        if (!spec.xkey().isEmpty() && !NKeys.isPublicKey(KeyType.CURVE, spec.xkey())) {
            throw ProblemException.invalid("xkey must be a public curve key (X…), never a seed");
        }
        if (spec.targetAccountIds().size() > MAX_TARGETS
                || !spec.targetAccountIds().stream().allMatch(KeyRef::isId)) {
            throw ProblemException.invalid("target_account_ids must be at most " + MAX_TARGETS + " account ids");
        }
    }
}
