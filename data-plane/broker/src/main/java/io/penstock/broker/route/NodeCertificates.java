package io.penstock.broker.route;

import io.penstock.broker.auth.CertificateNames;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Which certificates are those of nodes of this cluster: signed by the authority, pinned if any are, and, of a node that
 * dials, with a name that {@link ClusterOptions#callerNames()} asks for. Judged within the handshake, so that nothing is
 * ever read from anybody else.
 */
final class NodeCertificates extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager authority;
    private final ClusterOptions cluster;

    private NodeCertificates(X509ExtendedTrustManager authority, ClusterOptions cluster) {
        this.authority = authority;
        this.cluster = cluster;
    }

    static NodeCertificates of(ClusterOptions cluster) throws IOException, GeneralSecurityException {
        Path file = cluster.tls().caFile();
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(file == null ? null : authorities(file));
        return new NodeCertificates((X509ExtendedTrustManager) factory.getTrustManagers()[0], cluster);
    }

    private static KeyStore authorities(Path file) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (InputStream in = Files.newInputStream(file)) {
            for (Certificate one : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                store.setCertificateEntry(Integer.toString(store.size()), one);
            }
        }
        if (store.size() == 0) {
            throw new CertificateException(file + " holds no certificate");
        }
        return store;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        authority.checkClientTrusted(chain, type, engine);
        requirePinned(chain[0]);
        Set<CallerName> names = cluster.callerNames();
        if (!names.isEmpty() && names.stream().noneMatch(name -> has(chain[0], name))) {
            throw new CertificateException("the certificate of " + chain[0].getSubjectX500Principal()
                    + " does not have the name that cluster.tls asks for: " + names);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        authority.checkServerTrusted(chain, type, engine);
        requirePinned(chain[0]);
    }

    private boolean has(X509Certificate certificate, CallerName name) {
        return switch (name) {
            case USER -> cluster.user() != null && CertificateNames.match(certificate, Set.of(cluster.user())) != null;
            case KNOWN_HOST ->
                cluster.routes().stream().anyMatch(route -> CertificateNames.isForHost(certificate, route.host()));
        };
    }

    private void requirePinned(X509Certificate certificate) throws CertificateException {
        Set<String> pinned = cluster.tls().pinnedCertificates();
        if (pinned.isEmpty()) {
            return;
        }
        try {
            String pin = HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256")
                            .digest(certificate.getPublicKey().getEncoded()));
            if (!pinned.contains(pin)) {
                throw new CertificateException("the node's certificate is not pinned: " + pin);
            }
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authority.getAcceptedIssuers();
    }

    // Nodes talk through engines alone.

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        throw withoutEngine();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        throw withoutEngine();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw withoutEngine();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw withoutEngine();
    }

    private static CertificateException withoutEngine() {
        return new CertificateException("certificates of nodes are judged on an SSLEngine only");
    }
}
