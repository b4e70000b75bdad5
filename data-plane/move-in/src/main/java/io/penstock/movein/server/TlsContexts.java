package io.penstock.movein.server;

import io.penstock.protocol.tls.KeyStores;
import io.penstock.protocol.tls.Pem;
import io.penstock.protocol.tls.ValidAuthorities;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** Makes a client's TLS context from PEM files. */
final class TlsContexts {
    private TlsContexts() {}

    static SSLContext of(Endpoint.Tls tls) {
        if ((tls.certificate() == null) != (tls.key() == null)) {
            throw new MoveException("a client certificate and its key must be given together");
        }
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    tls.key() == null ? null : keys(tls.certificate(), tls.key()),
                    new TrustManager[] {new HostChecking(trust(tls.ca()))},
                    null);
            return context;
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            throw new MoveException("cannot use the TLS files: " + e.getMessage(), e);
        }
    }

    private static X509ExtendedTrustManager trust(Path ca) throws GeneralSecurityException, IOException {
        TrustManagerFactory factory = ValidAuthorities.factory();
        factory.init(ca == null ? null : KeyStores.trusting(certificates(ca)));
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    private static KeyManager[] keys(Path certificate, Path key) throws GeneralSecurityException, IOException {
        List<Certificate> chain = certificates(certificate);
        return KeyStores.offering(privateKey(key, chain.getFirst().getPublicKey()), chain)
                .getKeyManagers();
    }

    private static List<Certificate> certificates(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(Endpoint.readable(file))) {
            List<Certificate> all =
                    List.copyOf(CertificateFactory.getInstance("X.509").generateCertificates(in));
            if (all.isEmpty()) {
                throw new CertificateException("empty");
            }
            return all;
        } catch (CertificateException e) {
            throw new MoveException(file + " holds no certificate in PEM format", e);
        }
    }

    private static PrivateKey privateKey(Path file, PublicKey own) throws IOException {
        Pem pem = Pem.of(file.toString(), Files.readString(Endpoint.readable(file)));
        if (!pem.hasPlainKey()) {
            throw new MoveException(file + " holds no unencrypted private key in PEM format");
        }
        return pem.privateKey(own);
    }

    /** jnats does not compare the certificate with the host's name by itself. */
    private static final class HostChecking extends X509ExtendedTrustManager {
        private final X509ExtendedTrustManager chains;

        HostChecking(X509ExtendedTrustManager chains) {
            this.chains = chains;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            SSLSocket secure = (SSLSocket) socket;
            SSLParameters parameters = secure.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            secure.setSSLParameters(parameters);
            chains.checkServerTrusted(chain, type, socket);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            throw unused();
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw unused();
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            throw unused();
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            throw unused();
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw unused();
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return chains.getAcceptedIssuers();
        }

        private static CertificateException unused() {
            return new CertificateException("only a server behind a socket can be checked");
        }
    }
}
