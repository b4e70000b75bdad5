package io.penstock.broker.auth;

import io.penstock.broker.Account;
import io.penstock.broker.AuthResult;
import io.penstock.broker.Broker;
import io.penstock.broker.BrokerEvents;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.Connection;
import io.penstock.broker.Identity;
import io.penstock.broker.resolver.AccountDirectory;
import io.penstock.broker.resolver.ClaimsException;
import io.penstock.broker.resolver.ClaimsListener;
import io.penstock.broker.resolver.LoadedAccount;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.UserClaims;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Holds live connections to what their account says now: a user that has been revoked, or whose signing key is gone, is
 * closed; one whose scope, limits or end have changed gets the new ones.
 */
final class LiveUsers implements ClaimsListener, BrokerEvents {
    private static final String REVOKED = "User Authentication Revoked";

    /** Far longer than claims take from their date to being in force. */
    private static final Duration SETTLING = Duration.ofSeconds(10);

    private final Broker broker;
    private final AccountDirectory accounts;
    private final UserVerifier verifier;
    private final VerifiedTokens tokens;
    private final OperatorCallout callout;
    private final InstantSource clock;
    private final Executor executor;

    /** The accounts whose claims have a callout. */
    private final Set<String> withCallout = ConcurrentHashMap.newKeySet();

    LiveUsers(
            Broker broker,
            AccountDirectory accounts,
            UserVerifier verifier,
            VerifiedTokens tokens,
            OperatorCallout callout,
            InstantSource clock,
            Executor executor) {
        this.broker = broker;
        this.accounts = accounts;
        this.callout = callout;
        this.verifier = verifier;
        this.tokens = tokens;
        this.clock = clock;
        this.executor = executor;
    }

    @Override
    public void applied(LoadedAccount account, boolean first) {
        for (Connection connection : List.copyOf(account.account().connections())) {
            recheck(connection, account);
        }
        boolean had = account.claims().authorization().isEnabled()
                ? !withCallout.add(account.key())
                : withCallout.remove(account.key());
        if (had) {
            broker.connections().forEach(connection -> recheckPlacedBy(account, connection));
            CalloutUsers.leafLinks(broker).forEach(link -> recheckPlacedBy(account, link));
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

    /** Checks a user that the callout of {@code home} placed in another account. */
    private void recheckPlacedBy(LoadedAccount home, Connection connection) {
        Identity.Grant grant = connection.identity().grant();
        Account bound = connection.account();
        if (grant != null && bound != null && grant.account().equals(home.key()) && bound != home.account()) {
            LoadedAccount target = accounts.find(bound.name());
            if (target != null) {
                recheck(connection, target);
            }
        }
    }

    // Claims that came into force while this connection was being authenticated have not seen it. They are dated before
    // they are there for others to find, so a connection that is a little younger may still have met the old ones.
    @Override
    public void connected(Connection connection) {
        LoadedAccount account = connection.account() == null
                ? null
                : accounts.find(connection.account().name());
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
                ? accounts.devices().userOf(connection.request().password())
                : accounts.devices().current(tokens.decode(identity.jwt()));
        if (OperatorCallout.isSentinel(user, account.claims())) {
            throw new RefusedException("the user needs the callout");
        }
        return OperatorCallout.direct(
                verifier.admit(user, identity.jwt(), account, null, connection.info(), now), account.claims());
    }

    private void recheck(Connection connection, LoadedAccount account) {
        Identity identity = connection.identity();
        if (identity == null
                || (identity.jwt() == null && identity.grant() == null && !identity.bearer())
                || connection.isClosed()) {
            return;
        }
        Instant now = clock.instant();
        if (account.isExpired(now)) {
            connection.close(ClosedReason.AUTHENTICATION_EXPIRED, Identity.ACCOUNT_EXPIRED);
            return;
        }
        try {
            AuthResult.Accepted fresh = admit(connection, identity, account, now);
            if (fresh.identity().management() != identity.management()) {
                throw new RefusedException("the role of the signing key has changed");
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
