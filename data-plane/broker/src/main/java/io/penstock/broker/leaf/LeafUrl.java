package io.penstock.broker.leaf;

import io.netty.util.NetUtil;
import io.penstock.broker.route.RouteAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Set;

/**
 * Where a hub listens for leaf nodes.
 *
 * @param tlsName the host that its certificate must name
 * @param tls whether the scheme asks for TLS
 * @param path of a WebSocket URL, without a slash at its end
 */
public record LeafUrl(RouteAddress address, String tlsName, boolean tls, boolean webSocket, String path) {
    private static final Set<String> SCHEMES = Set.of("nats-leaf", "leaf", "nats", "nats-route", "tls", "ws", "wss");

    /** @throws IllegalArgumentException with what is wrong, without the secret */
    public static LeafUrl parse(String url) {
        URI uri;
        try {
            uri = new URI(url.strip());
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("error parsing leafnode url: " + e.getReason(), e);
        }
        String scheme = uri.getScheme() == null ? "" : uri.getScheme().toLowerCase(Locale.ROOT);
        if (!SCHEMES.contains(scheme) || uri.getHost() == null || uri.getPort() > 65_535) {
            throw new IllegalArgumentException(
                    "error parsing leafnode url: it must read nats-leaf://host:port, or begin with tls://, ws:// or wss://");
        }
        RouteAddress read = RouteAddress.parse(url);
        int port = uri.getPort() < 0 ? LeafListener.DEFAULT_PORT : uri.getPort();
        return new LeafUrl(
                new RouteAddress(read.host(), port, read.user(), read.password()),
                read.host(),
                scheme.equals("tls") || scheme.equals("wss"),
                scheme.startsWith("ws"),
                uri.getRawPath().replaceAll("/+$", ""));
    }

    /** Another node of the same hub, which its INFO named as {@code host:port}; null when that is no address. */
    public LeafUrl discovered(String hostPort) {
        RouteAddress other;
        try {
            other = parse("nats-leaf://" + hostPort).address();
        } catch (IllegalArgumentException _) {
            return null;
        }
        // Hubs name their nodes by IP address, and certificates rarely do.
        boolean numeric = NetUtil.createByteArrayFromIpAddressString(other.host()) != null;
        return new LeafUrl(
                new RouteAddress(other.host(), other.port(), address.user(), address.password()),
                numeric ? tlsName : other.host(),
                tls,
                webSocket,
                path);
    }

    @Override
    public String toString() {
        return address.hostPort();
    }
}
