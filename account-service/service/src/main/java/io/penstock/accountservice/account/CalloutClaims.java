package io.penstock.accountservice.account;

import io.penstock.accountservice.store.AccountEntity;
import io.penstock.accountservice.store.AccountState;
import io.penstock.accountservice.store.Accounts;
import io.penstock.accountservice.store.CalloutEntity;
import io.penstock.accountservice.store.Callouts;
import io.penstock.accountservice.store.IssuanceEntity;
import io.penstock.accountservice.store.Issuances;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.ExternalAuthorization;
import io.penstock.claims.SigningKey;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Adds an account's auth callout to its claims. Call it in a transaction. */
@ApplicationScoped
class CalloutClaims {
    static final int MAX_AUTH_USERS = 100;

    private final Accounts accounts;
    private final Callouts callouts;
    private final Issuances issuances;
    private final Clock clock;

    CalloutClaims(Accounts accounts, Callouts callouts, Issuances issuances, Clock clock) {
        this.accounts = accounts;
        this.callouts = callouts;
        this.issuances = issuances;
        this.clock = clock;
    }

    AccountClaims addTo(AccountClaims claims, AccountEntity account) {
        CalloutEntity callout = callouts.findById(account.accountId);
        if (callout == null) {
            return claims;
        }
        Sentinel sentinel = Sentinel.of(callout);
        List<SigningKey> keys = new ArrayList<>(claims.signingKeys());
        if (account.state == AccountState.ACTIVE) {
            keys.addAll(Sentinel.signingKeys(callout));
        }
        List<String> targets =
                targets(callout).stream().map(target -> target.publicKey).toList();
        return claims.toBuilder()
                .signingKeys(keys)
                .limits(allowingBearer(claims.limits()))
                .authorization(new ExternalAuthorization(authUsers(callout, sentinel, claims), targets, callout.xkey))
                .build();
    }

    /** The target accounts that still exist. */
    List<AccountEntity> targets(CalloutEntity callout) {
        return Stream.of(callout.targetAccountIds.split(",", -1))
                .flatMap(id -> accounts.findByIdOptional(id).stream())
                .filter(target -> target.state == AccountState.ACTIVE || target.state == AccountState.SUSPENDED)
                .toList();
    }

    /** Never empty, because an empty list turns the callout off. */
    private List<String> authUsers(CalloutEntity callout, Sentinel sentinel, AccountClaims claims) {
        List<String> valid =
                issuances
                        .unexpired(
                                callout.accountId,
                                callout.serviceUserId,
                                clock.instant().getEpochSecond())
                        .stream()
                        .filter(issued -> claims.maySignUsers(issued.signingPublicKey)
                                && !claims.isRevoked(issued.userPublicKey, issued.issuedAt))
                        .sorted(Comparator.comparing((IssuanceEntity issued) -> issued.createdAt)
                                .reversed())
                        .map(issued -> issued.userPublicKey)
                        .filter(key -> !key.equals(sentinel.claims().subject()))
                        .distinct()
                        .limit(MAX_AUTH_USERS)
                        .toList();
        return valid.isEmpty() ? List.of(sentinel.unusableUserKey()) : valid;
    }

    /** The sentinel is a bearer user. */
    private static AccountLimits allowingBearer(AccountLimits limits) {
        return new AccountLimits(
                limits.subscriptions(),
                limits.data(),
                limits.payload(),
                limits.imports(),
                limits.exports(),
                limits.wildcardExports(),
                false,
                limits.connections(),
                limits.leafNodes(),
                limits.jetStream(),
                limits.tiers());
    }
}
