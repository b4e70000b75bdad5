package io.penstock.broker.gateway;

import io.netty.channel.Channel;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ServerIdentity;
import io.penstock.broker.account.ClusterInterest;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.account.LocalRegistry;
import io.penstock.broker.context.NodeState;
import io.penstock.broker.context.OwnAddresses;
import io.penstock.broker.metering.TrafficStats;
import io.penstock.broker.region.GatewayInfo;
import io.penstock.broker.region.GatewayOptions;
import io.penstock.broker.region.GatewaySnapshot;
import io.penstock.broker.region.RegionView;
import io.penstock.broker.remote.ClusterLinks;
import io.penstock.broker.remote.RegionLinks;
import io.penstock.broker.route.GatewayGossip;
import io.penstock.broker.route.NodeTls;
import io.penstock.broker.route.RouteSnapshot;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.Interest;
import io.penstock.broker.routing.RemoteServer;
import io.penstock.broker.routing.Routers;
import io.penstock.broker.transport.Acceptor;
import io.penstock.broker.transport.Lane;
import io.penstock.broker.transport.LoopLane;
import io.vertx.core.Future;
import io.vertx.core.internal.VertxInternal;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gateways of one node: its listener, and one connection to each other region. Whom to dial and what to tell is decided
 * on the first event loop; the connections live on all of them.
 */
public final class Gateways implements RegionView, RegionLinks, ClusterInterest {
    private static final Logger LOG = LoggerFactory.getLogger(Gateways.class);

    /** A place in no delivery plan, for a message without queue groups. */
    private static final int NO_PLACE = Integer.MIN_VALUE;

    private final GatewayContext context;
    private final Acceptor listener;
    private final GatewayEvents events = new Events();
    private final OpenGateways open = new OpenGateways();
    private final Map<String, Region> regions = new ConcurrentHashMap<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    /** Changed on the home loop. */
    private final Map<String, RegionDialer> dialers = new ConcurrentHashMap<>();

    /** The home loop's. */
    private List<GatewayGossip> peers = List.of();

    /** Null on a node without routes. */
    private volatile ClusterLinks cluster;

    private volatile GatewayAccess access;
    private volatile InetSocketAddress address;
    private volatile List<String> ownUrls = List.of();
    private volatile GatewayInfo info;
    private volatile SortedMap<String, Boolean> others = Collections.emptySortedMap();
    private volatile int servers;
    private volatile boolean running;
    private volatile boolean lameDuck;

    public Gateways(NodeState node, VertxInternal vertx, Routers routers, LocalRegistry registry) {
        this.context = new GatewayContext(node, vertx, routers, registry, new GatewayCounters(), new OldNodes());
        this.listener = new Acceptor(vertx, routers.lanes().loops());
        SortedMap<String, Boolean> configured = new TreeMap<>();
        context.options().remotes().forEach(remote -> configured.put(remote.name(), false));
        others = Collections.unmodifiableSortedMap(configured);
        // Routes say from their first greeting that this node reads the interest of regions.
        node.setGateways(GatewayGossip.NONE);
    }

    /**
     * Opens the listener and begins to dial; after the routes' listener.
     *
     * @param routes null on a node without routes
     */
    public Future<Void> start(ClusterLinks routes) {
        cluster = routes;
        info = describe(GatewayGossip.NONE);
        GatewayOptions options = context.options();
        return listener.open("gateways", options.host(), options.port(), this::accept)
                .onSuccess(bound -> {
                    address = bound;
                    running = true;
                    reload();
                })
                .mapEmpty();
    }

    private void accept(Channel channel, LoopLane lane) {
        GatewayAccess now = access;
        new Inbound(context, events, lane, channel, now.options()).start(now.tls());
    }

    /**
     * Reads the certificates for new connections; before {@link #start} and {@link #reload}.
     *
     * @throws IllegalArgumentException naming the files that cannot be used
     */
    public void loadTls(GatewayOptions options) {
        access = GatewayAccess.of(options);
    }

