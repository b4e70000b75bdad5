package io.penstock.broker.client;

import io.penstock.broker.Account;
import io.penstock.broker.Authenticator;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.options.WebSocketOptions;
import io.penstock.broker.transport.TlsContexts;
import java.security.SecureRandom;
import java.util.Base64;

/** What a new client has to pass: TLS and the authenticator. Both can be replaced while the broker runs. */
public final class ClientAccess {
    private static final int NONCE_BYTES = 11;

    private final SecureRandom nonces = new SecureRandom();

    private volatile Authenticator authenticator;
    private volatile TlsContexts clientTls;
    private volatile TlsContexts webSocketTls;
    private volatile TlsContexts mqttTls;

    /** Lets everybody into this account until another authenticator is set. */
    public ClientAccess(Account open) {
        this.authenticator = new OpenAuthenticator(open);
    }

    public void setAuthenticator(Authenticator chosen) {
        authenticator = chosen;
    }

    /** @throws IllegalArgumentException naming the file that cannot be used */
    public void loadTls(BrokerOptions from) {
        WebSocketOptions webSocket = from.webSocket();
        TlsContexts client = from.tls() == null ? null : TlsContexts.of(from.tls());
        TlsContexts mqtt = from.mqtt() == null || from.mqtt().tls() == null
                ? null
                : TlsContexts.of(from.mqtt().tls());
        webSocketTls = webSocket == null || webSocket.tls() == null ? null : TlsContexts.of(webSocket.tls());
        clientTls = client;
        mqttTls = mqtt;
    }

    public Authenticator authenticator() {
        return authenticator;
    }

    TlsContexts clientTls() {
        return clientTls;
    }

    public TlsContexts webSocketTls() {
        return webSocketTls;
    }

    public TlsContexts mqttTls() {
        return mqttTls;
    }

    /** A text for the client to sign, or null when none is needed. */
    public String newNonce() {
        return authenticator.needsNonce() ? randomText() : null;
    }

    /** A text that nobody can guess, fit for a nonce or a token of a subject. */
    public String randomText() {
        byte[] random = new byte[NONCE_BYTES];
        nonces.nextBytes(random);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(random);
    }

    /** Whether the connection showed a certificate that is no longer among the pinned ones. */
    boolean isUnpinned(ConnectionInfo info) {
        TlsContexts tls = switch (info.type()) {
            case WEBSOCKET, MQTT_WS -> webSocketTls;
            case MQTT -> mqttTls;
            default -> clientTls;
        };
        return tls != null && info.tls() && !tls.isPinned(info.peerCertificates());
    }
}
