package io.penstock.protocol.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.NoSuchAlgorithmException;
import java.security.NoSuchProviderException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** The runtime's checks, against those authorities of a store that have not expired. Thread-safe. */
final class ExpiringTrust extends X509ExtendedTrustManager {
    private final X509Certificate[] all;
    private final InstantSource clock;

    /** The authorities that {@link #checks} was made for. */
    private X509Certificate[] trusted;

    private X509ExtendedTrustManager checks;

    /** @param store null for the runtime's authorities */
    ExpiringTrust(KeyStore store, InstantSource clock) throws KeyStoreException {
        this.checks = runtimeChecks(store);
        this.all = checks.getAcceptedIssuers();
        this.trusted = all;
        this.clock = clock;
    }

    private static X509ExtendedTrustManager runtimeChecks(KeyStore store) throws KeyStoreException {
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance(ValidAuthorities.PKIX, "SunJSSE");
            factory.init(store);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (NoSuchAlgorithmException | NoSuchProviderException e) {
            throw new KeyStoreException(e);
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        Instant now = clock.instant();
        return Arrays.stream(all)
                .filter(authority -> !now.isAfter(authority.getNotAfter().toInstant()))
                .toArray(X509Certificate[]::new);
    }

    private synchronized X509ExtendedTrustManager current() throws CertificateException {
        X509Certificate[] valid = getAcceptedIssuers();
        if (valid.length == 0 && all.length > 0) {
            throw new CertificateException("every trusted authority has expired");
        }
        if (!Arrays.equals(valid, trusted)) {
            try {
                checks = runtimeChecks(KeyStores.trusting(Arrays.asList(valid)));
                trusted = valid;
            } catch (GeneralSecurityException | IOException e) {
                throw new CertificateException("the authorities cannot be used", e);
            }
        }
        return checks;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        current().checkServerTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        current().checkServerTrusted(chain, type, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        current().checkServerTrusted(chain, type, engine);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        current().checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        current().checkClientTrusted(chain, type, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        current().checkClientTrusted(chain, type, engine);
    }
}
