package io.penstock.broker.route;

import io.netty.handler.ssl.SslHandler;
import io.penstock.broker.TlsOptions;
import io.penstock.broker.tls.Authorities;
import io.penstock.broker.tls.TlsEndpoint;

/**
 * TLS between nodes, for routes and peer links alike: each side shows its certificate, who dials checks that it is for the
 * address it dialled, and both ask {@link NodeCertificates}. Immutable.
 */
public final class NodeTls {
    private final TlsEndpoint endpoint;

    private NodeTls(TlsEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    /**
     * Reads the files of {@code cluster.tls}; null when there is no such block.
     *
     * @throws IllegalArgumentException naming the files that cannot be used
     */
    public static NodeTls of(ClusterOptions cluster) {
        TlsOptions options = cluster.tls();
        if (options == null) {
            return null;
        }
        try {
            return new NodeTls(
                    new TlsEndpoint(options, new NodeCertificates(Authorities.of(options.caFile()), cluster)));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("cluster.tls cannot be used: " + e.getMessage(), e);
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
