package io.penstock.support.proxy;

import io.penstock.support.warmup.SelfRequests;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import org.eclipse.microprofile.config.Config;
import org.jboss.logging.Logger;

/**
 * Finds a request's client. Quarkus alone would believe the PROXY header of any peer, and the first entry of
 * {@code X-Forwarded-For}, which the client can write. Thread-safe.
 */
@Singleton
public class ClientAddresses {
    private static final Logger LOG = Logger.getLogger(ClientAddresses.class);
    private static final String PROXY_PROTOCOL = "quarkus.http.proxy.use-proxy-protocol";

    private final Balancers balancers;
    private final boolean proxyProtocol;
    private final boolean forwarding;
    private final SelfRequests self;

    ClientAddresses(Config config, SelfRequests self) {
        this.self = self;
        balancers = Balancers.of(
                config.getOptionalValues(Balancers.KEY, String.class).orElse(List.of()));
        proxyProtocol = flag(config, PROXY_PROTOCOL, false);
        forwarding = flag(config, "quarkus.http.proxy.proxy-address-forwarding", false)
                && flag(
                        config,
                        "quarkus.http.proxy.allow-x-forwarded",
                        !flag(config, "quarkus.http.proxy.allow-forwarded", false));
        if (proxyProtocol
                && (balancers.networks().isEmpty() || !balancers.others().isEmpty())) {
            throw new ConfigurationException(PROXY_PROTOCOL + " needs the balancers in " + Balancers.KEY
                    + " as IP addresses or networks such as 10.0.0.0/24, without ports or host names");
        }
    }

    private static boolean flag(Config config, String key, boolean otherwise) {
        return config.getOptionalValue(key, Boolean.class).orElse(otherwise);
    }

    void guard(@Observes Router router) {
        if (proxyProtocol) {
            router.route().order(Integer.MIN_VALUE).handler(this::admit);
        }
    }

    private void admit(RoutingContext routing) {
        // The connection reports the header's address; only its channel knows the real peer.
        InetSocketAddress peer = routing.request().connection() instanceof ConnectionBase connection
                        && connection.channel().remoteAddress() instanceof InetSocketAddress socket
                ? socket
                : null;
        if (peer != null && (balancers.contains(peer.getAddress()) || self.isClient(peer))) {
            routing.next();
        } else {
            LOG.debugf("a PROXY header from %s is refused: it is not in %s", peer, Balancers.KEY);
            routing.response()
                    .setStatusCode(403)
                    .putHeader("Content-Type", "text/plain")
                    .end("The PROXY protocol is accepted only from listed balancers.\n")
                    .onComplete(_ -> routing.request().connection().close());
        }
    }

    /** The client's IP address, or null when the connection has none. */
    public String of(HttpServerRequest request) {
        SocketAddress reported = request.remoteAddress();
        SocketAddress peer = request.connection().remoteAddress();
        if (reported == null || peer == null || peer.hostAddress() == null) {
            return null;
        }
        if (!forwarding) {
            return reported.hostAddress();
        }
        InetAddress socket = InetAddress.ofLiteral(peer.hostAddress());
        // Quarkus also knows balancers by host name. It reports another address only if it found the peer listed.
        boolean listed = balancers.contains(socket) || !Objects.equals(reported.hostAddress(), peer.hostAddress());
        return listed
                ? balancers
                        .client(socket, request.headers().getAll("X-Forwarded-For"))
                        .getHostAddress()
                : peer.hostAddress();
    }
}
