package io.penstock.connectors.spi;

import io.penstock.connectorapi.Cause;
import io.penstock.protocol.tls.KeyStores;
import io.penstock.protocol.tls.Pem;
import io.penstock.protocol.tls.ValidAuthorities;
import io.penstock.support.tls.ServerCheck;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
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
            KeyStore store = ca == null || ca.isBlank()
                    ? null
                    : KeyStores.trusting(Pem.pasted("tls.ca", ca).chain());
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
            List<X509Certificate> chain =
                    Pem.pasted("tls.certificate", certificate).chain();
            PrivateKey own = Pem.pasted("secrets.tls_key", key)
                    .privateKey(chain.getFirst().getPublicKey());
            return KeyStores.offering(own, chain);
        } catch (Exception e) {
            throw ConnectorException.stall(
                            Cause.TLS,
                            "tls.certificate must be a PEM certificate, and secrets.tls_key its unencrypted RSA or EC key.")
                    .causedBy(e);
        }
    }
}
