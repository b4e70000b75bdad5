package io.penstock.connectors.spi;

import io.penstock.connectorapi.Cause;
import io.penstock.protocol.tls.ValidAuthorities;
import io.penstock.support.tls.ServerCheck;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.impl.KeyStoreHelper;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A connector's TLS settings, read from PEM text.
 *
 * @param keys null without a client certificate
 */
public record PemTls(TrustManagerFactory trust, KeyManagerFactory keys) {
    /** Each argument may be null. Without {@code ca}, the JVM's authorities apply. The key may be PKCS #8, PKCS #1 or SEC 1. */
    public static PemTls parse(String ca, String certificate, String key) {
        return new PemTls(
                readTrust(ca), certificate == null || certificate.isBlank() ? null : readKeys(certificate, key));
    }

    public X509ExtendedTrustManager authorities() {
        return (X509ExtendedTrustManager) trust.getTrustManagers()[0];
    }

    public SSLContext sslContext() {
        try {
            return ServerCheck.context(this::authorities, keys == null ? null : keys.getKeyManagers());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("TLS cannot be set up", e);
        }
    }

    private static TrustManagerFactory readTrust(String ca) {
        try {
            KeyStore store = ca == null || ca.isBlank() ? null : KeyStoreHelper.loadCA(Stream.of(Buffer.buffer(ca)));
            TrustManagerFactory factory = ValidAuthorities.factory();
            factory.init(store);
            return factory;
        } catch (Exception e) {
            throw ConnectorException.stall(Cause.TLS, "tls.ca must hold PEM certificates.")
                    .causedBy(e);
        }
    }

    private static KeyManagerFactory readKeys(String certificate, String key) {
        try {
            // Vert.x's public PEM options would need a running Vertx instance.
            KeyStore store =
                    KeyStoreHelper.loadKeyCert(List.of(Buffer.buffer(key)), List.of(Buffer.buffer(certificate)));
            return new KeyStoreHelper(store, KeyStoreHelper.DUMMY_PASSWORD, null).getKeyMgrFactory();
        } catch (Exception e) {
            throw ConnectorException.stall(
                            Cause.TLS,
                            "tls.certificate must be a PEM certificate, and secrets.tls_key its unencrypted RSA or EC key.")
                    .causedBy(e);
        }
    }
}
