package io.penstock.jetstream.node.mqtt;

import io.penstock.broker.mqtt.port.Attach;
import io.penstock.broker.mqtt.port.MqttSession;
import io.penstock.broker.mqtt.port.MqttSessions;
import io.penstock.broker.mqtt.port.SessionListener;
import io.penstock.broker.options.MqttOptions;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.state.mqtt.MqttSessionTable;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Attaches this node's MQTT connections to their sessions. Any thread. */
public final class NodeSessions implements MqttSessions {
    private final GroupHosts hosts;
    private final Supplier<MqttOptions> options;
    private final ToLongFunction<String> maxConnections;
    private final Map<String, AccountLinks> accounts = new ConcurrentHashMap<>();
    private final AtomicLong connections = new AtomicLong();

    /** @param maxConnections an account's limit, or -1 for none */
    public NodeSessions(GroupHosts hosts, Supplier<MqttOptions> options, ToLongFunction<String> maxConnections) {
        this.hosts = hosts;
        this.options = options;
        this.maxConnections = maxConnections;
    }

    @Override
    public MqttSession attach(String account, Attach request, SessionListener listener) {
        AccountLinks links = accounts.computeIfAbsent(
                account,
                _ -> new AccountLinks(
                        hosts,
                        account,
                        options,
                        () -> MqttSessionTable.maxSessions(maxConnections.applyAsLong(account))));
        NodeSession session = new NodeSession(links, connections.incrementAndGet(), request, listener);
        links.loop().execute(() -> session.connect(request));
        return session;
    }
}
