package io.penstock.broker.auth;

import io.penstock.broker.Account;
import io.penstock.broker.AuthResult;
import io.penstock.broker.Authenticator;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectRequest;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.ConnectionType;
import io.penstock.broker.LoginMethod;
import io.penstock.broker.auth.login.ClaimedAccount;
import io.penstock.broker.auth.login.LoginQueue;
import io.penstock.broker.auth.login.TenantKeyIndex;
import io.penstock.broker.callout.Login;
import io.penstock.broker.ratelimit.ConnectDecision;
import io.penstock.broker.resolver.AccountDirectory;
import io.penstock.broker.resolver.ClaimsException;
import io.penstock.broker.resolver.LoadedAccount;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.IssuedPassword;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeys;
import io.penstock.claims.TenantKeys;
import io.penstock.claims.UserClaims;
import io.penstock.claims.ValidationResults;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Authenticates user JWTs against accounts signed by a trusted operator. Safe from any thread. */
final class OperatorAuthenticator implements Authenticator {
    private static final Logger LOG = LoggerFactory.getLogger(OperatorAuthenticator.class);
    private static final String TOO_MANY_LOGINS = "Connect Rate Exceeded: too many logins of this account are waiting";

    private final AccountDirectory accounts;
    private final UserVerifier verifier;
    private final VerifiedTokens tokens;
    private final OperatorCallout callout;
    private volatile Set<String> pinned;
    private volatile String defaultSentinel;
    private final InstantSource clock;
    private final LoginQueue logins;
    private final TenantKeyIndex tenantKeys = new TenantKeyIndex();

    /** @param executor where signatures are verified, away from the event loops */
    OperatorAuthenticator(
            AccountDirectory accounts,
            UserVerifier verifier,
            VerifiedTokens tokens,
            OperatorCallout callout,
            List<String> pinned,
            String sentinel,
            InstantSource clock,
            Executor executor) {
        this.accounts = accounts;
        this.verifier = verifier;
        this.tokens = tokens;
        this.callout = callout;
        accounts.addListener((account, _) -> tenantKeys.update(account.claims()));
        this.pinned = Set.copyOf(pinned);
        this.defaultSentinel = sentinel;
        this.clock = clock;
        this.logins = new LoginQueue(executor);
    }

    @Override
    public boolean announcesAuthentication(ConnectionType type) {
        return true;
    }

    @Override
    public boolean needsNonce() {
        return true;
    }

    @Override
    public boolean acceptsImplicit(ConnectionType type) {
        return false;
    }

    /** Applies to logins from now on. */
    void reload(List<String> nextPinned, String nextSentinel) {
        pinned = Set.copyOf(nextPinned);
        defaultSentinel = nextSentinel;
    }

    void removed(Account account) {
        tenantKeys.remove(account.name());
    }

    @Override
    public void authenticate(ConnectRequest request, ConnectionInfo connection, Consumer<AuthResult> answer) {
        if (request.hasAccount()) {
            answer.accept(AuthResult.violation("CONNECT names an account, which is obsolete"));
            return;
        }
        String password = request.recordPassword(connection.type());
        boolean issued = IssuedPassword.matches(password);
        boolean jwtAsUser = connection.type().isMqtt()
                && !ClaimedAccount.of(request.user()).isEmpty()
                && ClaimedAccount.of(request.jwt()).isEmpty();
        // A secret that comes with a JWT is meant for an auth callout.
        String owner = issued && (jwtAsUser || hasJwt(request))
                ? null
                : accounts.devices().accountOf(password);
        if (owner != null) {
            Source source = issued ? Source.ISSUED_PASSWORD : Source.SHORT_PASSWORD;
            inTurn(owner, request, () -> begin(request, source, connection, answer), answer);
            return;
        }
        // Wrong passwords take no turn of any account.
        ConnectRequest login = jwtAsUser ? withUserAsJwt(request) : request;
        Source source = jwtAsUser ? Source.MQTT_USER_NAME : Source.JWT;
        inTurn(ClaimedAccount.of(login.jwt()), login, () -> begin(login, source, connection, answer), answer);
    }

