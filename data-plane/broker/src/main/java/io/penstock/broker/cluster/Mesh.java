package io.penstock.broker.cluster;

import io.netty.channel.Channel;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectionType;
import io.penstock.broker.account.ClusterInterest;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.context.OwnAddresses;
import io.penstock.broker.remote.ClusterLinks;
import io.penstock.broker.remote.RouteInput;
import io.penstock.broker.route.ClusterOptions;
import io.penstock.broker.route.ClusterView;
import io.penstock.broker.route.NodeDescription;
import io.penstock.broker.route.NodeTls;
import io.penstock.broker.route.RouteAddress;
import io.penstock.broker.route.RouteInfo;
import io.penstock.broker.route.RouteSnapshot;
import io.penstock.broker.route.RouteTotals;
import io.penstock.broker.routing.Interest;
import io.penstock.broker.routing.RemoteServer;
import io.penstock.broker.transport.Acceptor;
import io.penstock.broker.transport.ChannelSettings;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.LoopLane;
import io.vertx.core.Future;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The other nodes of the cluster. Who is there is decided on one event loop, the first; routes live on all of them.
 */
public final class Mesh implements ClusterView, ClusterInterest, ClusterLinks {
    private static final Logger LOG = LoggerFactory.getLogger(Mesh.class);
    private static final RemoteNode[] NOBODY = {};

    private final ClusterContext context;
    private final LoopLane lane;
    private final Acceptor listener;
    private final Dialer dials;
    private final MeshCounters counters = new MeshCounters();
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final Set<RouteConnection> connections = ConcurrentHashMap.newKeySet();

    /** The mesh's thread. */
    private final Map<String, RemoteNode> byId = new LinkedHashMap<>();

    private final Gossip gossip = new Gossip(byId.values());

    /** Names of nodes that listeners were told are gone because their hosts refuse; the mesh's thread. */
    private final Set<String> toldRefused = new HashSet<>();

    private volatile boolean stopped;
    private volatile boolean lameDuck;
    private volatile InetSocketAddress address;
    private volatile RouteCredentials admission;
    private volatile RouteInfo info;
    private volatile int expected;
    /** The other nodes of the configuration: by name, or by address until the name is known. */
    private volatile Set<String> configured = Set.of();
    /** Whether there has ever been another node. */
    private volatile boolean metOthers;

    /** Nodes with routes, for those who tell of interest. */
    private volatile RemoteNode[] active = NOBODY;

    private volatile Map<String, NodeDescription> nodes = Map.of();
    private volatile ConnectUrls urls = ConnectUrls.NONE;

    public Mesh(ClusterContext context) {
        this.context = context;
        this.lane = context.lanes().loops().getFirst();
        this.listener = new Acceptor(context.vertx(), context.lanes().loops());
        this.dials = new Dialer(this);
        ClusterOptions cluster = context.options().cluster();
        this.expected = 1
                + (int) cluster.routes().stream()
                        .map(RouteAddress::hostPort)
                        .distinct()
                        .filter(one -> !one.equals(cluster.host() + ":" + cluster.port()))
                        .count();
    }

    ClusterContext context() {
        return context;
    }

    LoopLane lane() {
        return lane;
    }

    ClusterOptions options() {
        return context.options().cluster();
    }

    MeshCounters counters() {
        return counters;
    }

    RouteInfo info() {
        return info;
    }

    public InetSocketAddress address() {
        return address;
    }

    // Life.

    /** Opens the listener and begins to dial; after the clients' listeners. */
    public Future<Void> start(boolean awaitsRoutes) {
        ClusterOptions cluster = options();
        try {
            admission = RouteCredentials.of(cluster);
        } catch (IllegalArgumentException e) {
            return Future.failedFuture(e);
        }
        return listener.open("routes", cluster.host(), cluster.port(), (channel, on) -> take(channel, on, null))
                .onSuccess(bound -> {
                    address = bound;
                    refreshInfo();
                    lane.loop.execute(this::begin);
                })
                .compose(_ -> awaitsRoutes ? dials.awaitFirstAttempts() : Future.succeededFuture());
    }

    private void begin() {
        dials.configure(options().routes());
        targetsChanged();
        long every = Math.max(1000, options().pingInterval().toMillis());
        var _ = lane.loop.scheduleAtFixedRate(gossip::introduceAll, every, every, TimeUnit.MILLISECONDS);
    }

