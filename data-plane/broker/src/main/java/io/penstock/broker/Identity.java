package io.penstock.broker;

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
        boolean bearer) {

    public static final String USER_EXPIRED = "User Authentication Expired";
    public static final String ACCOUNT_EXPIRED = "Account Authentication Expired";

    /** Nobody in particular: a server without authentication. */
    public static final Identity ANONYMOUS = new Identity("", null, null, null, null, List.of(), null, USER_EXPIRED);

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
