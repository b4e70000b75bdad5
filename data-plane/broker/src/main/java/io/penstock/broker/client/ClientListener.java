package io.penstock.broker.client;

import io.netty.channel.Channel;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.ConnectionType;
import io.penstock.broker.options.ProxyProtocol;
import io.penstock.broker.transport.ChannelSettings;
import io.penstock.broker.transport.LoopLane;
import io.penstock.broker.transport.TlsContexts;
import java.net.InetSocketAddress;
import java.util.List;

/** Takes TCP connections of clients into the broker. On the connections' loops. */
public final class ClientListener {

    private final ClientContext context;

    public ClientListener(ClientContext context) {
        this.context = context;
    }

    public void accept(Channel channel, LoopLane lane) {
        ChannelSettings.apply(channel, lane);
        InetSocketAddress peer = (InetSocketAddress) channel.remoteAddress();
        ConnectionInfo info = new ConnectionInfo(
                context.node().nextId(),
                ConnectionKind.CLIENT,
                ConnectionType.STANDARD,
                peer.getAddress().getHostAddress(),
                peer.getPort(),
                context.access().newNonce(),
                false,
                null,
                null,
                List.of(),
                null);
        ClientConnection connection = new ClientConnection(context, lane, channel, info);
        channel.pipeline().addLast("client", new ClientInput(connection));
        if (!context.clients().admit(connection)) {
            return;
        }
        if (context.options().proxyProtocol().appliesTo(ProxyProtocol.Listener.CLIENT, peer.getAddress())) {
            ProxyStart.begin(connection);
        }
        TlsContexts tls = context.access().clientTls();
        if (tls == null) {
            connection.session.start();
        } else {
            ClientSession session = connection.session;
            TlsStart.begin(connection, tls, context.options().allowNonTls(), session::greet, session::awaitConnect);
        }
    }
}
