package io.penstock.movein.server;

import io.penstock.protocol.tls.ValidAuthorities;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/** Makes a client's TLS context from PEM files. */
final class TlsContexts {
    private static final char[] NO_PASSWORD = {};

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
        } catch (GeneralSecurityException | IOException e) {
            throw new MoveException("cannot use the TLS files: " + e.getMessage(), e);
        }
    }

    private static X509ExtendedTrustManager trust(Path ca) throws GeneralSecurityException, IOException {
        KeyStore authorities = null;
        if (ca != null) {
            authorities = emptyStore();
            for (Certificate certificate : certificates(ca)) {
                authorities.setCertificateEntry("ca" + authorities.size(), certificate);
            }
        }
        TrustManagerFactory factory = ValidAuthorities.factory();
        factory.init(authorities);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    private static KeyManager[] keys(Path certificate, Path key) throws GeneralSecurityException, IOException {
        Certificate[] chain = certificates(certificate);
        KeyStore store = emptyStore();
        store.setKeyEntry("client", privateKey(key, chain[0].getPublicKey()), NO_PASSWORD, chain);
        KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
        factory.init(store, NO_PASSWORD);
        return factory.getKeyManagers();
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    private static Certificate[] certificates(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(Endpoint.readable(file))) {
            Certificate[] all = CertificateFactory.getInstance("X.509")
                    .generateCertificates(in)
                    .toArray(Certificate[]::new);
            if (all.length == 0) {
                throw new CertificateException("empty");
            }
            return all;
        } catch (CertificateException e) {
            throw new MoveException(file + " holds no certificate in PEM format", e);
        }
    }

    /** Reads PKCS #8, and the RSA and EC formats of OpenSSL, whose algorithm is taken from the certificate. */
    private static PrivateKey privateKey(Path file, PublicKey own) throws GeneralSecurityException, IOException {
        try (PemReader reader = new PemReader(Files.newBufferedReader(Endpoint.readable(file)))) {
            for (PemObject pem = reader.readPemObject(); pem != null; pem = reader.readPemObject()) {
                if (!pem.getType().matches("(RSA |EC )?PRIVATE KEY")
                        || !pem.getHeaders().isEmpty()) {
                    continue;
                }
                byte[] pkcs8 = pem.getType().equals("PRIVATE KEY")
                        ? pem.getContent()
                        : new PrivateKeyInfo(
                                        SubjectPublicKeyInfo.getInstance(own.getEncoded())
                                                .getAlgorithm(),
                                        ASN1Primitive.fromByteArray(pem.getContent()))
                                .getEncoded();
                return KeyFactory.getInstance(own.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            }
        }
        throw new MoveException(file + " holds no unencrypted private key in PEM format");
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
