package io.penstock.accountservice.account;

import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.JetStreamClaimLimits;
import java.util.List;

/** An account's claims while its streams are restored. Pure. */
final class RestoreClaims {
    private static final JetStreamClaimLimits UNLIMITED = new JetStreamClaimLimits(-1, -1, -1, -1, -1, -1, -1, false);

    private static final String LEGAL_HOLD = "penstock.legal_hold";

    private RestoreClaims() {}

    static boolean isRestoring(AccountClaims claims) {
        return claims.limits().equals(AccountLimits.UNLIMITED.withJetStream(UNLIMITED));
    }

    /**
     * Only management users can connect, so no client makes a stream whose name the restore needs. Limits and tags are
     * left out, because an account may hold streams that its limits, restriction or regions would now refuse. Only a
     * legal hold stays, or the restored messages would expire.
     */
    static AccountClaims of(AccountClaims claims) {
        return claims.toBuilder()
                .signingKeys(claims.signingKeys().stream()
                        .filter(key -> key.scope() != null
                                && ManagementGroup.ROLE.equals(key.scope().role()))
                        .toList())
                .tags(claims.tags().contains(LEGAL_HOLD) ? List.of(LEGAL_HOLD) : List.of())
                .limits(AccountLimits.UNLIMITED.withJetStream(UNLIMITED))
                .build();
    }
}
