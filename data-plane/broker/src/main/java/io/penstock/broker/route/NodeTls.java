package io.penstock.broker.route;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.penstock.broker.tls.Authorities;
import io.penstock.broker.tls.TlsEndpoint;
import io.penstock.broker.tls.TlsOptions;
import java.security.cert.X509Certificate;
import java.util.Set;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * TLS between nodes, for routes, peer links and gateways: each side shows its certificate, who dials checks that it is for the
 * address it dialled, and both ask {@link NodeCertificates}. Immutable.
 */
public final class NodeTls {
    private final TlsEndpoint endpoint;

    private NodeTls(TlsEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    /**
     * Reads the files of the block's {@code tls}; null when it has none.
     *
     * @throws IllegalArgumentException naming the files that cannot be used
     */
    public static NodeTls of(PeerAdmission admission) {
        TlsOptions options = admission.tls();
        if (options == null) {
            return null;
        }
        try {
            return new NodeTls(
                    new TlsEndpoint(options, new NodeCertificates(Authorities.of(options.caFile()), admission)));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(admission.block() + ".tls cannot be used: " + e.getMessage(), e);
        }
    }

    /** Whether the node on this open connection showed a key that {@code pinned_certs} no longer lists. */
    public static boolean isUnpinned(Channel channel, PeerAdmission admission) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        Set<String> pins = admission.tls() == null ? Set.of() : admission.tls().pinnedCertificates();
        if (pins.isEmpty() || handler == null || !handler.handshakeFuture().isSuccess()) {
            return false;
        }
        try {
            return !pins.contains(TlsEndpoint.pin(
                    (X509Certificate) handler.engine().getSession().getPeerCertificates()[0]));
        } catch (SSLPeerUnverifiedException _) {
            return true;
        }
    }

    /** For a connection that another node opened. */
    public SslHandler accepting() {
        return endpoint.accepting(TlsEndpoint.PeerCertificate.REQUIRED);
    }

    /** For a connection to this host, which its certificate must name. */
    public SslHandler dialling(String host, int port) {
        return endpoint.dialling(host, port);
    }
}