    private static boolean hasJwt(ConnectRequest request) {
        return request.jwt() != null && !request.jwt().isEmpty();
    }

    /** MQTT has only two fields, so the user name may carry a sentinel and the password the client's own token. */
    private static ConnectRequest withUserAsJwt(ConnectRequest mqtt) {
        return ConnectRequest.mqtt(mqtt.name(), mqtt.version(), null, null)
                .withDefaults(mqtt.user().strip(), null, mqtt.password(), mqtt.token());
    }

    private void inTurn(String account, ConnectRequest request, Runnable check, Consumer<AuthResult> answer) {
        try {
            logins.add(
                    account,
                    Login.bytesOf(request),
                    check,
                    () -> answer.accept(new AuthResult.Rejected(
                            TOO_MANY_LOGINS, ClosedReason.CONNECT_RATE_EXCEEDED, TOO_MANY_LOGINS)));
        } catch (RejectedExecutionException e) {
            // After an authorization violation the client might not try another node.
            ClosedReason reason = ClosedReason.SERVER_SHUTDOWN;
            answer.accept(new AuthResult.Rejected(reason.text(), reason, "the server takes no more logins"));
        }
    }

    private void begin(ConnectRequest request, Source source, ConnectionInfo connection, Consumer<AuthResult> answer) {
        try {
            Token token = source == Source.SHORT_PASSWORD || source == Source.ISSUED_PASSWORD
                    ? new Token(null, accounts.devices().userOf(request.recordPassword(connection.type())), source)
                    : token(request, source);
            AuthResult.Rejected invalid = invalid(token);
            if (invalid != null) {
                refuseInvalid(token.claims(), invalid, answer);
                return;
            }
            requirePinned(token.claims().account());
            CompletableFuture<LoadedAccount> lookup =
                    accounts.lookupForLogin(token.claims().account());
            Executor executor = lookup.isDone()
                    ? Runnable::run
                    : rest -> inTurn(token.claims().account(), request, rest, answer);
            var _ = lookup.whenCompleteAsync(
                    (account, failure) -> {
                        if (failure == null) {
                            finish(token, account, request, connection, answer);
                        } else {
                            answer.accept(unknownAccount(token.claims(), failure));
                        }
                    },
                    executor);
        } catch (InvalidTokenException e) {
            answer.accept(unreadable(request.jwt(), e));
        } catch (RefusedException | ClaimsException e) {
            answer.accept(AuthResult.violation(e.getMessage()));
        } catch (RuntimeException e) {
            // A connection must get its answer whatever happens, or it would hold its slot until the timer ends it.
            answer.accept(AuthResult.violation("authentication failed: " + e));
        }
    }

    private AuthResult.Rejected unreadable(String jwt, InvalidTokenException cause) {
        String claimed = ClaimedAccount.of(jwt);
        return anonymous(
                tenantKeys.usesTenantKeys(claimed) ? List.of(claimed) : tenantKeys.accountsOf(claimed),
                "",
                "A user JWT cannot be read: " + cause.getMessage().replaceAll("\\p{Cntrl}", " "));
    }

    private AuthResult.Rejected unknownAccount(UserClaims user, Throwable failure) {
        return misdirected(
                user, AuthResult.violation("account " + user.account() + " cannot be used: " + failure.getMessage()));
    }

    /** Tells each account that lists the JWT's signer. They may belong to different tenants, so the text names none. */
    private AuthResult.Rejected misdirected(UserClaims user, AuthResult.Rejected otherwise) {
        List<String> meant = tenantKeys.accountsOf(user.issuer());
        String fault = user.issuerAccount().isEmpty() ? " has no" : " has a wrong";
        return meant.isEmpty()
                ? otherwise
                : anonymous(
                        meant,
                        user.issuer(),
                        "A user JWT signed by " + user.issuer() + fault
                                + " issuer_account; set it to the account's public key");
    }

