package io.penstock.broker.cluster;

import io.netty.channel.Channel;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.context.OwnAddresses;
import io.penstock.broker.options.TraceOptions;
import io.penstock.broker.remote.AccountFlows;
import io.penstock.broker.remote.RemoteInterest;
import io.penstock.broker.remote.RouteEncoder;
import io.penstock.broker.remote.RouteTrace;
import io.penstock.broker.route.ClusterOptions;
import io.penstock.broker.route.RouteAddress;
import io.penstock.broker.route.RouteInfo;
import io.penstock.broker.route.RouteSlots;
import io.penstock.broker.route.RouteSnapshot;
import io.penstock.broker.route.RouteSnapshot.RouteInterest;
import io.penstock.broker.routing.AccountLane;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.Interest;
import io.penstock.broker.routing.Origin;
import io.penstock.broker.routing.RemoteServer;
import io.penstock.broker.routing.SubscriptionTarget;
import io.penstock.broker.tracing.Peer;
import io.penstock.broker.transport.AccountFlow;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.Lane;
import io.penstock.broker.transport.LoopLane;
import io.penstock.broker.transport.Outbox;
import io.penstock.broker.transport.SocketConnection;
import io.penstock.broker.transport.Transfer;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One connection to another node. The protocol itself is in {@link RouteSession}. */
public final class RouteConnection extends SocketConnection implements RemoteServer {
    private static final Logger LOG = LoggerFactory.getLogger(RouteConnection.class);

    /**
     * Small messages share their buffers while less than this waits for the route. Beyond it each account pays for its
     * own, so that only its publishers are slowed and only its messages dropped.
     */
    private static final int SHARED_PENDING_BYTES = 256 << 10;

    private static final int SMALL_MESSAGE_BYTES = 64 << 10;

    private static final long SNAPSHOT_MILLIS = 500;

    final long id;
    final ClusterContext context;
    final Mesh mesh;
    final RouteSession session;
    final RouteFeed feed;
    final RoutePings pings = new RoutePings();
    final RemoteInterest interest;
    /** Whether this node dialled. */
    final boolean solicited;

    /** Null while nothing is traced. Written by the loop; lanes may see a change a little late. */
    RouteTrace trace;

    private final AccountFlows flows;
    private final String host;
    private final int port;

    /** Those in force on this route; written by the loop. */
    private volatile ClusterOptions options;

    private boolean reportedSlow;
    private boolean encrypted;

    /** Set on the loop, first before the mesh knows of it. */
    private volatile RouteInfo remote;

    private volatile int slot;
    private volatile RouteSlots slots = new RouteSlots(1, List.of());
    private volatile boolean dedicated;

    /** Completes when everything it held is given up. */
    final CompletableFuture<Void> ended = new CompletableFuture<>();

    RouteConnection(Mesh mesh, LoopLane lane, Channel channel, RouteCredentials admission, RouteDial dial) {
        super(
                mesh.context().lanes(),
                lane,
                channel,
                mesh.context().node().memory().unauthenticated(),
                admission.options().pingInterval().toNanos(),
                admission.options().pingMax());
        this.context = mesh.context();
        this.mesh = mesh;
        this.id = context.node().nextId();
        this.options = admission.options();
        this.solicited = dial != null;
        InetSocketAddress peer = (InetSocketAddress) channel.remoteAddress();
        this.host = peer.getAddress().getHostAddress();
        this.port = peer.getPort();

        this.feed = new RouteFeed(this);
        this.interest = new RemoteInterest(context.registry(), () -> options.permissions(), this::target);
        this.session = new RouteSession(this, admission, dial);
        this.flows = new AccountFlows(
                context.node(), context.registry(), context.lanes(), this, AccountFlow.Order.AS_SENT, _ -> {});
        backpressure.apply(Long.MAX_VALUE, false);
        applyTrace();
        LOG.info("{}:{} - rid:{} - Route connection created", host, port, id);
    }

