package io.penstock.broker.auth;

import io.penstock.broker.AuthResult;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.Identity;
import io.penstock.broker.callout.CalloutException;
import io.penstock.broker.callout.CalloutService;
import io.penstock.broker.callout.Callouts;
import io.penstock.broker.callout.Login;
import io.penstock.broker.resolver.AccountDirectory;
import io.penstock.broker.resolver.LoadedAccount;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.UserClaims;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Auth callout in operator mode. A user of an account with {@code authorization} is a sentinel: it only leads to the
 * account's service. The service's user JWT must be signed by the account that it names, and that account must be allowed.
 */
final class OperatorCallout {
    private final AccountDirectory accounts;
    private final UserVerifier verifier;
    private final Callouts callouts;
    private final InstantSource clock;

    OperatorCallout(AccountDirectory accounts, UserVerifier verifier, Callouts callouts, InstantSource clock) {
        this.accounts = accounts;
        this.verifier = verifier;
        this.callouts = callouts;
        this.clock = clock;
    }

    static boolean isSentinel(UserClaims user, AccountClaims account) {
        return account.authorization().isEnabled()
                && !account.authorization().authUsers().contains(user.subject())
                && !UserVerifier.isManagement(user, account);
    }

    /** A verified user that is no sentinel, as its account admits it. */
    static AuthResult.Accepted direct(AuthResult.Accepted user, AccountClaims account) {
        return account.authorization().isEnabled() ? CalloutUsers.bypassing(user) : user;
    }

    /** @param pinned tests whether this server admits users of an account */
    void ask(
            LoadedAccount home,
            UserClaims sentinel,
            Login login,
            Predicate<String> pinned,
            Consumer<AuthResult> answer) {
        AccountClaims claims = home.claims();
        CalloutService service = new CalloutService(
                home.account(),
                home.key(),
                claims::maySignUsers,
                claims.authorization().xkey());
        callouts.ask(
                service,
                login,
                (user, bytes) -> place(new Identity.Grant(home.key(), sentinel, user, bytes), login, pinned),
                answer);
    }

    private CompletionStage<AuthResult.Accepted> place(Identity.Grant grant, Login login, Predicate<String> pinned)
            throws CalloutException {
        String key = grant.user().account();
        try {
            requireHonoured(grant);
        } catch (RefusedException e) {
            throw new CalloutException(e.getMessage());
        }
        if (!pinned.test(key)) {
            throw new CalloutException(noAccount(grant));
        }
        return accounts.lookupForLogin(key).handle((target, failure) -> {
            try {
                if (failure != null) {
                    throw new RefusedException(noAccount(grant));
                }
                return admit(grant, target, login.user(), login.connection(), clock.instant());
            } catch (RefusedException e) {
                throw new CompletionException(new CalloutException(e.getMessage()));
            }
        });
    }

    private static String noAccount(Identity.Grant grant) {
        return "No valid account \"" + grant.user().account() + "\" for auth callout response on account \""
                + grant.account() + "\": account missing";
    }

    /** Admits the user of an answer by what both accounts say now. */
    AuthResult.Accepted admit(
            Identity.Grant grant, LoadedAccount target, String claimedName, ConnectionInfo connection, Instant now)
            throws RefusedException {
        requireHonoured(grant);
        // An account that the service holds no key of tells it nothing about itself.
        if (!target.claims().maySignUsers(grant.user().issuer())) {
            throw new RefusedException("User JWT issuer \"" + grant.user().issuer() + "\" is not known");
        }
        return CalloutUsers.admitted(
                verifier.admit(grant.user(), null, target, null, connection, now), grant, claimedName);
    }

    private void requireHonoured(Identity.Grant grant) throws RefusedException {
        LoadedAccount home = accounts.find(grant.account());
        UserClaims sentinel = grant.sentinel();
        if (home == null
                || !home.claims().authorization().isEnabled()
                || !home.claims().maySignUsers(sentinel.issuer())) {
            throw new RefusedException("account " + grant.account() + " no longer sends this user to a callout");
        }
        if (home.claims().isRevoked(sentinel.subject(), sentinel.registered().issuedAt())) {
            throw new RefusedException.Revoked("user " + sentinel.subject() + " has been revoked");
        }
        String target = grant.user().account();
        List<String> allowed = home.claims().authorization().allowedAccounts();
        if (!target.equals(home.key()) && !allowed.contains(target) && !allowed.contains("*")) {
            throw new RefusedException("Account \"" + target
                    + "\" not permitted as valid account option for auth callout for account \"" + home.key() + "\"");
        }
    }
}
