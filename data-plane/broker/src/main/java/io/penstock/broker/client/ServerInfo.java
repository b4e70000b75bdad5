package io.penstock.broker.client;

import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.ConnectionType;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.context.NodeState;
import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.options.WebSocketOptions;
import io.penstock.broker.tls.TlsOptions;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Function;

/** Puts together what a connection is told about the server. */
public final class ServerInfo {
    private final NodeState node;
    private final ClientAccess access;
    private final Function<ConnectionType, List<String>> connectUrls;

    /** @param connectUrls where else clients of a type can connect */
    public ServerInfo(NodeState node, ClientAccess access, Function<ConnectionType, List<String>> connectUrls) {
        this.node = node;
        this.access = access;
        this.connectUrls = connectUrls;
    }

    /** @param boundTo account the client is told it is bound to, or null */
    byte[] line(ClientConnection connection, int maxPayload, boolean lameDuck, LocalAccount boundTo) {
        return line(
                connection,
                maxPayload,
                lameDuck,
                boundTo,
                connectUrls.apply(connection.info().type()));
    }

    /** An INFO that names no other node, so that the client forgets those that it has learnt. */
    byte[] withoutOthers(ClientConnection connection) {
        return line(connection, connection.login.maxPayload(), false, null, List.of());
    }

    private byte[] line(
            ClientConnection connection, int maxPayload, boolean lameDuck, LocalAccount boundTo, List<String> others) {
        BrokerOptions options = node.options();
        ConnectionInfo info = connection.info();
        boolean webSocket = info.type() == ConnectionType.WEBSOCKET;
        WebSocketOptions ws = options.webSocket();
        TlsOptions tls = webSocket ? ws.tls() : options.tls();
        boolean optional = tls != null && !webSocket && options.allowNonTls();
        InetSocketAddress address = webSocket ? node.webSocketAddress() : node.clientAddress();
        String advertised = webSocket ? ws.advertise() : options.clientAdvertise();
        String host = webSocket ? ws.host() : options.host();
        int port = address == null ? (webSocket ? ws.port() : options.port()) : address.getPort();
        // Before the PROXY header it would be the balancer's address.
        String clientIp = ProxyStart.isWaiting(connection.channel().pipeline()) ? null : info.remoteHost();
        return new InfoJson(
                        node.identity(),
                        advertised == null ? host : hostOf(advertised),
                        advertised == null ? port : portOf(advertised, port),
                        options.headers(),
                        access.authenticator().announcesAuthentication(info.type()),
                        tls != null && !optional,
                        tls != null && tls.verify(),
                        optional,
                        maxPayload,
                        options.jetStream(),
                        info.id(),
                        clientIp,
                        info.nonce(),
                        others,
                        lameDuck,
                        boundTo == null ? null : boundTo.name(),
                        boundTo != null && boundTo.isSystem())
                .line();
    }

    private static String hostOf(String advertised) {
        int colon = advertised.lastIndexOf(':');
        return colon < 0 ? advertised : advertised.substring(0, colon);
    }

    private static int portOf(String advertised, int otherwise) {
        int colon = advertised.lastIndexOf(':');
        return colon < 0 ? otherwise : Integer.parseInt(advertised.substring(colon + 1));
    }
}