    /** Takes over options that may change. */
    public void reload() {
        admission = RouteCredentials.of(options());
        refreshInfo();
        lane.loop.execute(() -> {
            dials.configure(options().routes());
            targetsChanged();
            gossip.announce(info);
            urlsChanged();
            connections.forEach(route -> route.onLoop(route::follow));
        });
        connections.stream()
                .filter(route -> NodeTls.isUnpinned(route.channel(), options()))
                .forEach(route -> route.close(ClosedReason.TLS_HANDSHAKE_FAILURE, null));
    }

    /** Tells the other nodes that clients should come no more. */
    public void lameDuck() {
        lameDuck = true;
        announce();
    }

    @Override
    public void announce() {
        refreshInfo();
        lane.loop.execute(() -> {
            gossip.announce(info);
            urlsChanged();
        });
    }

    /** Accepts no more routes; those there are stay. */
    public Future<Void> unbind() {
        return listener.unbind();
    }

    /** Closes all routes when what waits for them is sent. */
    public void stop() {
        stopped = true;
        lane.loop.execute(dials::stop);
        connections.forEach(route -> route.close(ClosedReason.SERVER_SHUTDOWN, null));
    }

    /** All routes, those of the greeting too. */
    public Set<RouteConnection> connections() {
        return connections;
    }

    private synchronized void refreshInfo() {
        info = OwnInfo.of(context, address, lameDuck);
    }

    /** Takes a socket in, of somebody who dialled or was dialled; on its loop. False when it is too late. */
    boolean take(Channel channel, LoopLane on, RouteDial dial) {
        if (stopped) {
            var _ = channel.close();
            return false;
        }
        ChannelSettings.apply(channel, on);
        RouteConnection route = new RouteConnection(this, on, channel, admission, dial);
        connections.add(route);
        var _ = route.ended.thenRun(() -> {
            connections.remove(route);
            counters.add(route);
        });
        channel.pipeline().addLast("route", new RouteInput(route, route.session.parser(), route::label, _ -> {}));
        route.session.start();
        return true;
    }

    // Who is there, on the mesh's thread.

    /** A route has introduced itself: it is opened or refused. */
    void register(RouteConnection route) {
        lane.loop.execute(() -> judge(route));
    }

    private void judge(RouteConnection route) {
        assert lane.checkCurrent();
        NodeDescription said = route.remote().node();
        if (stopped) {
            answer(route, ClosedReason.SERVER_SHUTDOWN, null);
        } else if (said.serverId().equals(context.identity().id())) {
            answer(route, ClosedReason.DUPLICATE_ROUTE, ErrorText.DUPLICATE_ROUTE);
        } else if (said.name().equals(context.identity().name())) {
            refuseName(route);
        } else {
            RemoteNode other = named(said.name());
            if (other != null && !other.id.equals(said.serverId())) {
                replaceOrRefuse(other, route);
            } else {
                admit(route);
            }
        }
    }

    private static void answer(RouteConnection route, ClosedReason reason, String error) {
        route.onLoop(() -> route.session.refuse(reason, error));
    }

    private void refuseName(RouteConnection route) {
        String name = route.remote().node().name();
        LOG.error("{} - rid:{} - Remote server has a duplicate name: \"{}\"", route.host(), route.id, name);
        answer(route, ClosedReason.DUPLICATE_SERVER_NAME, "Remote server has a duplicate name: \"" + name + "\"");
    }

    /**
     * Two processes of one name: the same node after a restart whose former connections have not been found dead yet, or
     * a mistake. Nobody but a restarted node can listen where the former one did.
     */
    private void replaceOrRefuse(RemoteNode known, RouteConnection route) {
        RouteInfo said = route.remote();
        boolean samePlace = said.port() == known.info.port() && said.host().equals(known.info.host());
        if (samePlace && !OwnAddresses.isAny(said.host())) {
            CompletableFuture<?>[] gone = known.open().stream()
                    .map(connection -> {
                        connection.close(ClosedReason.STALE_CONNECTION, null);
                        return connection.ended;
                    })
                    .toArray(CompletableFuture[]::new);
            var _ = CompletableFuture.allOf(gone).thenRun(() -> lane.loop.execute(() -> judge(route)));
            return;
        }
        known.probe(PROBE_MILLIS, context.node().pauseClock());
        refuseName(route);
    }

