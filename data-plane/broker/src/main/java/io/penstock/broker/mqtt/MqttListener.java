package io.penstock.broker.mqtt;

import io.netty.channel.Channel;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.ConnectionType;
import io.penstock.broker.client.ClientContext;
import io.penstock.broker.client.ProxyStart;
import io.penstock.broker.client.TlsStart;
import io.penstock.broker.client.UserConnection;
import io.penstock.broker.mqtt.port.MqttSessions;
import io.penstock.broker.options.ProxyProtocol;
import io.penstock.broker.transport.ChannelSettings;
import io.penstock.broker.transport.LoopLane;
import io.penstock.broker.transport.TlsContexts;
import java.net.InetSocketAddress;
import java.util.List;

/** Accepts MQTT connections. On the connections' loops. */
public final class MqttListener {
    private final ClientContext context;
    private final MqttSessions sessions;

    public MqttListener(ClientContext context, MqttSessions sessions) {
        this.context = context;
        this.sessions = sessions;
    }

    /** Takes a socket of the MQTT port. */
    public void accept(Channel channel, LoopLane lane) {
        ChannelSettings.apply(channel, lane);
        InetSocketAddress peer = (InetSocketAddress) channel.remoteAddress();
        ConnectionInfo info = new ConnectionInfo(
                context.node().nextId(),
                ConnectionKind.CLIENT,
                ConnectionType.MQTT,
                peer.getAddress().getHostAddress(),
                peer.getPort(),
                null,
                false,
                null,
                null,
                List.of(),
                context.options().mqtt().noAuthUser());
        UserConnection connection = open(channel, lane, info);
        if (!context.clients().admit(connection)) {
            return;
        }
        if (context.options().proxyProtocol().appliesTo(ProxyProtocol.Listener.MQTT, peer.getAddress())) {
            ProxyStart.begin(connection);
        }
        TlsContexts tls = context.access().mqttTls();
        if (tls == null) {
            connection.start();
        } else {
            TlsStart.beginAtOnce(connection, tls, connection::start);
        }
    }

    /** Puts the protocol at the end of a channel's pipeline. The caller admits and starts the connection. */
    public UserConnection open(Channel channel, LoopLane lane, ConnectionInfo info) {
        MqttConnection connection = new MqttConnection(context, sessions, lane, channel, info);
        channel.pipeline().addLast("client", new MqttInput(connection));
        return connection;
    }
}
