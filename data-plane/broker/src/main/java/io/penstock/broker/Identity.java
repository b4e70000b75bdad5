package io.penstock.broker;

import io.penstock.claims.UserClaims;
import java.time.Instant;
import java.util.List;

/**
 * Who is connected, after authentication.
 *
 * @param user shown in connection lists and events: user name, nkey, JWT subject or {@code [REDACTED]}; empty when none
 * @param nkey public user key when one was proven, else null
 * @param jwt user JWT, else null
 * @param issuerKey key that signed the JWT, else null
 * @param nameTag name inside the JWT, else null
 * @param expires when the connection must end, or null
 * @param expiryError text of the error then: {@code User Authentication Expired} or
 *     {@code Account Authentication Expired}
 * @param management whether it is the control plane; see {@link Management}
 * @param bearer whether the JWT admits whoever shows it
 * @param grant the answer of the auth callout that admitted it, else null
 * @param tenantSigned whether a tenant-held key signed the user, so that its key and name may repeat another user's
 */
public record Identity(
        String user,
        String nkey,
        String jwt,
        String issuerKey,
        String nameTag,
        List<String> tags,
        Instant expires,
        String expiryError,
        boolean management,
        boolean bearer,
        Grant grant,
        boolean tenantSigned) {

    /** The user of a client that gave the configured token. */
    public static final String REDACTED = "[REDACTED]";

    public static final String USER_EXPIRED = "User Authentication Expired";
    public static final String ACCOUNT_EXPIRED = "Account Authentication Expired";

    /** Nobody in particular: a server without authentication. */
    public static final Identity ANONYMOUS = new Identity("", null, null, null, null, List.of(), null, USER_EXPIRED);

    /**
     * What an auth callout answered, kept to check the connection again when accounts change.
     *
     * @param account the account of the service
     * @param sentinel the user that the client connected as in operator mode, else null
     * @param stated the user's limits, with those that its JWT leaves out as unlimited
     * @param bytes the size of the answer
     */
    public record Grant(
            String account, UserClaims sentinel, UserClaims user, io.penstock.claims.UserLimits stated, int bytes) {
        public Grant withSentinel(UserClaims used) {
            return new Grant(account, used, user, stated, bytes);
        }

        public Grant withUser(UserClaims changed) {
            return new Grant(account, sentinel, changed, stated, bytes);
        }

        /** The user when no template gives it limits. nats-server 2.14 ignored them, so services omit them. */
        public UserClaims unscopedUser() {
            return new UserClaims(
                    user.registered(), user.version(), user.tags(), stated, user.issuerAccount(), user.unknown());
        }
    }

    /** A user that no tenant-held key signed. */
    public Identity(
            String user,
            String nkey,
            String jwt,
            String issuerKey,
            String nameTag,
            List<String> tags,
            Instant expires,
            String expiryError,
            boolean management,
            boolean bearer,
            Grant grant) {
        this(user, nkey, jwt, issuerKey, nameTag, tags, expires, expiryError, management, bearer, grant, false);
    }

    /** A user that no callout admitted. */
    public Identity(
            String user,
            String nkey,
            String jwt,
            String issuerKey,
            String nameTag,
            List<String> tags,
            Instant expires,
            String expiryError,
            boolean management,
            boolean bearer) {
        this(user, nkey, jwt, issuerKey, nameTag, tags, expires, expiryError, management, bearer, null);
    }

    /** A user that is not the control plane and has no bearer token. */
    public Identity(
            String user,
            String nkey,
            String jwt,
            String issuerKey,
            String nameTag,
            List<String> tags,
            Instant expires,
            String expiryError) {
        this(user, nkey, jwt, issuerKey, nameTag, tags, expires, expiryError, false, false);
    }

    /** The JWT for connection lists and events; null for a bearer token, which is a secret. */
    public String shownJwt() {
        return bearer ? null : jwt;
    }

    /** A user known by name alone. */
    public static Identity ofUser(String user) {
        return new Identity(user, null, null, null, null, List.of(), null, USER_EXPIRED);
    }
}