    private void admit(RouteConnection route) {
        RouteInfo said = route.remote();
        RemoteNode node = byId.computeIfAbsent(said.node().serverId(), id -> new RemoteNode(said, route.slots()));
        if (!node.slots.equals(route.slots())) {
            // Its options changed while routes were open; the rest follows as they close.
            answer(route, ClosedReason.DUPLICATE_ROUTE, ErrorText.DUPLICATE_ROUTE);
            return;
        }
        RouteConnection there = node.at(route.slot());
        if (there == null || there.isClosing()) {
            open(node, route);
            return;
        }
        boolean sameSide = there.dialler().equals(route.dialler());
        if (!sameSide && there.dialler().compareTo(route.dialler()) < 0) {
            // Both dialled at once: the one dialled by the lower id stays, on both sides.
            answer(route, ClosedReason.DUPLICATE_ROUTE, ErrorText.DUPLICATE_ROUTE);
            return;
        }
        there.close(ClosedReason.DUPLICATE_ROUTE, ErrorText.DUPLICATE_ROUTE);
        // Interest must never stand twice, or messages would go twice.
        var _ = there.ended.thenRun(() -> lane.loop.execute(() -> judge(route)));
    }

    private void open(RemoteNode node, RouteConnection route) {
        boolean first = route.slot() == 0;
        metOthers = true;
        node.set(route.slot(), route);
        if (node.hasCurrentInfo(route)) {
            node.info = route.remote();
        }
        activate();
        route.onLoop(route.session::open);
        if (first) {
            node.address = route.listenerAddress();
            gossip.introduce(node);
            learnt(node);
            urlsChanged();
        }
        if (node.isComplete() && !node.announced) {
            announce(node);
        }
    }

    /** So that this side dials too when the route is lost. */
    private void learnt(RemoteNode node) {
        if (node.address != null) {
            dials.learnt(node.id, node.name, node.address);
        }
    }

    private void announce(RemoteNode node) {
        node.announced = true;
        toldRefused.remove(node.name);
        LOG.info("Node {} is connected", node.name);
        refreshNodes();
        tell(one -> one.nodeUp(node.info.node()));
    }

    /** A route that had been put to {@link #register} has ended; from any thread. */
    void closed(RouteConnection route) {
        lane.loop.execute(() -> forget(route));
    }

    private void forget(RouteConnection route) {
        RemoteNode node = byId.get(route.remote().node().serverId());
        if (node == null || route.slot() >= node.slots.count() || node.at(route.slot()) != route) {
            return;
        }
        node.set(route.slot(), null);
        activate();
        if (node.isEmpty()) {
            byId.remove(node.id);
            activate();
            refreshNodes();
            urlsChanged();
            if (node.announced) {
                LOG.info("Node {} is gone", node.name);
                tell(one -> one.nodeDown(node.name, false));
            }
        }
        dials.lost(node);
    }

    /** Nobody listens any more where this node did. */
    void refused(String name) {
        if (named(name) == null && toldRefused.add(name)) {
            tell(one -> one.nodeDown(name, true));
        }
    }

    private RemoteNode named(String name) {
        for (RemoteNode node : byId.values()) {
            if (node.name.equals(name)) {
                return node;
            }
        }
        return null;
    }

    RemoteNode node(String id) {
        return id == null ? null : byId.get(id);
    }

    /** Whether a dialled node has the connection already that was dialled for; from any thread. */
    boolean isDuplicate(RouteInfo said, RouteDial dial) {
        for (RemoteNode node : active) {
            if (node.id.equals(said.node().serverId())) {
                RouteConnection there = dial.slot() < node.slots.count() ? node.at(dial.slot()) : null;
                return there != null && !there.isClosing();
            }
        }
        return false;
    }

    private void activate() {
        active = byId.values().stream().filter(node -> !node.isEmpty()).toArray(RemoteNode[]::new);
    }

    private void refreshNodes() {
        Map<String, NodeDescription> there = new LinkedHashMap<>();
        for (RemoteNode node : byId.values()) {
            if (node.announced) {
                there.put(node.name, node.info.node());
            }
        }
        nodes = Map.copyOf(there);
    }

    /** Which addresses lead back here, or to one node, may have become known. */
    void targetsChanged() {
        Set<String> others = new HashSet<>();
        for (Dialer.Target target : dials.targets()) {
            if (target.configured && !target.self) {
                others.add(target.nodeName == null ? target.address.hostPort() : target.nodeName);
            }
        }
        configured = Set.copyOf(others);
        expected = others.size() + 1;
    }

    /** Whether an address is that of this node's own listener, as far as can be seen without dialling it. */
    boolean isOwn(RouteAddress target) {
        InetSocketAddress bound = address;
        return bound != null
                && bound.getPort() == target.port()
                && OwnAddresses.reaches(target.host(), options().host());
    }

    // What nodes tell each other.

