package io.penstock.broker.client;

import io.netty.channel.Channel;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.ConnectionType;
import io.penstock.broker.tls.TlsOptions;
import io.penstock.broker.transport.ChannelSettings;
import io.penstock.broker.transport.LoopLane;
import io.penstock.broker.transport.TlsContexts;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;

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
        TlsContexts tls = context.access().clientTls();
        if (tls == null) {
            connection.session.start();
        } else {
            startTls(connection, tls);
        }
    }

    private void startTls(ClientConnection connection, TlsContexts tls) {
        TlsOptions options = tls.options();
        boolean plainAllowed = context.options().allowNonTls();
        ClientSession session = connection.session;
        if (options.handshakeFirst() && options.handshakeFirstFallback().isZero()) {
            TlsStart start = install(connection, tls, false, session::start);
            start.expect();
        } else if (options.handshakeFirst()) {
            startWithFallback(connection, tls, plainAllowed);
        } else {
            TlsStart start = install(connection, tls, plainAllowed, session::awaitConnect);
            infoThenTls(connection, start, plainAllowed);
        }
    }

    /** The client has a moment to begin a handshake; then it is spoken to in the clear. */
    private void startWithFallback(ClientConnection connection, TlsContexts tls, boolean plainAllowed) {
        boolean[] told = new boolean[1];
        TlsStart start = install(connection, tls, plainAllowed, () -> {
            if (told[0]) {
                connection.session.awaitConnect();
            } else {
                connection.session.start();
            }
        });
        start.sniff();
        var _ = connection.lane.loop.schedule(
                () -> {
                    if (start.isSilent() && !connection.isClosed()) {
                        told[0] = true;
                        infoThenTls(connection, start, plainAllowed);
                    }
                },
                tls.options().handshakeFirstFallback().toMillis(),
                TimeUnit.MILLISECONDS);
    }

    private static void infoThenTls(ClientConnection connection, TlsStart start, boolean plainAllowed) {
        connection.session.sendInfo(false);
        // In the clear, so it must be past the place where TLS will stand.
        connection.flush();
        if (plainAllowed) {
            start.sniff();
        } else {
            start.expect();
        }
    }

    private static TlsStart install(
            ClientConnection connection, TlsContexts tls, boolean plainAllowed, Runnable onReady) {
        TlsStart start = new TlsStart(connection, tls, plainAllowed, onReady);
        connection.channel().pipeline().addBefore("client", "tls-start", start);
        return start;
    }
}