    /** Follows the node's options, and closes the connections that they no longer allow. */
    public void reload() {
        if (!running) {
            return;
        }
        GatewayOptions options = context.options();
        ownUrls = OwnAddresses.of(options.advertise(), options.host(), address);
        for (GatewayConnection connection : open.all()) {
            String region = connection.remote().region();
            if (!options.accepts(region)) {
                connection.close(ClosedReason.WRONG_GATEWAY);
            } else if (NodeTls.isUnpinned(
                    connection.channel(), connection instanceof Outbound ? options.forDialling(region) : options)) {
                connection.close(ClosedReason.TLS_HANDSHAKE_FAILURE);
            }
            connection.onLoop(connection::applyTrace);
        }
        events.changed();
    }

    /** Has the other regions move their connections to other nodes of this cluster. */
    public void lameDuck() {
        lameDuck = true;
        events.changed();
    }

    /** Closes the listener, and each connection when what waits for it is sent. */
    public Future<Void> stop() {
        running = false;
        context.home().execute(() -> dialers.values().forEach(RegionDialer::stop));
        open.all().forEach(connection -> connection.close(ClosedReason.SERVER_SHUTDOWN));
        return listener.unbind();
    }

    public boolean hasOpenSockets() {
        return open.hasSockets();
    }

    // Whom to dial and what to tell, on the home loop.

    @Override
    public void peersChanged(List<GatewayGossip> said) {
        if (!said.equals(peers)) {
            peers = said;
            events.changed();
        }
    }

    private void refresh() {
        if (!running) {
            return;
        }
        open.all().forEach(GatewayConnection::refuseIfTooOld);
        List<GatewayInfo> links =
                open.all().stream().map(GatewayConnection::remote).toList();
        Neighbourhood now = Neighbourhood.of(lameDuck ? List.of() : ownUrls, links, peers);
        servers = now.servers();
        tell(now);
        dial(now.addresses());
        SortedMap<String, Boolean> states = new TreeMap<>();
        dialers.keySet()
                .forEach(name -> states.put(
                        name, !region(name).isClosing() && now.heard().contains(name)));
        if (!states.equals(others)) {
            others = Collections.unmodifiableSortedMap(states);
            listeners.forEach(Gateways::notifyOne);
        }
    }

    private static void notifyOne(Runnable listener) {
        try {
            listener.run();
        } catch (RuntimeException e) {
            LOG.error("a listener of the regions failed", e);
        }
    }

    private void tell(Neighbourhood now) {
        GatewayInfo next = describe(now.toRegions());
        if (!next.equals(info)) {
            info = next;
            open.all().forEach(connection -> connection.onLoop(connection::tellInfo));
        }
        if (!now.toCluster().equals(context.node().gateways())) {
            context.node().setGateways(now.toCluster());
            if (cluster != null) {
                cluster.announce();
            }
        }
    }

    private GatewayInfo describe(GatewayGossip gossip) {
        ServerIdentity identity = context.node().identity();
        GatewayOptions options = context.options();
        return new GatewayInfo(
                identity.id(),
                identity.name(),
                identity.version(),
                options.name(),
                options.user() != null,
                options.tls() != null,
                lameDuck,
                false,
                identity.productVersion(),
                gossip);
    }

    private void dial(Map<String, Set<String>> addresses) {
        GatewayOptions options = context.options();
        Set<String> wanted = new HashSet<>(addresses.keySet());
        options.remotes().forEach(remote -> wanted.add(remote.name()));
        wanted.removeIf(name -> !options.accepts(name));
        wanted.forEach(name -> dialers.computeIfAbsent(
                name, _ -> new RegionDialer(context, events, () -> access, events.region(name))));
        dialers.forEach((name, dialer) -> {
            if (!wanted.contains(name) && (dialer.isExhausted() || !options.accepts(name))) {
                LOG.info("Gateway \"{}\" is no longer dialled", name);
                dialers.remove(name).stop();
                return;
            }
            if (!addresses.getOrDefault(name, Set.of()).isEmpty()) {
                dialer.learn(addresses.get(name));
            }
            dialer.attend();
        });
    }