    /** A refusal that the accounts see without a user, because the client may be a stranger. */
    private AuthResult.Rejected anonymous(List<String> told, String issuer, String reason) {
        return AuthResult.violation(reason)
                .of(told.stream()
                        .map(accounts::find)
                        .filter(Objects::nonNull)
                        .map(account ->
                                new AuthResult.KnownUser(account.account(), "", "", issuer, LoginMethod.TENANT_KEY))
                        .toList());
    }

    /** Where a login's user came from. */
    private enum Source {
        JWT,
        SHORT_PASSWORD,
        ISSUED_PASSWORD,
        MQTT_USER_NAME
    }

    /** @param jwt null for a client that gave a password */
    private record Token(String jwt, UserClaims claims, Source source) {}

    /** The refusal of a JWT that no account could accept now, or null. */
    private AuthResult.Rejected invalid(Token token) {
        UserClaims user = token.claims();
        if (user.limits().proxyRequired()) {
            return new AuthResult.Rejected(
                    AuthResult.VIOLATION,
                    ClosedReason.PROXY_REQUIRED,
                    "user " + user.subject() + " must come through a trusted proxy");
        }
        Instant now = clock.instant();
        ValidationResults validity = user.validate(now);
        if (!validity.isBlocking(true)) {
            return null;
        }
        String jwt = (token.jwt() == null ? "The password of user " : "The JWT of user ") + user.subject();
        if (validity.isBlocking(false)) {
            return AuthResult.violation(jwt + " is not valid: " + validity);
        }
        return AuthResult.violation(
                user.isExpired(now)
                        ? jwt + " expired at "
                                + Instant.ofEpochSecond(user.registered().expiresAt())
                        : jwt + " is not valid yet; check the signer's clock, and that nbf is in seconds");
    }

    private void refuseInvalid(UserClaims user, AuthResult.Rejected rejected, Consumer<AuthResult> answer) {
        if (!NKeys.isPublicKey(KeyType.ACCOUNT, user.account())) {
            answer.accept(misdirected(user, rejected));
        } else if (!isPinned(user.account())) {
            answer.accept(rejected);
        } else {
            var _ = accounts.lookup(user.account())
                    .whenComplete((account, failure) -> answer.accept(
                            failure == null ? attributed(rejected, user, account) : misdirected(user, rejected)));
        }
    }

    /** Anybody can name an account in a JWT, so only JWTs that the account issued count as its users'. */
    private AuthResult.Rejected attributed(AuthResult.Rejected rejected, UserClaims user, LoadedAccount account) {
        if (!account.claims().maySignUsers(user.issuer()) && tenantKeys.usesTenantKeys(account.key())) {
            return anonymous(
                    List.of(account.key()),
                    user.issuer(),
                    "A user JWT is signed by " + user.issuer() + ", which is no signing key of account "
                            + account.key());
        }
        if (!account.claims().maySignUsers(user.issuer())) {
            return misdirected(user, rejected);
        }
        if (UserVerifier.isManagement(user, account.claims())) {
            return rejected;
        }
        return rejected.of(List.of(new AuthResult.KnownUser(
                account.account(),
                user.subject(),
                user.registered().name(),
                user.issuer(),
                TenantKeys.isTenantHeld(account.claims(), user.issuer())
                        ? LoginMethod.TENANT_KEY
                        : LoginMethod.CREDENTIAL)));
    }

    private Token token(ConnectRequest request, Source source) throws RefusedException, InvalidTokenException {
        String sentinel = defaultSentinel;
        if (hasJwt(request)) {
            try {
                return new Token(request.jwt(), tokens.decode(request.jwt()), source);
            } catch (InvalidTokenException e) {
                if (sentinel == null) {
                    throw e;
                }
            }
        }
        if (sentinel == null) {
            throw new RefusedException(
                    request.password() == null && request.token() == null && request.user() == null
                            ? "authentication requires a user JWT"
                            : "unknown password or token; authentication requires a user JWT or an issued password");
        }
        try {
            return new Token(sentinel, tokens.decode(sentinel), source);
        } catch (InvalidTokenException e) {
            throw new RefusedException("default_sentinel is not a valid user JWT: " + e.getMessage());
        }
    }

