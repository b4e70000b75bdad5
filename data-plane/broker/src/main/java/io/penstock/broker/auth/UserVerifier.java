package io.penstock.broker.auth;

import io.penstock.broker.Account;
import io.penstock.broker.AuthResult;
import io.penstock.broker.ConnectRequest;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.Identity;
import io.penstock.broker.Management;
import io.penstock.broker.UserLimits;
import io.penstock.broker.auth.tenant.TenantClaims;
import io.penstock.broker.internal.OpenRegions;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.resolver.LoadedAccount;
import io.penstock.broker.resolver.TrustChain;
import io.penstock.broker.userbound.ConnectionBound;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.ClaimLimit;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.PresetMarks;
import io.penstock.claims.RateLimits;
import io.penstock.claims.SigningKey;
import io.penstock.claims.TenantKeys;
import io.penstock.claims.UserClaims;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Decides what a user JWT is worth in its account, check by check in the fixed order. */
final class UserVerifier {
    /** The end of the year 9999, in unix seconds; timers cannot count to every later time. */
    private static final long LATEST_EXPIRY = 253_402_300_799L;

    private final Supplier<TrustChain> trust;
    private final Supplier<String> region;

    /** @param region gives this node's region, or null without gateways */
    UserVerifier(Supplier<TrustChain> trust, Supplier<String> region) {
        this.region = region;
        this.trust = trust;
    }

    /**
     * Admits a user to an account, or refuses it. Whether the user must go through a callout is for the caller to check.
     *
     * @param claims of a JWT whose own signature has been verified
     * @param jwt the token itself; null for a client that gave a password
     * @param request the CONNECT whose signature of the nonce is checked, or null if the client has already proven
     *     who it is
     */
    AuthResult.Accepted admit(
            UserClaims claims,
            String jwt,
            LoadedAccount account,
            ConnectRequest request,
            ConnectionInfo connection,
            Instant now)
            throws RefusedException {
        AccountClaims issuer = account.claims();
        if (!trust.get().trusts(issuer.issuer())) {
            throw new RefusedException("account " + account.key() + " is not signed by a trusted operator");
        }
        boolean tenantSigned = TenantKeys.isTenantHeld(issuer, claims.issuer());
        Optional<String> fault = tenantSigned ? TenantClaims.fault(claims, issuer, now) : Optional.empty();
        if (fault.isPresent()) {
            throw new RefusedException("user " + claims.subject() + " " + fault.get());
        }
        io.penstock.claims.UserLimits limits = effectiveLimits(claims, account);
        requireDirect(claims, limits);
        if (account.isExpired(now)) {
            throw new RefusedException("account " + account.key() + " has expired");
        }
        if (issuer.registered().expiresAt() < 0 || claims.registered().expiresAt() < 0) {
            throw new RefusedException("user " + claims.subject() + " or its account expired before 1970");
        }
        if (issuer.isEarly(now)) {
            throw new RefusedException("account " + account.key() + " is not valid yet");
        }

        // No client holds the JWT in a callout's answer, so its bearer flag is ignored, as by nats-server.
        boolean fromTenantsCallout = tenantSigned && jwt == null;
        if (limits.bearerToken() && !fromTenantsCallout && issuer.limits().disallowBearer()) {
            throw new RefusedException("account " + account.key() + " does not allow bearer tokens");
        }
        requireType(claims, limits, connection);
        if (request != null && !limits.bearerToken()) {
            if (connection.type().isMqtt()) {
                throw new RefusedException("user " + claims.subject() + " is not a bearer token, which MQTT needs");
            }
            NonceSignature.require(claims.subject(), connection.nonce(), request.signature());
        }
        // A tenant chooses the time of issue, so a later one must not undo the revocation of a key.
        if (issuer.isRevoked(claims.subject(), claims.registered().issuedAt())
                || (tenantSigned && issuer.revocations().containsKey(claims.subject()))) {
            throw new RefusedException.Revoked("user " + claims.subject() + " has been revoked");
        }
        String here = region.get();
        if (here != null
                && !isManagement(claims, issuer)
                && !OpenRegions.of(issuer.tags()).allows(here)) {
            throw new RefusedException("account " + account.key() + " is not open in region " + here);
        }
        return accept(claims, jwt, limits, account, windowEnd(claims, limits, connection, now));
    }