    /**
     * Follows what this node and the other want now. What the two agreed on in the greeting cannot change: then the route is
     * closed, and dialled again. On the loop.
     */
    void follow() {
        reviewFlows();
        applyTrace();
        if (!session.isOpen()) {
            return;
        }
        ClusterOptions before = options;
        options = mesh.options();
        RouteInfo ours = mesh.info();
        if (!RouteSlots.between(ours, remote).equals(slots)
                || !session.compress(ours.compression().with(remote.compression()))) {
            close(ClosedReason.ROUTE_REMOVED, null);
            return;
        }
        if (!options.permissions().equals(before.permissions())) {
            interest.judgeAgain();
            feed.tellAll();
        }
        keepAlive().setMax(options.pingMax());
        if (!options.pingInterval().equals(before.pingInterval())) {
            keepAlive().setInterval(options.pingInterval().toNanos());
        }
    }

    /** Messages for another region take this node's own gateway, whichever node told of the interest. */
    private SubscriptionTarget.Remote target(Interest wanted) {
        RemoteServer server = wanted.region() == null || context.regions() == null
                ? this
                : context.regions().region(wanted.region());
        return new SubscriptionTarget.Remote(server, wanted.leafCluster(), false);
    }

    private void applyTrace() {
        TraceOptions wanted = context.options().trace();
        trace = wanted.clients() ? new RouteTrace(wanted, this::label) : null;
    }

    /** How the log names it. */
    String label() {
        return host + ":" + port + " - rid:" + id;
    }

    @Override
    public void sending(byte[] bytes) {
        if (session.isOpen()) {
            pings.sending(bytes);
        }
        if (trace != null) {
            trace.sent(bytes);
        }
    }

