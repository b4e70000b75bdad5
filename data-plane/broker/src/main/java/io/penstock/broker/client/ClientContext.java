package io.penstock.broker.client;

import io.penstock.broker.ConnectionType;
import io.penstock.broker.account.JetStreamListeners;
import io.penstock.broker.context.NodeState;
import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.options.MqttOptions;
import io.penstock.broker.options.WebSocketOptions;
import io.penstock.broker.routing.Routers;
import java.time.Duration;

/** What the client connections of one broker share. */
public record ClientContext(
        NodeState node,
        Routers routers,
        ClientRegistry clients,
        ClientAccess access,
        ServerInfo serverInfo,
        JetStreamListeners jetStream) {

    public BrokerOptions options() {
        return node.options();
    }

    public Duration pingInterval(ConnectionType type) {
        WebSocketOptions webSocket = options().webSocket();
        boolean own = type == ConnectionType.WEBSOCKET && webSocket != null && webSocket.pingInterval() != null;
        return own ? webSocket.pingInterval() : options().pingInterval();
    }

    public Duration authTimeout(ConnectionType type) {
        MqttOptions mqtt = options().mqtt();
        if (type.isMqtt() && mqtt != null && mqtt.authTimeout() != null) {
            return mqtt.authTimeout();
        }
        WebSocketOptions webSocket = options().webSocket();
        boolean own = type == ConnectionType.WEBSOCKET && webSocket != null && webSocket.authTimeout() != null;
        return own ? webSocket.authTimeout() : options().authTimeout();
    }
}