    private boolean isPinned(String account) {
        Set<String> allowed = pinned;
        return allowed.isEmpty() || allowed.contains(account);
    }

    private void requirePinned(String account) throws RefusedException {
        if (!isPinned(account)) {
            throw new RefusedException("account " + account + " is not among resolver_pinned_accounts");
        }
    }

    /** Verifying signatures for one account's flood of connects would hold up the connects of all others. */
    private static ConnectDecision.Refused refuseEarly(UserClaims user, LoadedAccount account) throws RefusedException {
        if (!account.claims().maySignUsers(user.issuer()) || UserVerifier.isManagement(user, account.claims())) {
            return null;
        }
        return account.account().rateLimiter().refuseEarly(user.subject(), UserVerifier.rates(user), System.nanoTime());
    }

    private void finish(
            Token token,
            LoadedAccount account,
            ConnectRequest request,
            ConnectionInfo connection,
            Consumer<AuthResult> answer) {
        switch (verify(token, account, request, connection)) {
            case AuthResult.Accepted user
            when OperatorCallout.isSentinel(token.claims(), account.claims()) ->
                callout.ask(
                        account,
                        token.claims(),
                        new Login(request, connection, user.identity()),
                        this::isPinned,
                        answer);
            case AuthResult.Accepted user -> answer.accept(OperatorCallout.direct(user, account.claims()));
            case AuthResult.Rejected rejected ->
                answer.accept(
                        account.claims().authorization().isEnabled()
                                ? rejected.reportedTo(account.account())
                                : rejected);
        }
    }

    private AuthResult admitByPassword(UserClaims user, LoadedAccount account, ConnectionInfo connection)
            throws RefusedException {
        if (connection.type() == ConnectionType.LEAFNODE || connection.type() == ConnectionType.LEAFNODE_WS) {
            throw new RefusedException("user " + user.subject() + " needs a credentials file for a leaf link");
        }
        if (OperatorCallout.isSentinel(user, account.claims())) {
            throw new RefusedException("user " + user.subject() + " must log in through the account's auth callout");
        }
        return verifier.admit(user, null, account, null, connection, clock.instant());
    }

    private AuthResult verify(Token token, LoadedAccount account, ConnectRequest request, ConnectionInfo connection) {
        try {
            UserClaims user = token.claims();
            if (token.jwt() != null && account.claims().maySignUsers(user.issuer())) {
                tokens.remember(token.jwt(), user);
            }
            // User names are logged, so they must not hold a JWT that admits by itself.
            if (token.source() == Source.MQTT_USER_NAME && !OperatorCallout.isSentinel(user, account.claims())) {
                throw new RefusedException("user " + user.subject() + " must send its JWT as the MQTT password");
            }
            ConnectDecision.Refused refused = refuseEarly(token.claims(), account);
            if (refused != null) {
                return new AuthResult.Rejected(refused.error(), ClosedReason.CONNECT_RATE_EXCEEDED, refused.error());
            }
            if (token.jwt() != null && !TenantKeys.isTenantHeld(account.claims(), user.issuer())) {
                user = accounts.devices().current(user);
            }
            if (token.source() == Source.ISSUED_PASSWORD) {
                return admitByPassword(user, account, connection);
            }
            return verifier.admit(user, token.jwt(), account, request, connection, clock.instant());
        } catch (RefusedException e) {
            return attributed(AuthResult.violation(e.getMessage()), token.claims(), account);
        } catch (ClaimsException | RuntimeException e) {
            LOG.debug("a login to account {} failed", account.key(), e);
            return attributed(
                    AuthResult.violation("authentication failed: the server could not process the user JWT"),
                    token.claims(),
                    account);
        }
    }
}
