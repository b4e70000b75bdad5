package io.penstock.broker.route;

import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.penstock.broker.TlsOptions;
import java.io.File;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/**
 * TLS between nodes, for routes and peer links alike: each side shows its certificate, who dials checks that it is for the
 * address it dialled, and both ask {@link NodeCertificates}. Immutable.
 */
public final class NodeTls {
    private final TlsOptions options;
    private final SslContext accepting;
    private final SslContext dialling;

    private NodeTls(TlsOptions options, SslContext accepting, SslContext dialling) {
        this.options = options;
        this.accepting = accepting;
        this.dialling = dialling;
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
        File chain = options.certificates().getFirst().certFile().toFile();
        File key = options.certificates().getFirst().keyFile().toFile();
        try {
            NodeCertificates trust = NodeCertificates.of(cluster);
            SslContextBuilder server = SslContextBuilder.forServer(chain, key).clientAuth(ClientAuth.REQUIRE);
            SslContextBuilder client =
                    SslContextBuilder.forClient().keyManager(chain, key).endpointIdentificationAlgorithm("HTTPS");
            return new NodeTls(
                    options, build(server.trustManager(trust), options), build(client.trustManager(trust), options));
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "cluster.tls: certificate " + chain + " with key " + key
                            + (options.caFile() == null ? "" : " and authority " + options.caFile())
                            + " cannot be used: " + e.getMessage(),
                    e);
        }
    }

    private static SslContext build(SslContextBuilder builder, TlsOptions options) throws SSLException {
        builder.sslProvider(SslProvider.JDK);
        if (!options.protocols().isEmpty()) {
            builder.protocols(options.protocols());
        }
        if (!options.cipherSuites().isEmpty()) {
            builder.ciphers(options.cipherSuites());
        }
        return builder.build();
    }

    /** For a connection that another node opened. */
    public SslHandler accepting(Channel channel) {
        return timed(accepting.newHandler(channel.alloc()));
    }

    /** For a connection to this host, which its certificate must name. */
    public SslHandler dialling(Channel channel, String host, int port) {
        return timed(dialling.newHandler(channel.alloc(), host, port));
    }

    private SslHandler timed(SslHandler handler) {
        handler.setHandshakeTimeout(options.timeout().toMillis(), TimeUnit.MILLISECONDS);
        return handler;
    }
}
