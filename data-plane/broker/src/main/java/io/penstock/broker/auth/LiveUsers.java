package io.penstock.broker.auth;

import io.penstock.broker.Account;
import io.penstock.broker.AuthResult;
import io.penstock.broker.Broker;
import io.penstock.broker.BrokerEvents;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.Connection;
import io.penstock.broker.Identity;
import io.penstock.broker.auth.login.Rechecks;
import io.penstock.broker.callout.Callouts;
import io.penstock.broker.resolver.AccountDirectory;
import io.penstock.broker.resolver.ClaimsException;
import io.penstock.broker.resolver.ClaimsListener;
import io.penstock.broker.resolver.LoadedAccount;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.TenantKeys;
import io.penstock.claims.UserClaims;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Holds live connections to what their account says now: a user that has been revoked, or whose signing key is gone, is
 * closed; one whose scope, limits or end have changed gets the new ones.
 */
final class LiveUsers implements ClaimsListener, BrokerEvents {
    private static final String REVOKED = "User Authentication Revoked";

    /** Far longer than claims take from their date to being in force. */
    private static final Duration SETTLING = Duration.ofSeconds(10);

    /** The pause between two slices lets the event loops serve others while thousands of users are closed. */
    private static final long SLICE_PAUSE_MILLIS = 1;

    private final Broker broker;
    private final AccountDirectory accounts;
    private final UserVerifier verifier;
    private final VerifiedTokens tokens;
    private final OperatorCallout callout;
    private final InstantSource clock;
    private final Executor executor;
    private final Rechecks<Connection> rechecks;

    /** The accounts whose claims have a callout. */
    private final Set<String> withCallout = ConcurrentHashMap.newKeySet();