    /** INFO came on an open route: of the other side, or of a third node. From any thread. */
    void informed(RouteConnection route, RouteInfo said) {
        lane.loop.execute(() -> {
            RemoteNode node = byId.get(route.remote().node().serverId());
            if (node == null) {
                return;
            }
            boolean own = said.node().serverId().equals(node.id);
            if (own && !node.hasCurrentInfo(route)) {
                node.hear(node.info);
            } else if (own) {
                boolean changed = !said.node().equals(node.info.node());
                node.hear(said);
                urlsChanged();
                if (changed && node.announced) {
                    refreshNodes();
                    tell(one -> one.nodeUp(said.node()));
                }
            } else if (!said.gossip().isEmpty()
                    && !said.node().serverId().equals(context.identity().id())) {
                heardOf(said);
            }
        });
    }

    private void heardOf(RouteInfo said) {
        if (byId.containsKey(said.node().serverId())) {
            return;
        }
        try {
            RouteAddress there = RouteAddress.parse(said.gossip());
            if (!isOwn(there)) {
                dials.learnt(said.node().serverId(), said.node().name(), there);
            }
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "another node announced {} with an invalid address: {}",
                    said.node().name(),
                    e);
        }
    }

    private void urlsChanged() {
        if (context.regions() != null) {
            context.regions()
                    .peersChanged(byId.values().stream()
                            .map(node -> node.info.gateways())
                            .filter(Objects::nonNull)
                            .toList());
        }
        List<RouteInfo> all = new ArrayList<>(List.of(info));
        if (!options().noAdvertise()) {
            byId.values().forEach(node -> all.add(node.info));
        }
        ConnectUrls now = ConnectUrls.of(all);
        if (!now.equals(urls)) {
            urls = now;
            context.urlsChanged().run();
        }
    }

    /** The addresses that INFO names: none on a node that has always been alone. */
    public List<String> announcedUrls(ConnectionType type) {
        if (!metOthers || options().noAdvertise()) {
            return List.of();
        }
        return type == ConnectionType.WEBSOCKET ? urls.webSockets() : urls.clients();
    }

    public ConnectUrls urls() {
        return urls;
    }

    // Interest, from any thread.

    @Override
    public int servers() {
        return Math.max(expected, active.length + 1);
    }

    @Override
    public void interestChanged(Interest interest) {
        carrying(interest.account(), route -> route.feed.mark(interest));
    }

    @Override
    public void accountCreated(LocalAccount account) {
        carrying(account.name(), route -> route.onLoop(() -> route.interest.accountCreated(account)));
    }

    @Override
    public void forEachRoute(String account, Consumer<RemoteServer> action) {
        carrying(account, route -> {
            if (route.isUnrestricted()) {
                action.accept(route);
            }
        });
    }

    private void carrying(String account, Consumer<RouteConnection> action) {
        for (RemoteNode node : active) {
            RouteConnection route = node.at(node.slots.count() == 1 ? 0 : node.slots.of(account));
            if (route != null) {
                action.accept(route);
            }
        }
    }

    // The view.

    @Override
    public Map<String, NodeDescription> nodes() {
        return nodes;
    }

    @Override
    public int expectedNodes() {
        return expected;
    }

    @Override
    public int expectedJetStreamNodes() {
        Set<String> named = configured;
        long plain = nodes.values().stream()
                .filter(node -> !node.jetStream() && named.contains(node.name()))
                .count();
        // Nodes whose routes name only a plain seed must not each form a cluster of their own.
        return plain == 0 ? expected : (int) Math.max(2, named.size() + 1 - plain);
    }

    @Override
    public void addListener(Listener added) {
        lane.loop.execute(() -> {
            listeners.add(added);
            nodes.values().forEach(added::nodeUp);
        });
    }

    @Override
    public void doubt(String name, long millis) {
        lane.loop.execute(() -> {
            RemoteNode node = named(name);
            if (node != null) {
                node.probe(millis, context.node().pauseClock());
            }
        });
    }

    void tell(Consumer<Listener> event) {
        for (Listener one : listeners) {
            try {
                event.accept(one);
            } catch (RuntimeException e) {
                LOG.error("a listener of the cluster failed", e);
            }
        }
    }

    public RouteTotals totals() {
        return counters.totals(active);
    }

    public List<RouteSnapshot> snapshots(boolean withInterest) {
        List<RouteSnapshot> all = new ArrayList<>();
        for (RemoteNode node : active) {
            boolean configured = node.isAmong(options().routes());
            node.open().forEach(route -> all.add(route.snapshot(configured, withInterest)));
        }
        return all;
    }
}
