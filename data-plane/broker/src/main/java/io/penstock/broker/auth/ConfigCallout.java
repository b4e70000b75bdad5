package io.penstock.broker.auth;

import io.penstock.broker.Account;
import io.penstock.broker.AccountRegistry;
import io.penstock.broker.AuthResult;
import io.penstock.broker.Authenticator;
import io.penstock.broker.ConnectRequest;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.ConnectionType;
import io.penstock.broker.Identity;
import io.penstock.broker.callout.CalloutConfig;
import io.penstock.broker.callout.CalloutException;
import io.penstock.broker.callout.CalloutService;
import io.penstock.broker.callout.Callouts;
import io.penstock.broker.callout.Login;
import io.penstock.claims.UserClaims;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Configuration mode with {@code auth_callout}: the service decides on all but the exempt users. Immutable. */
final class ConfigCallout implements Authenticator {
    private final CalloutConfig config;
    private final boolean hasDefaultUser;
    private final Set<String> accountNames = new HashSet<>();
    private final Authenticator configured;
    private final AccountRegistry accounts;
    private final Callouts callouts;
    private final InstantSource clock;

    /** @param configured decides on the users of the configuration */
    ConfigCallout(
            AuthConfig auth, Authenticator configured, AccountRegistry accounts, Callouts callouts, InstantSource clock)
            throws AuthConfigException {
        this.config = auth.authorization().callout();
        this.hasDefaultUser = auth.noAuthUser() != null;
        this.configured = configured;
        this.accounts = accounts;
        this.callouts = callouts;
        this.clock = clock;
        // The registry also holds accounts that only other nodes know.
        auth.accounts().forEach(account -> accountNames.add(account.name()));
        accountNames.add(AuthConfig.GLOBAL_ACCOUNT);
        accountNames.add(ConfiguredAccounts.systemName(auth));
        for (String name : config.allowedAccounts()) {
            if (!accountNames.contains(name)) {
                throw new AuthConfigException(
                        "auth_callout allowed account \"" + name + "\" not found in configured accounts");
            }
        }
    }

    @Override
    public boolean announcesAuthentication(ConnectionType type) {
        return !hasDefaultUser;
    }

    @Override
    public boolean needsNonce() {
        return configured.needsNonce();
    }

    @Override
    public boolean acceptsImplicit(ConnectionType type) {
        return hasDefaultUser;
    }

    @Override
    public void authenticate(ConnectRequest request, ConnectionInfo connection, Consumer<AuthResult> answer) {
        Login login = new Login(request, connection, Identity.ANONYMOUS);
        if (cannotBeExempt(request, connection)) {
            ask(login, answer);
        } else {
            decide(request, connection, answer, () -> ask(login, answer));
        }
    }

    /** Decides on a live connection that no callout admitted. One that now needs the callout is refused. */
    void recheck(ConnectRequest request, ConnectionInfo connection, Consumer<AuthResult> answer) {
        decide(request, connection, answer, () -> answer.accept(AuthResult.violation("the user needs the callout")));
    }

    /** Whether an answer that was given under an earlier configuration still counts. */
    boolean honours(Identity.Grant grant) {
        return grant.account().equals(config.account()) && grant.user().issuer().equals(config.issuer());
    }

    /** Spares most logins a password hash whose result would not be used. */
    private boolean cannotBeExempt(ConnectRequest request, ConnectionInfo connection) {
        return config.allowedAccounts().isEmpty()
                && (request.user() != null || request.token() != null)
                && !namesAuthUser(request)
                && connection.peerCertificates().isEmpty();
    }

    private void decide(
            ConnectRequest request, ConnectionInfo connection, Consumer<AuthResult> answer, Runnable delegate) {
        configured.authenticate(request, connection, result -> {
            switch (result) {
                case AuthResult.Accepted user
                when isExempt(user, connection) ->
                    answer.accept(user.account().name().equals(config.account()) ? CalloutUsers.bypassing(user) : user);
                case AuthResult.Rejected rejected
                when namesAuthUser(request) -> answer.accept(rejected.reportedTo(find(config.account())));
                default -> delegate.run();
            }
        });
    }

    private boolean namesAuthUser(ConnectRequest request) {
        return (request.user() != null && config.authUsers().contains(request.user()))
                || (request.nkey() != null && config.authUsers().contains(request.nkey()));
    }

    private boolean isExempt(AuthResult.Accepted user, ConnectionInfo connection) {
        String name = user.identity().user();
        if (!name.isEmpty() && config.authUsers().contains(name)) {
            return true;
        }
        String account = user.account().name();
        return connection.kind() != ConnectionKind.LEAF
                && !account.equals(AuthConfig.GLOBAL_ACCOUNT)
                && !config.allowedAccounts().isEmpty()
                && !config.allowedAccounts().contains(account);
    }

    private void ask(Login login, Consumer<AuthResult> answer) {
        Account home = find(config.account());
        if (home == null) {
            answer.accept(AuthResult.violation("the auth_callout account " + config.account() + " is not configured"));
            return;
        }
        CalloutService service = new CalloutService(home, config.issuer(), config.issuer()::equals, config.xkey());
        callouts.ask(service, login, grant -> CompletableFuture.completedFuture(place(grant, login)), answer);
    }

    private AuthResult.Accepted place(Identity.Grant grant, Login login) throws CalloutException {
        UserClaims user = grant.unscopedUser();
        String home = "account \"" + config.account() + "\"";
        if (!user.issuerAccount().isEmpty()) {
            throw new CalloutException("Error non operator mode " + home + ": attempted to use issuer_account");
        }
        if (!user.issuer().equals(config.issuer())) {
            throw new CalloutException("Wrong issuer for auth callout response on " + home + ", expected \""
                    + config.issuer() + "\" got \"" + user.issuer() + "\"");
        }
        String name = user.registered().audience();
        Account target = find(name);
        if (target == null) {
            throw new CalloutException(
                    "No valid account \"" + name + "\" for auth callout response on " + home + ": account missing");
        }
        try {
            AuthResult.Accepted accepted = UserVerifier.admitPlain(user, target, login.connection(), clock.instant());
            return CalloutUsers.admitted(accepted, grant, login.user());
        } catch (RefusedException e) {
            throw new CalloutException("Authorized user on " + home + " is refused: " + e.getMessage());
        }
    }

    private Account find(String name) {
        return accountNames.contains(name) ? accounts.find(name) : null;
    }
}
