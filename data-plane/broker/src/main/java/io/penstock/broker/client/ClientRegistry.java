package io.penstock.broker.client;

import io.netty.channel.EventLoop;
import io.penstock.broker.Account;
import io.penstock.broker.AuthResult;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.Connection;
import io.penstock.broker.ConnectionSnapshot;
import io.penstock.broker.ConnectionType;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.context.EventListeners;
import io.penstock.broker.context.NodeState;
import io.penstock.broker.context.PublishPauses;
import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.ratelimit.RateLimit;
import io.penstock.broker.transport.ErrorText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The client connections of this node, open and lately closed, and what happens to them. Any thread. */
public final class ClientRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(ClientRegistry.class);
    private static final long ANNOUNCE_AFTER_MILLIS = 20;

    private final NodeState node;
    private final EventListeners events;
    private final EventLoop timer;
    private final ClientCounters counters = new ClientCounters();
    private final ClosedLog closed = new ClosedLog();
    private final Map<Long, UserConnection> connections = new ConcurrentHashMap<>();
    private final AtomicBoolean announcing = new AtomicBoolean();

    /** Sockets of clients, including those whose connection has ended and that still send their last bytes. */
    private final AtomicLong openChannels = new AtomicLong();

    public ClientRegistry(NodeState node, EventListeners events, EventLoop timer) {
        this.node = node;
        this.events = events;
        this.timer = timer;
    }

    /** Takes a new connection in; false when there are too many, and it is being closed. */
    public boolean admit(UserConnection connection) {
        counters.totalConnections.increment();
        openChannels.incrementAndGet();
        connection.channel().closeFuture().addListener(ignored -> openChannels.decrementAndGet());
        int most = node.options().maxConnections();
        if (most >= 0 && connections.size() >= most) {
            if (connection instanceof ClientConnection nats && nats.type() == ConnectionType.WEBSOCKET) {
                nats.session.greet();
            }
            connection.close(ClosedReason.MAX_CONNECTIONS_EXCEEDED, ErrorText.CONNECTIONS);
            return false;
        }
        connections.put(connection.id(), connection);
        LOG.debug("{} - Client connection created", connection.label());
        return true;
    }

    public void connected(AccountConnection connection) {
        connection.log("connected to account {}", connection.account().name());
        events.tell(listener -> listener.connected(connection));
        events.tell(listener -> listener.accountConnectionsChanged(connection.account()));
    }

    public void authenticationFailed(AccountConnection connection, AuthResult.Rejected rejected) {
        counters.authenticationErrors.increment();
        connection.log("authentication failed: {}", rejected.detail());
        events.tell(listener -> listener.authenticationFailed(connection, rejected));
    }

    /** Reports a refusal to a user of the account. */
    public void refused(Account account, AccountConnection connection, String error) {
        events.tell(listener -> listener.refused(account, connection, error));
    }

    void rateLimited(Account account, AccountConnection connection, RateLimit limit) {
        LOG.info("cid:{} of account {} is rate limited: {}", connection.id(), account.name(), limit.describe());
        events.tell(listener -> listener.rateLimited(account, connection, limit));
    }

    void slowConsumer(UserConnection connection, ClosedReason reason) {
        boolean pending = reason != ClosedReason.SLOW_CONSUMER_WRITE_DEADLINE;
        (pending ? counters.slowPending : counters.slowDeadline).increment();
        LocalAccount account = connection.login.account();
        if (account != null) {
            account.countSlowConsumer();
        }
        LOG.info("cid:{} is a slow consumer: {}", connection.id(), reason);
        events.tell(listener -> listener.slowConsumer(connection, reason));
    }

    /** A connection came to its end; its account is still set. */
    public void ended(UserConnection connection, ClosedReason reason) {
        connections.remove(connection.id(), connection);
        BrokerOptions options = node.options();
        // The control plane opens and closes many connections, which would push the tenants' out of the list.
        if (reason != ClosedReason.CLIENT_CLOSED
                || connection.account() == null
                || !connection.identity().management()) {
            closed.add(
                    Snapshots.ofClosed(connection, reason),
                    options.maxClosedClients(),
                    options.maxSubscriptionMemory() / 4);
        }
        connection.log("Client connection closed: {}", reason.text());
        if (connection.account() != null) {
            events.tell(listener -> listener.disconnected(connection, reason));
        }
    }

    private void closeExcess(int most) {
        if (most < 0 || connections.size() <= most) {
            return;
        }
        connections.keySet().stream().sorted().skip(most).map(connections::get).forEach(excess -> {
            if (excess != null) {
                excess.close(ClosedReason.MAX_CONNECTIONS_EXCEEDED, ErrorText.CONNECTIONS);
            }
        });
    }

    /** Applies the node's options to all connections, and closes those that the options no longer allow. */
    public void reload(ClientAccess access) {
        connections.values().forEach(UserConnection::reload);
        closeExcess(node.options().maxConnections());
        for (UserConnection connection : connections.values()) {
            if (access.isUnpinned(connection.info())) {
                connection.close(ClosedReason.TLS_HANDSHAKE_FAILURE);
            }
        }
    }

    /** Tells clients where else they can connect; many changes at once are told once. */
    public void announceUrls() {
        if (announcing.compareAndSet(false, true)) {
            var _ = timer.schedule(this::announce, ANNOUNCE_AFTER_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void announce() {
        announcing.set(false);
        boolean lameDuck = node.isLameDuck();
        connections.values().forEach(one -> one.updateInfo(lameDuck));
    }

    public ClientCounters counters() {
        return counters;
    }

    public boolean hasOpenSockets() {
        return openChannels.get() > 0;
    }

    public int size() {
        return connections.size();
    }

    public List<Connection> all() {
        return new ArrayList<>(connections.values());
    }

    /** The connection of this cid, or null. */
    public Connection find(long id) {
        return connections.get(id);
    }

    public List<ConnectionSnapshot> open(boolean withSubscriptions) {
        return connections.values().stream()
                .map(connection -> Snapshots.ofOpen(connection, withSubscriptions))
                .toList();
    }

    public List<ConnectionSnapshot> closed() {
        return closed.all();
    }

    PublishPauses pauses() {
        return node.pauses();
    }
}
