package io.penstock.accountservice.account;

import io.penstock.accountservice.operator.OperatorKeys;
import io.penstock.accountservice.store.AccountEntity;
import io.penstock.accountservice.store.Accounts;
import io.penstock.accountservice.store.CalloutEntity;
import io.penstock.accountservice.store.Callouts;
import io.penstock.accountservice.store.Groups;
import io.penstock.accountservice.store.OperatorEntity;
import io.penstock.accountservice.store.StoredTokens;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;

/** Decides whether a tenant may register a public key. */
@ApplicationScoped
class KeysInUse {
    private final Accounts accounts;
    private final Groups groups;
    private final Callouts callouts;
    private final OperatorKeys operatorKeys;

    KeysInUse(Accounts accounts, Groups groups, Callouts callouts, OperatorKeys operatorKeys) {
        this.accounts = accounts;
        this.groups = groups;
        this.callouts = callouts;
        this.operatorKeys = operatorKeys;
    }

    /**
     * Other accounts may list the same tenant-held key. A callout service can then use one key for all its targets, and
     * nobody can block a key by registering it first. Call it with the account locked.
     */
    void requireFree(AccountEntity account, String key) {
        if (groups.tenantKeys(account.accountId).contains(key)) {
            throw ProblemException.of(409, "key_in_use", "another group of this account has this public key");
        }
        if (!accounts.idsOf(List.of(key)).isEmpty()
                || !groups.serviceHeld(List.of(key)).isEmpty()
                || signsSentinel(account, key)
                || isOfOwnAccount(key)) {
            throw ProblemException.of(
                    409, "key_in_use", "this public key belongs to the service; generate a key pair of your own");
        }
    }

    private boolean signsSentinel(AccountEntity account, String key) {
        CalloutEntity callout = callouts.findById(account.accountId);
        return callout != null && Sentinel.of(callout).claims().issuer().equals(key);
    }

    private boolean isOfOwnAccount(String key) {
        OperatorEntity operator = operatorKeys.operator();
        return StoredTokens.account(operator.systemAccountJwt, "system").maySignUsers(key)
                || StoredTokens.account(operator.meteringAccountJwt, "metering").maySignUsers(key);
    }
}
