package io.penstock.broker.leafnode;

import io.netty.channel.Channel;
import io.penstock.broker.Account;
import io.penstock.broker.AuthResult;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.Connection;
import io.penstock.broker.ConnectionType;
import io.penstock.broker.LeafNodes;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.client.AccountConnection;
import io.penstock.broker.client.ProxyStart;
import io.penstock.broker.context.OwnAddresses;
import io.penstock.broker.leaf.LeafListener;
import io.penstock.broker.leaf.LeafRemote;
import io.penstock.broker.metering.TrafficStats;
import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.options.ProxyProtocol;
import io.penstock.broker.transport.Acceptor;
import io.penstock.broker.transport.ChannelSettings;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.LoopLane;
import io.penstock.broker.transport.TlsContexts;
import io.vertx.core.Future;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;

/** The leaf links of a broker: its listener and a dialer for each remote. */
public final class Leaves implements LeafNodes {
    private final LeafContext context;
    private final List<LoopLane> loops;
    private final WebSocketUpgrader upgrader;
    private final Acceptor acceptor;

    /** Accepted sockets, in their handshake or later. */
    private final AtomicInteger sockets = new AtomicInteger();

    /** Guarded by this, as are the next two. */
    private final Map<LeafRemote, RemoteDialer> dialers = new HashMap<>();

    private int nextLoop;
    private boolean dialling;

    private volatile Function<String, CompletionStage<Account>> accounts;
    private volatile InetSocketAddress address;
    private volatile TlsContexts tls;
    private volatile List<String> toldUrls = List.of();

    public Leaves(LeafContext context, WebSocketUpgrader upgrader) {
        this.context = context;
        this.loops = context.clients().routers().lanes().loops();
        this.upgrader = upgrader;
        this.acceptor = new Acceptor(context.vertx(), loops);
        this.accounts =
                name -> CompletableFuture.completedFuture(context.accounts().getOrCreate(name));
    }

    /** @throws IllegalArgumentException naming the file that cannot be used */
    public void loadTls(BrokerOptions from) {
        LeafListener listener = from.leaves().listener();
        tls = listener == null || listener.tls() == null ? null : TlsContexts.of(listener.tls());
    }

    /** Opens the listener, if there is one. */
    public Future<Void> listen() {
        LeafListener listener = context.leaves().listener();
        if (listener == null) {
            return Future.succeededFuture();
        }
        return acceptor.open("leaf nodes", listener.host(), listener.port(), this::accept)
                .onSuccess(bound -> {
                    address = bound;
                    advertise();
                })
                .mapEmpty();
    }

    private void advertise() {
        LeafListener listener = context.leaves().listener();
        boolean silent = address == null || listener.noAdvertise();
        context.node()
                .setLeafUrls(silent ? List.of() : OwnAddresses.of(listener.advertise(), listener.host(), address));
    }

    /** Begins to dial the remotes. */
    public synchronized void dial() {
        dialling = true;
        followRemotes();
    }

    private synchronized void followRemotes() {
        List<LeafRemote> wanted = dialling ? context.leaves().remotes() : List.of();
        for (LeafRemote remote : List.copyOf(dialers.keySet())) {
            if (!wanted.contains(remote)) {
                dialers.remove(remote).stop(dialling ? ClosedReason.CLIENT_CLOSED : ClosedReason.SERVER_SHUTDOWN);
            }
        }
        for (LeafRemote remote : wanted) {
            if (!dialers.containsKey(remote)) {
                RemoteDialer dialer =
                        new RemoteDialer(context, remote, loops.get(nextLoop++ % loops.size()), upgrader, accounts);
                dialers.put(remote, dialer);
                dialer.start();
            }
        }
    }

    private void accept(Channel channel, LoopLane lane) {
        ChannelSettings.apply(channel, lane);
        InetSocketAddress peer = (InetSocketAddress) channel.remoteAddress();
        LeafConnection link = LeafConnection.attach(
                context, lane, channel, ConnectionType.LEAFNODE, peer, new AcceptHandshake(context, tls));
        if (context.options().proxyProtocol().appliesTo(ProxyProtocol.Listener.LEAFNODES, peer.getAddress())) {
            ProxyStart.begin(link);
        }
        admit(link);
    }