    /** Admits a user of an auth callout to an account of the configuration, which has no claims. */
    static AuthResult.Accepted admitPlain(UserClaims claims, Account account, ConnectionInfo connection, Instant now)
            throws RefusedException {
        io.penstock.claims.UserLimits limits = claims.limits();
        requireDirect(claims, limits);
        requireType(claims, limits, connection);
        Instant end = earlier(instant(claims.registered().expiresAt()), windowEnd(claims, limits, connection, now));
        Identity identity =
                new Identity(claims.subject(), null, null, null, null, claims.tags(), end, Identity.USER_EXPIRED);
        Permissions permissions = PermissionRules.compile(PermissionRules.of(limits.permissions()), null);
        return new AuthResult.Accepted(account, identity, permissions, bounds(claims, limits, ConnectionBound.NONE));
    }

    private static void requireDirect(UserClaims claims, io.penstock.claims.UserLimits limits) throws RefusedException {
        if (limits.proxyRequired()) {
            throw new RefusedException("user " + claims.subject() + " must come through a trusted proxy");
        }
    }

    private static void requireType(UserClaims claims, io.penstock.claims.UserLimits limits, ConnectionInfo connection)
            throws RefusedException {
        if (!ConnectionTypes.allow(limits.connectionTypes(), connection.type())) {
            throw new RefusedException("user " + claims.subject() + " may not connect by " + connection.type());
        }
    }

    private static UserLimits bounds(
            UserClaims claims, io.penstock.claims.UserLimits limits, ConnectionBound connections)
            throws RefusedException {
        return new UserLimits(
                ClaimLimit.of(limits.subscriptions()), ClaimLimit.of(limits.payload()), rates(claims), connections);
    }

    /** Checks the source and the time of day; gives the end of the time window, or null without one. */
    private static Instant windowEnd(
            UserClaims claims, io.penstock.claims.UserLimits limits, ConnectionInfo connection, Instant now)
            throws RefusedException {
        if (!SourceRanges.allow(limits.sources(), connection.remoteHost())) {
            throw new RefusedException("user " + claims.subject() + " may not come from " + connection.remoteHost());
        }
        Duration stay = TimeWindows.remaining(windows(limits), limits.timesLocation(), now)
                .orElseThrow(() -> new RefusedException("user " + claims.subject() + " may not connect at this time"));
        return stay.isZero() ? null : now.plus(stay);
    }

    private static List<TimeWindows.Window> windows(io.penstock.claims.UserLimits limits) {
        return limits.times().stream()
                .map(range -> new TimeWindows.Window(range.start(), range.end()))
                .toList();
    }

    /** The user's own limits, or those of the scope it was signed in. */
    private io.penstock.claims.UserLimits effectiveLimits(UserClaims claims, LoadedAccount account)
            throws RefusedException {
        AccountClaims issuer = account.claims();
        Optional<SigningKey> key = issuer.signingKey(claims.issuer());
        if (claims.issuer().equals(issuer.subject())) {
            if (!account.isProvisional() && demandsSigningKeys(account)) {
                throw new RefusedException("user " + claims.subject() + " is signed by the identity key of account "
                        + account.key() + ", which demands a signing key");
            }
            if (account.isProvisional() || !trust.get().demandsSigningKeys(issuer.issuer())) {
                return claims.limits();
            }
            if (key.isEmpty()) {
                throw new RefusedException("user " + claims.subject() + " is signed by the identity key of account "
                        + account.key() + "; the operator demands a signing key");
            }
        }
        if (key.isEmpty()) {
            throw new RefusedException("user " + claims.subject() + " is signed by " + claims.issuer()
                    + ", which is no signing key of account " + account.key());
        }
        SigningKey.Scope scope = key.get().scope();
        if (scope == null) {
            return claims.limits();
        }
        if (!claims.limits().isEmpty()) {
            throw new RefusedException(
                    "user " + claims.subject() + " of a scoped signing key carries permissions or limits of its own");
        }
        ScopeTemplate.Values values = new ScopeTemplate.Values(
                claims.registered().name(),
                claims.subject(),
                claims.tags(),
                issuer.registered().name(),
                issuer.subject(),
                issuer.tags());
        PermissionsConfig template = PermissionRules.of(scope.template().permissions());
        PermissionsConfig filled = TenantKeys.isTenantHeld(issuer, claims.issuer())
                ? ScopeTemplate.expandForTenant(template, values)
                : ScopeTemplate.expand(template, values);
        return scope.template().withPermissions(PermissionRules.toClaims(filled));
    }

