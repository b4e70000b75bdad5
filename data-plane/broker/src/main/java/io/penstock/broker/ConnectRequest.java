package io.penstock.broker;

import io.penstock.claims.IssuedPassword;

/**
 * What a client said in CONNECT. Absent strings are null; {@code verbose}, {@code pedantic} and {@code echo} are true
 * when absent, the other flags false.
 *
 * @param implicit the connection began without CONNECT, so every field has its default
 * @param protocol 0, or 1 when the client takes INFO updates
 * @param hasAccount whether the obsolete {@code account} or {@code new_account} field was there, which is refused
 */
public record ConnectRequest(
        boolean implicit,
        boolean verbose,
        boolean pedantic,
        boolean echo,
        boolean tlsRequired,
        String nkey,
        String jwt,
        String signature,
        String token,
        String user,
        String password,
        String name,
        String language,
        String version,
        int protocol,
        boolean hasAccount,
        boolean headers,
        boolean noResponders,
        String proxySignature) {

    /** A connection that began with another operation than CONNECT. */
    public static final ConnectRequest IMPLICIT = new ConnectRequest(
            true, true, true, true, false, null, null, null, null, null, null, null, null, null, 0, false, false, false,
            null);

    /**
     * The login of an MQTT client. The client id serves as the connection's name, and the password also as token or JWT.
     * User and password may be null.
     */
    public static ConnectRequest mqtt(String clientId, String version, String user, String password) {
        String secret = password == null || password.isEmpty() ? null : password;
        // Every JWT begins with the base64 of a JSON object. One read from a file often ends in a line break.
        String jwt = secret != null && secret.strip().startsWith("eyJ") ? secret.strip() : null;
        String name = user == null || user.isEmpty() ? null : user;
        return new ConnectRequest(
                false, false, false, true, false, null, jwt, null, secret, name, secret, clientId, "mqtt", version, 0,
                false, true, false, null);
    }

    /** The same with credentials from elsewhere (WebSocket cookies) where CONNECT named none. */
    public ConnectRequest withDefaults(String jwt, String user, String password, String token) {
        return new ConnectRequest(
                implicit,
                verbose,
                pedantic,
                echo,
                tlsRequired,
                nkey,
                this.jwt != null ? this.jwt : jwt,
                signature,
                this.token != null ? this.token : token,
                this.user != null ? this.user : user,
                this.password != null ? this.password : password,
                name,
                language,
                version,
                protocol,
                hasAccount,
                headers,
                noResponders,
                proxySignature);
    }

    /**
     * The text to look up among the device records, or null. Some clients send the token of {@code nats://token@host} as
     * their user name.
     */
    public String recordPassword(ConnectionType type) {
        for (String field : new String[] {password, token, user}) {
            if (IssuedPassword.matches(field)) {
                return field;
            }
        }
        return type.isMqtt() ? password : null;
    }

    /** An MQTT client whose password is a JWT, such as a sentinel, has only its user name left for a token. */
    public boolean userMayBeSecret(ConnectionType type) {
        return (type.isMqtt() && jwt != null) || IssuedPassword.occursIn(user);
    }

    @Override
    public String toString() {
        return "ConnectRequest[name=" + name + ", language=" + language + ", version=" + version + ", secrets hidden]";
    }
}
