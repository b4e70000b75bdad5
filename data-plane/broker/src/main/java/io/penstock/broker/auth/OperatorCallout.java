package io.penstock.broker.auth;

import io.penstock.broker.AuthResult;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.Identity;
import io.penstock.broker.LoginMethod;
import io.penstock.broker.auth.tenant.TenantClaims;
import io.penstock.broker.callout.CalloutException;
import io.penstock.broker.callout.CalloutService;
import io.penstock.broker.callout.Callouts;
import io.penstock.broker.callout.Login;
import io.penstock.broker.resolver.AccountDirectory;
import io.penstock.broker.resolver.LoadedAccount;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.SigningKey;
import io.penstock.claims.TenantKeys;
import io.penstock.claims.UserClaims;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
        String suspension = suspension(home);
        if (suspension != null) {
            answer.accept(
                    new AuthResult.Rejected(suspension, ClosedReason.ACCOUNT_SUSPENDED, suspension, home.account()));
            return;
        }
        AccountClaims claims = home.claims();
        CalloutService service = new CalloutService(
                home.account(),
                home.key(),
                claims::maySignUsers,
                claims.authorization().xkey());
        callouts.ask(service, login, grant -> place(grant.withSentinel(sentinel), login, pinned), answer);
    }

    /** The error for the clients of a suspended callout account; null for any other account, or none. */
    static String suspension(LoadedAccount home) {
        return home != null && home.account().restriction().stopsAll()
                ? ClosedReason.ACCOUNT_SUSPENDED.text() + ": "
                        + home.account().restriction().reason()
                : null;
    }

    private void requireIssuerAccount(Identity.Grant grant) throws RefusedException {
        LoadedAccount home = accounts.find(grant.account());
        if (home == null || !grant.user().issuerAccount().isEmpty()) {
            return;
        }
        String issuer = grant.user().issuer();
        String meant = Stream.concat(home.claims().authorization().allowedAccounts().stream(), Stream.of(home.key()))
                .map(accounts::find)
                .filter(Objects::nonNull)
                .filter(account -> TenantKeys.isTenantHeld(account.claims(), issuer))
                .map(LoadedAccount::key)
                .distinct()
                .collect(Collectors.joining(" or "));
        if (!meant.isEmpty()) {
            throw new RefusedException("A user JWT signed by " + issuer + " has no issuer_account; set it to " + meant);
        }
    }

    private CompletionStage<AuthResult.Accepted> place(Identity.Grant grant, Login login, Predicate<String> pinned)
            throws CalloutException {
        String key = grant.user().account();
        try {
            requireIssuerAccount(grant);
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
                String name = login.request().userMayBeSecret(login.connection().type())
                        ? grant.user().subject()
                        : login.user();
                Identity.Grant dated = grant.withUser(TenantClaims.datedAfterRevocation(grant.user(), target.claims()));
                return admit(dated, target, name, login.connection(), clock.instant());
            } catch (RefusedException e) {
                AuthResult.KnownUser user = failure == null
                        ? new AuthResult.KnownUser(
                                target.account(),
                                grant.user().subject(),
                                grant.user().registered().name(),
                                grant.user().issuer(),
                                LoginMethod.CALLOUT)
                        : null;
                throw new CompletionException(new CalloutException(e.getMessage(), user));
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
        boolean scoped = target.claims()
                .signingKey(grant.user().issuer())
                .map(SigningKey::scope)
                .isPresent();
        UserClaims user = scoped ? grant.user() : grant.unscopedUser();
        return CalloutUsers.admitted(verifier.admit(user, null, target, null, connection, now), grant, claimedName);
    }

    /** Requires that the callout still exists, and still allows the sentinel and the target. */
    void requireHonoured(Identity.Grant grant) throws RefusedException {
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
