package io.penstock.server;

import io.penstock.broker.Broker;
import io.penstock.broker.options.MqttOptions;
import io.penstock.broker.options.ProxyProtocol;
import io.penstock.server.config.ServerOptions;
import io.penstock.server.log.ServerLog;
import java.net.InetSocketAddress;
import java.util.Locale;

/** Says in the log where a node listens. */
final class ListenerLog {
    private ListenerLog() {}

    static void print(ServerLog log, Broker broker, ServerOptions options) {
        InetSocketAddress clients = broker.clientAddress();
        log.info("Listening for client connections on "
                + hostPort(options.broker().host(), clients));
        if (options.broker().tls() != null) {
            log.info("TLS " + (options.broker().allowNonTls() ? "available" : "required") + " for client connections");
        }
        ProxyProtocol proxy = options.broker().proxyProtocol();
        proxy.listeners().stream()
                .sorted()
                .forEach(listener ->
                        log.info("PROXY protocol enabled for " + listener.name().toLowerCase(Locale.ROOT)
                                + " connections from " + proxy.trusted().networks()));
        InetSocketAddress cluster = broker.clusterAddress();
        if (cluster != null) {
            log.info("Cluster name is "
                    + (options.clusterName() == null ? "not set; any other is met" : options.clusterName()));
            log.info("Listening for route connections on "
                    + hostPort(options.broker().cluster().host(), cluster));
        }
        InetSocketAddress gateway = broker.regions().address();
        if (gateway != null) {
            log.info("Gateway name is " + broker.regions().own());
            log.info("Listening for gateways connections on "
                    + hostPort(options.broker().gateway().host(), gateway));
        }
        InetSocketAddress leaves = broker.leaves().address();
        if (leaves != null) {
            log.info("Listening for leafnode connections on "
                    + hostPort(options.broker().leaves().listener().host(), leaves));
        }
        MqttOptions mqtt = options.broker().mqtt();
        if (mqtt != null) {
            log.info("Listening for MQTT clients on " + (mqtt.tls() == null ? "mqtt://" : "tls://")
                    + hostPort(mqtt.host(), broker.mqttAddress()));
        }
        InetSocketAddress webSocket = broker.webSocketAddress();
        if (webSocket != null) {
            String scheme = options.broker().webSocket().tls() == null ? "ws" : "wss";
            log.info("Listening for websocket clients on " + scheme + "://"
                    + hostPort(options.broker().webSocket().host(), webSocket));
        }
    }

    /** The host as configured, the port as bound. */
    static String hostPort(String host, InetSocketAddress bound) {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + bound.getPort();
    }
}
