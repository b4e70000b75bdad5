package io.penstock.broker.auth;

import io.penstock.broker.ConnectionType;
import io.penstock.broker.callout.CalloutConfig;
import java.time.Duration;
import java.util.List;

/**
 * The {@code authorization} block, or what {@code --user}, {@code --pass} and {@code --auth} say. A single user, a token
 * and a list of users exclude each other, except that a single user may stand beside a list.
 *
 * @param user the one user, or null
 * @param password its password, plain or bcrypt ({@code $2a$}, {@code $2b$}, {@code $2y$}), or null
 * @param token token, plain or bcrypt, or null
 * @param users users of the global account
 * @param permissions permissions of the single user or the token, or null
 * @param defaultPermissions permissions of users in the list that have none of their own, or null
 * @param timeout time a connection has for its CONNECT, or null for the default (2 s; TLS timeout + 1 s with TLS)
 * @param mapTlsCertificates {@code tls.verify_and_map}: the user is the one the client certificate names
 * @param mapWebSocketCertificates the same for {@code websocket.tls.verify_and_map}
 * @param callout the {@code auth_callout} block, or null
 */
public record AuthorizationConfig(
        String user,
        String password,
        String token,
        List<UserConfig> users,
        PermissionsConfig permissions,
        PermissionsConfig defaultPermissions,
        Duration timeout,
        boolean mapTlsCertificates,
        boolean mapWebSocketCertificates,
        CalloutConfig callout,
        Mqtt mqtt) {

    /** What the {@code mqtt} block says about logins. Its user or token, if any, replaces the server's for MQTT clients. */
    public record Mqtt(String user, String password, String token, boolean mapsCertificates) {
        public static final Mqtt NONE = new Mqtt(null, null, null, false);

        public boolean hasCredentials() {
            return user != null || token != null;
        }
    }

    /** No {@code authorization} block. */
    public static final AuthorizationConfig NONE =
            new AuthorizationConfig(null, null, null, List.of(), null, null, null, false);

    public AuthorizationConfig {
        users = List.copyOf(users);
    }

    /** Without auth callout. */
    public AuthorizationConfig(
            String user,
            String password,
            String token,
            List<UserConfig> users,
            PermissionsConfig permissions,
            PermissionsConfig defaultPermissions,
            Duration timeout,
            boolean mapTlsCertificates,
            boolean mapWebSocketCertificates) {
        this(
                user,
                password,
                token,
                users,
                permissions,
                defaultPermissions,
                timeout,
                mapTlsCertificates,
                mapWebSocketCertificates,
                null,
                Mqtt.NONE);
    }

    /** Without users named by the certificates of WebSocket clients. */
    public AuthorizationConfig(
            String user,
            String password,
            String token,
            List<UserConfig> users,
            PermissionsConfig permissions,
            PermissionsConfig defaultPermissions,
            Duration timeout,
            boolean mapTlsCertificates) {
        this(user, password, token, users, permissions, defaultPermissions, timeout, mapTlsCertificates, false);
    }

    /** Whether the certificate names the user on the listener of this type of connection. */
    public boolean mapsCertificates(ConnectionType type) {
        return switch (type) {
            case STANDARD, LEAFNODE -> mapTlsCertificates;
            case WEBSOCKET -> mapWebSocketCertificates;
            case MQTT -> mqtt.mapsCertificates();
            case MQTT_WS -> mqtt.mapsCertificates() || mapWebSocketCertificates;
            default -> false;
        };
    }
}