    private static AuthResult.Accepted accept(
            UserClaims claims,
            String jwt,
            io.penstock.claims.UserLimits limits,
            LoadedAccount account,
            Instant windowEnd)
            throws RefusedException {
        Permissions listed = PermissionRules.compile(
                PermissionRules.of(limits.permissions()),
                PermissionRules.of(account.claims().defaultPermissions()));
        Optional<SigningKey> key = account.claims().signingKey(claims.issuer());
        Permissions permissions =
                PermissionRules.inScope(listed, key.map(SigningKey::scope).orElse(null));
        boolean management = isManagement(claims, account.claims());
        if (account.account().isManaged() && !management) {
            permissions = PermissionRules.confine(permissions, claims.subject(), account.claims());
        }
        Instant userEnd = earlier(instant(claims.registered().expiresAt()), windowEnd);
        Instant accountEnd = instant(account.expires());
        boolean accountFirst = accountEnd != null && (userEnd == null || accountEnd.isBefore(userEnd));
        Identity identity = new Identity(
                claims.subject(),
                claims.subject(),
                jwt,
                claims.issuer(),
                claims.registered().name(),
                claims.tags(),
                earlier(userEnd, accountEnd),
                accountFirst ? Identity.ACCOUNT_EXPIRED : Identity.USER_EXPIRED,
                management,
                limits.bearerToken(),
                null,
                TenantKeys.isTenantHeld(account.claims(), claims.issuer()));
        String group = key.map(SigningKey::scope).map(SigningKey.Scope::role).orElse(claims.issuer());
        ConnectionBound connections = connections(claims, limits.permissions(), group);
        return new AuthResult.Accepted(account.account(), identity, permissions, bounds(claims, limits, connections));
    }

    private static ConnectionBound connections(UserClaims claims, io.penstock.claims.Permissions rights, String group) {
        int most = PresetMarks.connectionsIn(rights.publish().deny());
        if (most < 0) {
            return ConnectionBound.NONE;
        }
        String user = PresetMarks.userIdentity(
                claims.registered().name(), claims.subject(), rights.subscribe().allow());
        return ConnectionBound.of(group + "\n" + user, most);
    }

    static RateLimits rates(UserClaims claims) throws RefusedException {
        try {
            return RateLimits.fromTags(claims.tags());
        } catch (IllegalArgumentException e) {
            throw new RefusedException("user " + claims.subject() + ": " + e.getMessage());
        }
    }

    static boolean isManagement(UserClaims user, AccountClaims account) {
        return account.signingKey(user.issuer())
                        .map(SigningKey::scope)
                        .filter(scope -> Management.ROLE.equals(scope.role()))
                        .isPresent()
                && !TenantKeys.isTenantHeld(account, user.issuer());
    }

    private static Instant instant(long unixSeconds) {
        return unixSeconds == 0 ? null : Instant.ofEpochSecond(Math.min(unixSeconds, LATEST_EXPIRY));
    }

    private static Instant earlier(Instant a, Instant b) {
        if (a == null || b == null) {
            return a == null ? b : a;
        }
        return a.isBefore(b) ? a : b;
    }

    private static boolean demandsSigningKeys(LoadedAccount account) throws RefusedException {
        try {
            return JwtDecoder.demandsSigningKeys(account.jwt());
        } catch (InvalidTokenException e) {
            throw new RefusedException("account " + account.key() + ": " + e.getMessage());
        }
    }
}
