package io.penstock.broker.options;

import java.net.InetAddress;
import java.util.Set;

/** Which listeners read a PROXY header, and from which balancers. */
public record ProxyProtocol(TrustedProxies trusted, Set<Listener> listeners) {
    public static final ProxyProtocol OFF = new ProxyProtocol(TrustedProxies.NONE, Set.of());

    /** Named as in the configuration. */
    public enum Listener {
        CLIENT,
        WEBSOCKET,
        LEAFNODES,
        MQTT
    }

    public ProxyProtocol {
        listeners = Set.copyOf(listeners);
    }

    public boolean appliesTo(Listener listener, InetAddress peer) {
        return listeners.contains(listener) && trusted.trusts(peer);
    }
}