    /**
     * Takes in a connection that has become a WebSocket; on its loop.
     *
     * @param framing puts the frames in front of the link before it says anything
     */
    public void acceptWebSocket(
            Channel channel, LoopLane lane, InetSocketAddress peer, Consumer<AccountConnection> framing) {
        LeafConnection link = LeafConnection.attach(
                context, lane, channel, ConnectionType.LEAFNODE_WS, peer, new AcceptHandshake(context, null));
        framing.accept(link);
        admit(link);
    }

    private void admit(LeafConnection link) {
        int open = sockets.incrementAndGet();
        link.channel().closeFuture().addListener(_ -> sockets.decrementAndGet());
        int most = context.options().maxConnections();
        if (most >= 0 && open > most) {
            link.close(ClosedReason.MAX_CONNECTIONS_EXCEEDED, ErrorText.CONNECTIONS);
        } else if (!link.isClosing()) {
            link.session.start();
        }
    }

    /** Applies the node's options. Open links keep what their handshake settled. */
    public void reload() {
        advertise();
        followRemotes();
        urlsChanged();
        TlsContexts now = tls;
        for (LeafConnection link : context.links().all()) {
            link.applyOptions();
            link.accountLimitsChanged();
            boolean pinnable = now != null
                    && link.isConnected()
                    && link.terms().accepted()
                    && link.type() == ConnectionType.LEAFNODE;
            if (pinnable && !now.isPinned(link.info().peerCertificates())) {
                link.close(ClosedReason.TLS_HANDSHAKE_FAILURE);
            }
        }
    }

    /** Tells leaf nodes where else they can connect, if that has changed. */
    public void urlsChanged() {
        List<String> urls = context.urls().get();
        if (!urls.equals(toldUrls)) {
            toldUrls = urls;
            context.links().all().forEach(link -> link.onLoop(() -> link.session.handshake.urlsChanged(link)));
        }
    }

    /** Accepts no more links; those there are stay. */
    public Future<Void> unbind() {
        return acceptor.unbind();
    }

    public synchronized void stop() {
        dialling = false;
        followRemotes();
        context.links().all().forEach(link -> link.close(ClosedReason.SERVER_SHUTDOWN));
    }

    public boolean hasOpenSockets() {
        return sockets.get() > 0 || !context.links().all().isEmpty();
    }

    /** The link of this id, or null. */
    public Connection find(long id) {
        return context.links().find(id);
    }

    @Override
    public InetSocketAddress address() {
        return address;
    }

    @Override
    public List<Link> links() {
        return context.links().all().stream()
                .filter(LeafConnection::isConnected)
                .map(link ->
                        new Link(link, link.terms().peer(), link.isSpoke(), link.isIsolated(), link.compressionLevel()))
                .toList();
    }

    @Override
    public Totals totals() {
        OpenLinks links = context.links();
        TrafficStats traffic = new TrafficStats(0, 0, 0, 0, links.slow.sum());
        for (LocalAccount account : context.accounts().locals()) {
            if (account.graph().hasHadLeaves()) {
                traffic = traffic.plus(account.leafTraffic());
            }
        }
        int open =
                (int) links.all().stream().filter(LeafConnection::isConnected).count();
        return new Totals(open, links.opened.sum(), traffic, links.stale.sum());
    }

    @Override
    public void loadAccountsWith(Function<String, CompletionStage<Account>> loader) {
        accounts = loader;
    }

    @Override
    public void authenticateAgain() {
        for (LeafConnection link : context.links().all()) {
            // The users of JWTs follow their account's claims instead, and a callout is not asked twice.
            if (link.isConnected()
                    && link.terms().accepted()
                    && link.identity().jwt() == null
                    && link.identity().grant() == null) {
                AcceptHandshake.authenticate(context, link, result -> follow(link, result));
            }
        }
    }

    private static void follow(LeafConnection link, AuthResult result) {
        if (!(result instanceof AuthResult.Accepted login) || !login.account().equals(link.account())) {
            link.close(ClosedReason.AUTHENTICATION_FAILURE, AuthResult.VIOLATION);
        } else if (!login.permissions().isSameAs(link.permissions())) {
            link.updatePermissions(login.permissions());
        } else {
            link.updateLimits(login.limits());
        }
    }
}