    private final class Events implements GatewayEvents {
        @Override
        public GatewayInfo info() {
            return info;
        }

        @Override
        public Region region(String name) {
            return regions.computeIfAbsent(name, Region::new);
        }

        @Override
        public void opened(GatewayConnection connection) {
            open.add(connection);
            context.home().execute(() -> {
                RegionDialer dialer = dialers.get(connection.remote().region());
                if (!running) {
                    connection.close(ClosedReason.SERVER_SHUTDOWN);
                } else if (dialer != null
                        && connection instanceof Inbound
                        && region(connection.remote().region()).isClosing()) {
                    dialer.hurry();
                }
                refresh();
            });
        }

        @Override
        public void changed() {
            if (running) {
                context.home().execute(Gateways.this::refresh);
            }
        }

        @Override
        public void closed(GatewayConnection connection) {
            if (open.remove(connection)) {
                changed();
            }
        }

        /** The interest of another node may have come round by the gateways faster than over its route. */
        @Override
        public void unwanted(Lane lane, Envelope message) {
            if (cluster != null && message.trace() == null && !message.queues().isRelayed()) {
                cluster.forEachRoute(message.account().name(), route -> route.deliver(lane, message, NO_PLACE));
            }
        }
    }

    // Interest, from any thread.

    @Override
    public RemoteServer region(String name) {
        return events.region(name);
    }

    @Override
    public int servers() {
        return 1 + servers;
    }

    @Override
    public void interestChanged(Interest interest) {
        if (interest.region() == null) {
            open.outbound().forEach(connection -> connection.feed.mark(interest));
        }
    }

    @Override
    public void accountCreated(LocalAccount account) {
        open.inbound().forEach(connection -> connection.accountCreated(account));
    }

    // The view.

    @Override
    public String own() {
        return context.options().name();
    }

    @Override
    public SortedMap<String, Boolean> others() {
        return others;
    }

    @Override
    public void addListener(Runnable added) {
        listeners.add(added);
    }

    @Override
    public InetSocketAddress address() {
        return address;
    }

    @Override
    public List<String> urls(String region) {
        RegionDialer dialer = dialers.get(region);
        return dialer == null
                ? List.of()
                : dialer.targets().stream()
                        .map(target -> target.address().hostPort())
                        .toList();
    }

    @Override
    public List<GatewaySnapshot> connections(boolean withInterest) {
        List<GatewaySnapshot> all = new ArrayList<>();
        regions.forEach((name, region) -> {
            Outbound link = region.link();
            if (link != null && link.isOpen()) {
                all.add(link.snapshot(region.subscriptions(), withInterest ? interestOf(name) : List.of()));
            }
        });
        open.inbound().forEach(connection -> all.add(connection.snapshot(0, List.of())));
        return all;
    }

    private List<RouteSnapshot.RouteInterest> interestOf(String region) {
        List<RouteSnapshot.RouteInterest> all = new ArrayList<>();
        for (LocalAccount account : context.registry().locals()) {
            account.graph()
                    .subscriptionsOf(region)
                    .forEach(sub -> all.add(
                            new RouteSnapshot.RouteInterest(account.name(), sub.pattern(), sub.queue(), sub.weight())));
        }
        return all;
    }

    @Override
    public Totals totals() {
        GatewayCounters counters = context.counters();
        TrafficStats traffic = open.traffic().plus(new TrafficStats(0, 0, 0, 0, counters.slow.sum()));
        return new Totals(servers, traffic, counters.stale.sum(), counters.dropped.sum());
    }

    @Override
    public void pullsLost(String account, List<String> streams) {
        context.registry().pullsLost(account, streams, null);
    }
}
