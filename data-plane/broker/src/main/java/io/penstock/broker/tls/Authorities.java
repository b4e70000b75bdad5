package io.penstock.broker.tls;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Verifies a peer's certificate by the rules of nats-server: a valid path to one of the authorities, through the
 * intermediates shown in any order, with an extended key usage that permits the peer's role. Unlike the runtime's own
 * trust manager, this one does not judge the key usage bits of the peer's certificate.
 *
 * <p>This is a plain {@link X509TrustManager} on purpose: the runtime then adds the check of the host name.
 */
public final class Authorities implements X509TrustManager {
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USAGE = "2.5.29.37.0";

    private final List<X509Certificate> roots;

    private Authorities(List<X509Certificate> roots) {
        this.roots = roots;
    }

    /**
     * @param file null for the authorities of the system
     * @throws IllegalArgumentException naming the file that cannot be used
     */
    public static Authorities of(Path file) {
        if (file != null) {
            return new Authorities(PemFiles.authorities(file));
        }
        try {
            TrustManagerFactory system = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            system.init((KeyStore) null);
            return new Authorities(List.of(((X509TrustManager) system.getTrustManagers()[0]).getAcceptedIssuers()));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("tls: the system's authorities cannot be read; set ca_file", e);
        }
    }

    /** Trusts nobody: for a listener that asks for no certificate. */
    public static Authorities none() {
        return new Authorities(List.of());
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        verify(chain, CLIENT_AUTH);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        verify(chain, SERVER_AUTH);
    }

    private void verify(X509Certificate[] chain, String usage) throws CertificateException {
        X509Certificate own = chain[0];
        own.checkValidity();
        requireUsage(own, usage);
        if (!roots.contains(own)) {
            for (Certificate link : path(chain)) {
                requireUsage((X509Certificate) link, usage);
            }
        }
    }

    private List<? extends Certificate> path(X509Certificate[] chain) throws CertificateException {
        Set<TrustAnchor> anchors = roots.stream()
                .filter(Authorities::maySign)
                .map(root -> new TrustAnchor(root, null))
                .collect(Collectors.toSet());
        X509CertSelector target = new X509CertSelector();
        target.setCertificate(chain[0]);
        try {
            PKIXBuilderParameters parameters = new PKIXBuilderParameters(anchors, target);
            parameters.setRevocationEnabled(false);
            parameters.addCertStore(
                    CertStore.getInstance("Collection", new CollectionCertStoreParameters(List.of(chain))));
            return CertPathBuilder.getInstance("PKIX")
                    .build(parameters)
                    .getCertPath()
                    .getCertificates();
        } catch (GeneralSecurityException e) {
            throw new CertificateException(
                    "the certificate of " + chain[0].getSubjectX500Principal() + " is not signed by a valid authority"
                            + " of ca_file: its issuer is " + chain[0].getIssuerX500Principal(),
                    e);
        }
    }

    @SuppressWarnings("JavaUtilDate") // the type that certificates use
    private static boolean maySign(X509Certificate root) {
        Date now = new Date();
        boolean authority = root.getVersion() < 3 || root.getBasicConstraints() >= 0;
        return authority && !now.before(root.getNotBefore()) && !now.after(root.getNotAfter());
    }

    private static void requireUsage(X509Certificate certificate, String usage) throws CertificateException {
        List<String> usages = certificate.getExtendedKeyUsage();
        if (usages != null && !usages.contains(usage) && !usages.contains(ANY_USAGE)) {
            throw new CertificateException("the extended key usage of " + certificate.getSubjectX500Principal()
                    + " does not include " + (usage.equals(CLIENT_AUTH) ? "clientAuth" : "serverAuth"));
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return roots.toArray(X509Certificate[]::new);
    }
}
