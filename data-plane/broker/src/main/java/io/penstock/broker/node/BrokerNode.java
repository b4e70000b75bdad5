package io.penstock.broker.node;

import io.penstock.broker.AccountRegistry;
import io.penstock.broker.AuthResult;
import io.penstock.broker.Authenticator;
import io.penstock.broker.Broker;
import io.penstock.broker.BrokerEvents;
import io.penstock.broker.BrokerStats;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.Connection;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.ConnectionSnapshot;
import io.penstock.broker.ConnectionType;
import io.penstock.broker.InterestStats;
import io.penstock.broker.ServerIdentity;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.account.LocalRegistry;
import io.penstock.broker.client.ClientConnection;
import io.penstock.broker.client.ClientCounters;
import io.penstock.broker.client.ClientListener;
import io.penstock.broker.client.ClosedLog;
import io.penstock.broker.client.OpenAuthenticator;
import io.penstock.broker.client.ServerInfo;
import io.penstock.broker.client.Snapshots;
import io.penstock.broker.cluster.Mesh;
import io.penstock.broker.cluster.NoCluster;
import io.penstock.broker.metering.TrafficStats;
import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.options.WebSocketOptions;
import io.penstock.broker.route.ClusterView;
import io.penstock.broker.route.NodeDescription;
import io.penstock.broker.route.NodeTls;
import io.penstock.broker.route.RouteSnapshot;
import io.penstock.broker.transport.Acceptor;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.EventLoops;
import io.penstock.broker.transport.Lanes;
import io.penstock.broker.transport.TlsContexts;
import io.penstock.broker.websocket.WebSocketListener;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The broker: its loops, its accounts, its connections, and what they have in common. */
public final class BrokerNode implements Broker {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerNode.class);
    private static final int NONCE_BYTES = 11;
    private static final long STOP_MILLIS = 2000;
    /** Time for the last bytes of a closing route to leave. */
    private static final long LAST_WORD_MILLIS = 50;

    private static final long CLOSE_SECONDS = 5;
    private static final Duration TELL_AFTER = Duration.ofMillis(20);

    private volatile ServerIdentity identity;
    private final Vertx vertx;
    private final Lanes lanes;
    private final LocalRegistry registry;
    private final Mesh mesh;
    private final Acceptor clientListeners;
    private final Acceptor webSocketListeners;
    private final LameDuck lameDuck = new LameDuck(this);
    private final ClientCounters counters = new ClientCounters();
    private final ClosedLog closed = new ClosedLog();
    private final Map<Long, ClientConnection> connections = new ConcurrentHashMap<>();
    private final List<BrokerEvents> events = new CopyOnWriteArrayList<>();
    private final AtomicLong ids = new AtomicLong();
    /** Sockets of clients, including those whose connection has ended and that still send their last bytes. */
    private final AtomicLong openChannels = new AtomicLong();

    private final SecureRandom nonces = new SecureRandom();
    private final Instant started = Instant.now();
    private final AtomicBoolean tellScheduled = new AtomicBoolean();

    private volatile BrokerOptions options;

    private volatile String peerHost = "";
    private volatile int peerPort;
    private volatile Authenticator authenticator;
    private volatile InetSocketAddress clientAddress;
    private volatile InetSocketAddress webSocketAddress;
    private volatile TlsContexts clientTls;
    private volatile TlsContexts webSocketTls;

    private BrokerNode(BrokerOptions options, ServerIdentity identity) {
        this.options = options;
        this.identity = identity;
        this.vertx = EventLoops.vertx(options);
        this.lanes = EventLoops.lanes(vertx, options);
        this.registry = new LocalRegistry(this);
        this.mesh = options.cluster() == null ? null : new Mesh(this);
        this.registry.begin();
        this.authenticator = new OpenAuthenticator(registry.getOrCreate(AccountRegistry.GLOBAL));
        this.clientListeners = new Acceptor(vertx, lanes.loops());
        this.webSocketListeners = new Acceptor(vertx, lanes.loops());
    }

    /** A broker that does not listen yet. */
    public static Broker create(BrokerOptions options, ServerIdentity identity) {
        return new BrokerNode(options, identity);
    }

    @Override
    public ServerIdentity identity() {
        return identity;
    }

    @Override
    public BrokerOptions options() {
        return options;
    }

    @Override
    public AccountRegistry accounts() {
        return registry;
    }

    @Override
    public void setAuthenticator(Authenticator chosen) {
        authenticator = chosen;
    }

    @Override
    public void addEvents(BrokerEvents listener) {
        events.add(listener);
    }

    @Override
    public ClusterView cluster() {
        return mesh == null ? new NoCluster(describe()) : mesh;
    }

    /** Routes to other nodes, or null when this one stands alone. */
    public Mesh mesh() {
        return mesh;
    }

    /** What this node tells others of itself. */
    public NodeDescription describe() {
        return new NodeDescription(
                identity.name(),
                identity.id(),
                identity.cluster() == null ? "" : identity.cluster(),
                identity.version(),
                options.tags(),
                options.metadata(),
                options.jetStream(),
                peerHost,
                peerPort,
                identity.domain() == null ? "" : identity.domain());
    }

    @Override
    public void announcePeerLink(String host, int port) {
        peerHost = host;
        peerPort = port;
    }

    @Override
    public CompletionStage<Void> start() {
        try {
            loadTls(options);
        } catch (IllegalArgumentException e) {
            return Future.<Void>failedFuture(e).toCompletionStage();
        }
        EventLoops.watchDeadlines(lanes, options);
        return openClients()
                .compose(ignored -> openWebSockets())
                .compose(ignored -> mesh == null ? Future.succeededFuture() : mesh.start())
                .toCompletionStage();
    }

    private Future<Void> openClients() {
        if (options.port() < 0) {
            return Future.succeededFuture();
        }
        ClientListener listener = new ClientListener(this);
        return clientListeners
                .open("clients", options.host(), options.port(), listener::accept)
                .onSuccess(address -> clientAddress = address)
                .mapEmpty();
    }

    private Future<Void> openWebSockets() {
        WebSocketOptions webSocket = options.webSocket();
        if (webSocket == null) {
            return Future.succeededFuture();
        }
        WebSocketListener listener = new WebSocketListener(this);
        return webSocketListeners
                .open("WebSocket clients", webSocket.host(), webSocket.port(), listener::accept)
                .onSuccess(address -> webSocketAddress = address)
                .mapEmpty();
    }

    private void loadTls(BrokerOptions from) {
        WebSocketOptions webSocket = from.webSocket();
        TlsContexts client = from.tls() == null ? null : TlsContexts.of(from.tls());
        webSocketTls = webSocket == null || webSocket.tls() == null ? null : TlsContexts.of(webSocket.tls());
        clientTls = client;
    }

    @Override
    public InetSocketAddress clientAddress() {
        return clientAddress;
    }

    @Override
    public InetSocketAddress webSocketAddress() {
        return webSocketAddress;
    }

    @Override
    public InetSocketAddress clusterAddress() {
        return mesh == null ? null : mesh.address();
    }

    @Override
    public List<RouteSnapshot> routes(boolean withInterest) {
        return mesh == null ? List.of() : mesh.snapshots(withInterest);
    }

    @Override
    public List<String> clientUrls() {
        return mesh == null ? List.of() : mesh.urls().clients();
    }

    @Override
    public List<String> webSocketUrls() {
        return mesh == null ? List.of() : mesh.urls().webSockets();
    }

    /** What INFO names: nothing while there is nowhere else to go. */
    public List<String> announcedUrls(boolean webSocket) {
        if (mesh == null || !mesh.hasMetOthers() || options.cluster().noAdvertise()) {
            return List.of();
        }
        return webSocket ? mesh.urls().webSockets() : mesh.urls().clients();
    }

    /** Tells clients where else they can connect; many changes at once are told once. */
    public void tellClients() {
        if (tellScheduled.compareAndSet(false, true)) {
            schedule(TELL_AFTER, () -> {
                tellScheduled.set(false);
                boolean ldm = isLameDuck();
                connections.values().forEach(one -> one.onLoop(() -> one.session.urlsChanged(ldm)));
            });
        }
    }

    @Override
    public void renameCluster(String name) {
        ServerIdentity old = identity;
        identity = new ServerIdentity(
                old.id(), old.name(), old.version(), name, old.domain(), old.xkey(), old.productVersion());
    }

    @Override
    public void reload(BrokerOptions changed) {
        loadTls(changed);
        options = changed;
        if (mesh != null) {
            mesh.reload();
        }
        for (ClientConnection connection : connections.values()) {
            connection.applyOptions();
            connection.onLoop(() -> {
                connection.applyTrace();
                connection.session.refreshLimits(true);
            });
            connection.setPingInterval(pingInterval(connection.type()));
        }
        closeExcess(changed.maxConnections());
        closeUnpinned();
    }

    /** A key that is taken out of {@code pinned_certs} loses the connections it has. */
    private void closeUnpinned() {
        for (ClientConnection connection : connections.values()) {
            TlsContexts tls = connection.type() == ConnectionType.WEBSOCKET ? webSocketTls : clientTls;
            ConnectionInfo info = connection.info();
            if (tls != null && info.tls() && !tls.isPinned(info.peerCertificates())) {
                connection.close(ClosedReason.TLS_HANDSHAKE_FAILURE);
            }
        }
        if (mesh != null) {
            mesh.connections().stream()
                    .filter(route -> NodeTls.isUnpinned(route.channel(), options.cluster()))
                    .forEach(route -> route.close(ClosedReason.TLS_HANDSHAKE_FAILURE, null));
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

    @Override
    public CompletionStage<Void> lameDuck() {
        tell(BrokerEvents::lameDuckStarted);
        if (mesh != null) {
            mesh.lameDuck();
        }
        return lameDuck.start();
    }

    @Override
    public boolean isLameDuck() {
        return lameDuck.isActive();
    }

    Future<Void> unbind() {
        return Future.join(clientListeners.unbind(), webSocketListeners.unbind())
                .mapEmpty();
    }

    @Override
    public CompletionStage<Void> stop() {
        tell(BrokerEvents::stopping);
        return unbind().compose(ignored -> {
                    connections.values().forEach(connection -> connection.close(ClosedReason.SERVER_SHUTDOWN));
                    return awaitChannelsClosed(System.nanoTime());
                })
                .compose(ignored -> stopMesh(System.nanoTime()))
                .compose(ignored -> vertx.close())
                .toCompletionStage();
    }

    private Future<Void> stopMesh(long since) {
        if (mesh == null) {
            return Future.succeededFuture();
        }
        mesh.stop();
        return mesh.unbind().compose(ignored -> awaitMeshQuiet(since));
    }

    private Future<Void> awaitMeshQuiet(long since) {
        if (mesh.connections().isEmpty() || System.nanoTime() - since > TimeUnit.MILLISECONDS.toNanos(STOP_MILLIS)) {
            return vertx.timer(LAST_WORD_MILLIS).mapEmpty();
        }
        return vertx.timer(10).compose(ignored -> awaitMeshQuiet(since));
    }

    private Future<Void> awaitChannelsClosed(long since) {
        if (openChannels.get() == 0 || System.nanoTime() - since > TimeUnit.MILLISECONDS.toNanos(STOP_MILLIS)) {
            return Future.succeededFuture();
        }
        return vertx.timer(2).compose(ignored -> awaitChannelsClosed(since));
    }

    @Override
    public void close() {
        try {
            stop().toCompletableFuture().get(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("the broker did not stop cleanly", e);
        }
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        var _ = lanes.loops().getFirst().loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    // For connections.

    public Lanes lanes() {
        return lanes;
    }

    public VertxInternal vertx() {
        return (VertxInternal) vertx;
    }

    public LocalRegistry registry() {
        return registry;
    }

    public ClientCounters counters() {
        return counters;
    }

    public Authenticator authenticator() {
        return authenticator;
    }

    public TlsContexts clientTls() {
        return clientTls;
    }

    public TlsContexts webSocketTls() {
        return webSocketTls;
    }

    public long nextId() {
        return ids.incrementAndGet();
    }

    /** A text for the client to sign, or null when none is needed. */
    public String newNonce() {
        if (!authenticator.needsNonce()) {
            return null;
        }
        byte[] random = new byte[NONCE_BYTES];
        nonces.nextBytes(random);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(random);
    }

    public Duration pingInterval(ConnectionType type) {
        WebSocketOptions webSocket = options.webSocket();
        boolean own = type == ConnectionType.WEBSOCKET && webSocket != null && webSocket.pingInterval() != null;
        return own ? webSocket.pingInterval() : options.pingInterval();
    }

    public Duration authTimeout(ConnectionType type) {
        WebSocketOptions webSocket = options.webSocket();
        boolean own = type == ConnectionType.WEBSOCKET && webSocket != null && webSocket.authTimeout() != null;
        return own ? webSocket.authTimeout() : options.authTimeout();
    }

    /** @param boundTo account the client is told it is bound to, or null */
    public byte[] info(ClientConnection connection, int maxPayload, boolean ldm, LocalAccount boundTo) {
        return ServerInfo.line(this, connection, maxPayload, ldm, boundTo);
    }

    /** Takes a new connection in; false when there are too many, and it is being closed. */
    public boolean admit(ClientConnection connection) {
        counters.totalConnections.increment();
        openChannels.incrementAndGet();
        connection.channel().closeFuture().addListener(ignored -> openChannels.decrementAndGet());
        int most = options.maxConnections();
        if (most >= 0 && connections.size() >= most) {
            if (connection.type() == ConnectionType.WEBSOCKET) {
                connection.session.sendInfo(false);
            }
            connection.close(ClosedReason.MAX_CONNECTIONS_EXCEEDED, ErrorText.CONNECTIONS);
            return false;
        }
        connections.put(connection.id(), connection);
        LOG.debug("{} - Client connection created", connection.label());
        return true;
    }

    public void connected(ClientConnection connection) {
        log(connection, "connected to account {}", connection.account().name());
        tell(listener -> listener.connected(connection));
        accountConnectionsChanged((LocalAccount) connection.account());
    }

    public void accountConnectionsChanged(LocalAccount account) {
        tell(listener -> listener.accountConnectionsChanged(account));
    }

    public void authenticationFailed(ClientConnection connection, AuthResult.Rejected rejected) {
        counters.authenticationErrors.increment();
        log(connection, "authentication failed: {}", rejected.detail());
        tell(listener -> listener.authenticationFailed(connection, rejected.reason(), rejected.detail()));
    }

    public void slowConsumer(ClientConnection connection, ClosedReason reason) {
        boolean pending = reason == ClosedReason.SLOW_CONSUMER_PENDING_BYTES;
        (pending ? counters.slowPending : counters.slowDeadline).increment();
        LocalAccount account = connection.boundAccount();
        if (account != null) {
            account.slowConsumers.increment();
        }
        LOG.info("cid:{} is a slow consumer: {}", connection.id(), reason);
        tell(listener -> listener.slowConsumer(connection, reason));
    }

    /** A connection came to its end; its account is still set. */
    public void ended(ClientConnection connection, ClosedReason reason) {
        connections.remove(connection.id(), connection);
        closed.add(Snapshots.of(connection, Instant.now(), reason, true), options.maxClosedClients());
        log(connection, "Client connection closed: {}", reason.text());
        if (connection.account() != null) {
            tell(listener -> listener.disconnected(connection, reason));
        }
    }

    private void tell(Consumer<BrokerEvents> event) {
        for (BrokerEvents listener : events) {
            try {
                event.accept(listener);
            } catch (RuntimeException e) {
                LOG.error("a listener of broker events failed", e);
            }
        }
    }

    public void log(ClientConnection connection, String text, Object detail) {
        if (LOG.isDebugEnabled()) {
            LOG.debug("{} - " + text, connection.label(), detail);
        }
    }

    // For monitoring.

    @Override
    public List<Connection> connections() {
        return new ArrayList<>(connections.values());
    }

    @Override
    public Connection connection(long id) {
        return connections.get(id);
    }

    @Override
    public List<ConnectionSnapshot> openConnections(boolean withSubscriptions) {
        return connections.values().stream()
                .map(connection -> Snapshots.of(connection, null, null, withSubscriptions))
                .toList();
    }

    @Override
    public List<ConnectionSnapshot> closedConnections() {
        return closed.all();
    }

    @Override
    public BrokerStats stats() {
        return Snapshots.stats(this, started, connections.size(), TrafficStats.NONE);
    }

    @Override
    public Map<String, Long> queueLengths() {
        return EventLoops.queueLengths(lanes);
    }

    @Override
    public InterestStats interestStats(String account) {
        if (account == null) {
            return Snapshots.interest(registry.locals());
        }
        LocalAccount one = (LocalAccount) registry.find(account);
        return Snapshots.interest(one == null ? List.of() : List.of(one));
    }
}