    /** Completes when the other node has processed all interest and messages so far, or the route closes. On the loop. */
    CompletableFuture<Void> roundTrip() {
        if (!isReadyForPing()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> answered = pings.next();
        feed.drain();
        session.probe();
        return answered;
    }

    ClusterOptions options() {
        return options;
    }

    void setEncrypted() {
        encrypted = true;
    }

    String host() {
        return host;
    }

    /** What the other side said of itself, or null before it did. */
    RouteInfo remote() {
        return remote;
    }

    void setRemote(RouteInfo info) {
        remote = info;
    }

    /** Where others can dial the node at the other end; null when it does not say. */
    RouteAddress listenerAddress() {
        RouteInfo said = remote;
        if (said.port() <= 0) {
            return null;
        }
        return new RouteAddress(OwnAddresses.isAny(said.host()) ? host : said.host(), said.port(), null, null);
    }

    /** Which of the connections between the two nodes it is. */
    int slot() {
        return slot;
    }

    RouteSlots slots() {
        return slots;
    }

    void place(RouteSlots between, int index) {
        slots = between;
        slot = index;
        dedicated = between.account(index) != null;
    }

    boolean isDedicated() {
        return dedicated;
    }

    /** Whether it is open and neither side has permissions, so that any message may cross it. */
    boolean isUnrestricted() {
        return session.isOpen()
                && Stream.of(options.permissions(), remote.permissions())
                        .allMatch(side ->
                                side.imports().isUnlimited() && side.exports().isUnlimited());
    }

    /** Whether messages of this account take this connection. */
    boolean carries(String account) {
        return slots.of(account) == slot;
    }

    /** The side that dialled, by its server id. */
    String dialler() {
        return solicited ? context.identity().id() : remote.node().serverId();
    }

    @Override
    public ConnectionKind kind() {
        return ConnectionKind.ROUTER;
    }

    @Override
    public String serverName() {
        return remote.node().name();
    }

    /** Routes form a full mesh, so the node that a message came from has sent it to all others itself. */
    @Override
    public boolean takesFrom(Origin origin) {
        return !(origin instanceof Origin.Remote from && from.server().kind() == ConnectionKind.ROUTER);
    }

    @Override
    public boolean takesBucketGets() {
        return remote.bucketGets();
    }

    @Override
    public Peer peer() {
        return new Peer(Peer.Kind.ROUTE, id, serverName());
    }

    @Override
    public boolean deliver(Lane from, Envelope message, int place) {
        if (!takesMore(from, null)) {
            return false;
        }
        boolean shared =
                pendingBytes() < SHARED_PENDING_BYTES && message.content().length() < SMALL_MESSAGE_BYTES;
        AccountFlow flow = shared ? null : flows.of(message.account().name());
        if (flow != null && !flow.takesMore(from, message.publisherSocket())) {
            // It counts as sent: a client would repeat it after "no responders", behind its later messages.
            return true;
        }
        Outbox outbox = from.outbox(this);
        outbox.chargeTo(flow);
        boolean tagged = message.isFromRegion() || !message.leafCluster().isEmpty();
        if (!RouteEncoder.write(
                outbox, message, !dedicated, tagged, place, context.options().maxControlLine())) {
            message.withhold();
            return false;
        }
        AccountLane counters = message.account().graph().lane(from);
        counters.routeOutMessages++;
        counters.routeOutBytes += message.content().length();
        RouteTrace tracing = trace;
        if (tracing != null) {
            tracing.routed(message, !dedicated, place);
        }
        return true;
    }

    /** Reports dropped messages and applies reloaded limits; on the loop, every few seconds. */
    void reviewFlows() {
        flows.review((account, dropped) -> {
            mesh.counters().slow.increment();
            LOG.warn(
                    "{} - Node {} is too slow for account {}: {} messages were dropped",
                    label(),
                    serverName(),
                    account,
                    dropped);
        });
    }

    @Override
    public void beforeTake(Transfer transfer) {
        feed.drain();
    }

    @Override
    public long writeDeadlineNanos() {
        return options.writeDeadline().toNanos();
    }

    @Override
    public boolean isReadyForPing() {
        return session.isOpen() && !isClosing();
    }

    @Override
    public void stale() {
        mesh.counters().stale.increment();
        close(ClosedReason.STALE_CONNECTION, ErrorText.STALE);
    }

    @Override
    public void reportSlow(ClosedReason reason) {
        if (!reportedSlow) {
            reportedSlow = true;
            mesh.counters().slow.increment();
        }
        LOG.warn("{} - rid:{} - Slow Consumer Detected: {}", host, id, reason);
    }

    @Override
    protected void reportMemory(ClosedReason reason) {
        LOG.warn("{} - closing the route: {}", label(), reason);
    }

    /** A route is dialled again at once, and old messages must not arrive behind those of the new one. */
    @Override
    protected byte[] explain(ClosedReason reason) {
        return null;
    }

    @Override
    public boolean bearsSlow() {
        if (options.retryWrites()) {
            reportSlow(ClosedReason.SLOW_CONSUMER_WRITE_DEADLINE);
        }
        return options.retryWrites();
    }

    @Override
    public void stopped(ClosedReason reason) {
        session.stop(reason);
        interest.clear(lane::nextTurn);
        pings.close();
        flows.close();
        LOG.info("{}:{} - rid:{} - Router connection closed: {}", host, port, id, reason.text());
        ended.complete(null);
    }

    @Override
    public boolean isEncrypted() {
        return encrypted;
    }

    /** @param error null for none */
    public void close(ClosedReason reason, String error) {
        onLoop(() -> closeOnLoop(reason, error == null ? null : ErrorText.line(error)));
    }

    RouteSnapshot snapshot(boolean configured, boolean withInterest) {
        RouteInfo info = remote;
        String account = slots.account(slot);
        return new RouteSnapshot(
                id,
                info.node().serverId(),
                info.node().name(),
                solicited,
                configured,
                host,
                port,
                started(),
                lastActivity(),
                roundTripNanos(),
                pendingBytes(),
                session.inMessages(),
                outMessages(),
                session.inBytes(),
                outBytes(),
                interest.count(),
                account == null ? "" : account,
                session.compression().text(),
                info.permissions(),
                withInterest ? listInterest() : List.of());
    }

    private List<RouteInterest> listInterest() {
        CompletableFuture<List<RouteInterest>> list = new CompletableFuture<>();
        onLoop(() -> list.complete(interest.list()));
        try {
            return list.get(SNAPSHOT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        } catch (ExecutionException | TimeoutException _) {
            // A loop that busy must not hold up monitoring.
            return List.of();
        }
    }
}