    LiveUsers(
            Broker broker,
            AccountDirectory accounts,
            UserVerifier verifier,
            VerifiedTokens tokens,
            OperatorCallout callout,
            InstantSource clock,
            ScheduledExecutorService executor) {
        this.broker = broker;
        this.accounts = accounts;
        this.callout = callout;
        this.verifier = verifier;
        this.tokens = tokens;
        this.clock = clock;
        this.executor = executor;
        this.rechecks = new Rechecks<>(this::recheckNow, Connection::onLoop, slice -> {
            try {
                var _ = executor.schedule(slice, SLICE_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException _) {
                // The server is stopping and closes all connections.
            }
        });
    }

    @Override
    public void applied(LoadedAccount account, boolean first) {
        recheckAll(account.key(), List.copyOf(account.account().connections()));
        boolean had = account.claims().authorization().isEnabled()
                ? !withCallout.add(account.key())
                : withCallout.remove(account.key());
        if (had) {
            recheckPlacedBy(account.key());
        }
    }

    /** Closes the users that a deleted account's callout placed in other accounts. */
    void removed(Account account) {
        if (withCallout.remove(account.name())) {
            executor.execute(() -> recheckPlacedBy(account.name()));
        }
    }

    /** Gives the connections of a device its current topics. */
    void deviceChanged(UserClaims device) {
        LoadedAccount account = accounts.find(device.account());
        if (account != null) {
            for (Connection connection : List.copyOf(account.account().connections())) {
                if (device.subject().equals(connection.identity().nkey())) {
                    recheck(connection, account);
                }
            }
        }
    }

    /** Checks the users that the callout of {@code home} admitted, in whichever account they are. */
    private void recheckPlacedBy(String home) {
        List<Connection> placed = Stream.concat(broker.connections().stream(), CalloutUsers.leafLinks(broker).stream())
                .filter(connection -> {
                    Identity.Grant grant = connection.identity().grant();
                    return grant != null && grant.account().equals(home);
                })
                .toList();
        recheckAll(home, placed);
    }

    /**
     * Rights end at once. Only the full checks and the closing are paced. A silenced client cannot know that its publishes are
     * dropped, so those are closed first, and the first slice is silenced only when its close is under way.
     */
    private void recheckAll(String turn, List<Connection> connections) {
        List<Connection> lost = connections.stream().filter(this::hasLostAccess).toList();
        lost.stream().skip(Rechecks.SLICE).forEach(Connection::silence);
        for (Connection connection : lost.subList(0, Math.min(lost.size(), Rechecks.SLICE))) {
            recheckNow(connection);
            connection.silence();
        }
        rechecks.add(turn, Stream.concat(lost.stream(), connections.stream()).toList());
    }

    /** The checks that need no parsing, and so can run for all connections in one go. */
    private boolean hasLostAccess(Connection connection) {
        LoadedAccount account = accountOf(connection);
        Identity identity = connection.identity();
        if (account == null || identity.issuerKey() == null) {
            return false;
        }
        Identity.Grant grant = identity.grant();
        if (grant != null) {
            try {
                callout.requireHonoured(grant);
            } catch (RefusedException _) {
                return true;
            }
        }
        AccountClaims claims = account.claims();
        UserClaims user = grant == null ? tokens.cached(identity.jwt()) : grant.user();
        return !claims.maySignUsers(user == null ? identity.issuerKey() : user.issuer())
                || isRevoked(connection, user, claims);
    }

    /** @param user null if its JWT is not cached; a tenant's is then taken to be dated as far ahead as it may be */
    private boolean isRevoked(Connection connection, UserClaims user, AccountClaims account) {
        Identity identity = connection.identity();
        String key = user == null ? identity.user() : user.subject();
        if (identity.tenantSigned() && account.revocations().containsKey(key)) {
            return true;
        }
        if (user != null) {
            return account.isRevoked(key, user.registered().issuedAt());
        }
        if (identity.jwt() == null) {
            String password = connection.request().recordPassword(connection.type());
            return account.isRevoked(key, accounts.devices().issuedAt(password));
        }
        return identity.tenantSigned()
                && account.isRevoked(
                        key,
                        connection.started().plus(TenantKeys.MAX_CLOCK_LEAD).getEpochSecond());
    }

    private LoadedAccount accountOf(Connection connection) {
        Account bound = connection.account();
        return bound == null ? null : accounts.find(bound.name());
    }

    /** Newer claims may have come into force while the connection waited for its slice. */
    private void recheckNow(Connection connection) {
        LoadedAccount account = accountOf(connection);
        if (account != null) {
            recheck(connection, account);
        }
        if (connection.isSilenced()) {
            // It has missed messages, so it must reconnect even if its key is back.
            connection.close(ClosedReason.AUTHENTICATION_FAILURE);
        }
    }

    // Claims that came into force while this connection was being authenticated have not seen it. They are dated before
    // they are there for others to find, so a connection that is a little younger may still have met the old ones.
    @Override
    public void connected(Connection connection) {
        LoadedAccount account = accountOf(connection);
        Identity.Grant grant = connection.identity().grant();
        if (account != null
                && (isRecent(account, connection)
                        || (connection.permissions().isDevice()
                                && isRecent(accounts.devices().lastChange(), connection))
                        || (grant != null && isRecent(accounts.find(grant.account()), connection)))) {
            // Newer claims may come into force before this task runs.
            executor.execute(
                    () -> recheck(connection, Objects.requireNonNullElse(accounts.find(account.key()), account)));
        }
    }

    private static boolean isRecent(LoadedAccount account, Connection connection) {
        return account == null || isRecent(account.applied(), connection);
    }

    private static boolean isRecent(Instant change, Connection connection) {
        return !change.plus(SETTLING).isBefore(connection.started());
    }

    private AuthResult.Accepted admit(Connection connection, Identity identity, LoadedAccount account, Instant now)
            throws RefusedException, InvalidTokenException, ClaimsException {
        if (identity.grant() != null) {
            return callout.admit(identity.grant(), account, identity.user(), connection.info(), now);
        }
        UserClaims user = identity.jwt() == null
                ? accounts.devices().userOf(connection.request().recordPassword(connection.type()))
                : current(identity, account);
        if (OperatorCallout.isSentinel(user, account.claims())) {
            throw new RefusedException("the user needs the callout");
        }
        return OperatorCallout.direct(
                verifier.admit(user, identity.jwt(), account, null, connection.info(), now), account.claims());
    }

    private UserClaims current(Identity identity, LoadedAccount account)
            throws RefusedException, InvalidTokenException, ClaimsException {
        if (!account.claims().maySignUsers(identity.issuerKey())) {
            throw new RefusedException("the signing key has been removed");
        }
        UserClaims user = tokens.reread(identity.jwt());
        return TenantKeys.isTenantHeld(account.claims(), user.issuer())
                ? user
                : accounts.devices().current(user);
    }

    private static boolean missesCallouts(Connection connection) {
        return !connection.permissions().answersCallouts()
                && connection.subscriptions().stream()
                        .noneMatch(sub -> sub.pattern().equals(Callouts.SUBJECT));
    }

    private void recheck(Connection connection, LoadedAccount account) {
        Identity identity = connection.identity();
        if (identity == null
                || (identity.jwt() == null && identity.grant() == null && identity.issuerKey() == null)
                || connection.isClosed()) {
            return;
        }
        Instant now = clock.instant();
        if (account.isExpired(now)) {
            connection.close(ClosedReason.AUTHENTICATION_EXPIRED, Identity.ACCOUNT_EXPIRED);
            return;
        }
        String suspension = identity.grant() == null
                ? null
                : OperatorCallout.suspension(accounts.find(identity.grant().account()));
        if (suspension != null) {
            // With this prefix nats.go reports the error and reconnects.
            connection.close(ClosedReason.ACCOUNT_SUSPENDED, "Permissions Violation: " + suspension);
            return;
        }
        try {
            AuthResult.Accepted fresh = admit(connection, identity, account, now);
            if (fresh.identity().management() != identity.management()) {
                throw new RefusedException("the role of the signing key has changed");
            }
            if (fresh.permissions().answersCallouts() && missesCallouts(connection)) {
                // Client libraries repeat a refused subscription only when they reconnect.
                connection.close(ClosedReason.AUTH_CALLOUT_ENABLED);
                return;
            }
            if (!fresh.permissions().isSameAs(connection.permissions())) {
                connection.updatePermissions(fresh.permissions());
            }
            if (!fresh.limits().equals(connection.limits())) {
                connection.updateLimits(fresh.limits());
            }
            if (!Objects.equals(fresh.identity(), identity)) {
                connection.updateIdentity(fresh.identity());
            }
        } catch (RefusedException.Revoked e) {
            connection.close(ClosedReason.REVOKED, REVOKED);
        } catch (RefusedException | InvalidTokenException | ClaimsException e) {
            connection.close(ClosedReason.AUTHENTICATION_FAILURE, AuthResult.VIOLATION);
        }
    }
}
