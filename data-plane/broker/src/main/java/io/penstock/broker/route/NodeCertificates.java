package io.penstock.broker.route;

import io.penstock.broker.tls.CertificateNames;
import io.penstock.broker.tls.TlsEndpoint;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Set;
import javax.net.ssl.X509TrustManager;

/**
 * Which certificates are those of other nodes: signed by the authority, pinned if any are, and, of a node that
 * dials, with a name that {@link PeerAdmission#callerNames()} asks for. Judged within the handshake, so that nothing is
 * ever read from anybody else.
 */
final class NodeCertificates implements X509TrustManager {
    private final X509TrustManager authority;
    private final PeerAdmission admission;

    NodeCertificates(X509TrustManager authority, PeerAdmission admission) {
        this.authority = authority;
        this.admission = admission;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        authority.checkClientTrusted(chain, type);
        requirePinned(chain[0]);
        Set<CallerName> names = admission.callerNames();
        if (!names.isEmpty() && names.stream().noneMatch(name -> has(chain[0], name))) {
            throw new CertificateException("the certificate of " + chain[0].getSubjectX500Principal()
                    + " does not have the name that " + admission.block() + ".tls asks for: " + names);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        authority.checkServerTrusted(chain, type);
        requirePinned(chain[0]);
    }

    private boolean has(X509Certificate certificate, CallerName name) {
        return switch (name) {
            case USER ->
                admission.user() != null && CertificateNames.match(certificate, Set.of(admission.user())) != null;
            case KNOWN_HOST ->
                admission.knownAddresses().stream()
                        .anyMatch(route -> CertificateNames.isForHost(certificate, route.host()));
        };
    }

    private void requirePinned(X509Certificate certificate) throws CertificateException {
        Set<String> pinned = admission.tls().pinnedCertificates();
        if (!pinned.isEmpty() && !pinned.contains(TlsEndpoint.pin(certificate))) {
            throw new CertificateException("the node's certificate is not pinned: " + TlsEndpoint.pin(certificate));
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authority.getAcceptedIssuers();
    }
}
