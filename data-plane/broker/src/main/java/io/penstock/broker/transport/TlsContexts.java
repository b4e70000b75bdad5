package io.penstock.broker.transport;

import io.netty.handler.ssl.SslHandler;
import io.penstock.broker.tls.Authorities;
import io.penstock.broker.tls.TlsEndpoint;
import io.penstock.broker.tls.TlsOptions;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;

/** TLS material of one listener, read once and replaced whole on reload. */
public final class TlsContexts {
    private final TlsOptions options;
    private final TlsEndpoint endpoint;
    private final TlsEndpoint.PeerCertificate asked;
    private long second;
    private long inSecond;

    private TlsContexts(TlsOptions options, TlsEndpoint endpoint, TlsEndpoint.PeerCertificate asked) {
        this.options = options;
        this.endpoint = endpoint;
        this.asked = asked;
    }

    /** @throws IllegalArgumentException naming the file that cannot be used */
    public static TlsContexts of(TlsOptions options) {
        if (!options.verify() && !options.requestCertificate()) {
            return new TlsContexts(
                    options, new TlsEndpoint(options, Authorities.none()), TlsEndpoint.PeerCertificate.NONE);
        }
        return new TlsContexts(
                options,
                new TlsEndpoint(options, Authorities.of(options.caFile())),
                options.verify() ? TlsEndpoint.PeerCertificate.REQUIRED : TlsEndpoint.PeerCertificate.OPTIONAL);
    }

    public TlsOptions options() {
        return options;
    }

    /** A handler for one connection. */
    public SslHandler handler() {
        return endpoint.accepting(asked);
    }

    /** Whether one more handshake fits into this second's rate. */
    public synchronized boolean admits(long nowSeconds) {
        if (options.connectionRateLimit() <= 0) {
            return true;
        }
        if (nowSeconds != second) {
            second = nowSeconds;
            inSecond = 0;
        }
        return ++inSecond <= options.connectionRateLimit();
    }

    /** Whether the peer's certificate is among those pinned; no pins mean any. */
    public boolean isPinned(List<X509Certificate> chain) {
        Set<String> pins = options.pinnedCertificates();
        return pins.isEmpty() || (!chain.isEmpty() && pins.contains(TlsEndpoint.pin(chain.getFirst())));
    }
}
