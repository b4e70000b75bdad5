package io.penstock.broker.cluster;

import io.penstock.broker.context.OwnAddresses;
import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.options.WebSocketOptions;
import java.net.InetSocketAddress;
import java.util.List;

/** Where clients can connect to this node. */
final class ClientUrls {
    private ClientUrls() {}

    /** {@code host:port} of this node's clients, as others are to tell theirs. */
    static List<String> own(BrokerOptions options, InetSocketAddress bound) {
        return bound == null ? List.of() : OwnAddresses.of(options.clientAdvertise(), options.host(), bound);
    }

    static List<String> ownWebSocket(BrokerOptions options, InetSocketAddress bound) {
        WebSocketOptions webSocket = options.webSocket();
        return webSocket == null || bound == null
                ? List.of()
                : OwnAddresses.of(webSocket.advertise(), webSocket.host(), bound);
    }
}
