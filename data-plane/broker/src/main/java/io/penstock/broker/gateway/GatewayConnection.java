package io.penstock.broker.gateway;

import io.netty.channel.Channel;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ScheduledFuture;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.metering.TrafficStats;
import io.penstock.broker.options.TraceOptions;
import io.penstock.broker.region.GatewayInfo;
import io.penstock.broker.region.GatewaySnapshot;
import io.penstock.broker.remote.Greeting;
import io.penstock.broker.remote.RouteInput;
import io.penstock.broker.remote.RouteTrace;
import io.penstock.broker.route.RouteParser;
import io.penstock.broker.route.RouteSink;
import io.penstock.broker.route.RouteSnapshot;
import io.penstock.broker.tracing.Peer;
import io.penstock.broker.transport.ChannelSettings;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.LinkWatch;
import io.penstock.broker.transport.LoopLane;
import io.penstock.broker.transport.SocketConnection;
import io.penstock.protocol.ParseFailure;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection between two regions. Interest and messages both flow from the side that dialled. On its loop, unless a
 * method says otherwise.
 *
 * <pre>
 *   who was dialled                     who dials
 *                                   ←   [TLS]
 *   INFO                            →
 *                                   ←   CONNECT, INFO, PING
 *   (secret, names)
 *   PONG, INFO with gossip          →
 *                                   ←   RS+…, INFO that all is told, then messages and changes of interest
 * </pre>
 */
abstract sealed class GatewayConnection extends SocketConnection implements RouteSink permits Inbound, Outbound {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayConnection.class);

    /** A node neither sends to a region nor hears from it until it has found a dead connection. */
    private static final Duration LONGEST_PING_INTERVAL = Duration.ofSeconds(5);

    final long id;
    final GatewayContext context;
    final GatewayEvents events;
    final RouteParser parser;
    final LinkWatch watch;

    /** Null while nothing is traced. Lanes may see a change a little late. */
    RouteTrace trace;

    private final InetSocketAddress address;
    private ScheduledFuture<?> greetingTimer;
    private GatewayInfo said;
    private boolean reportedSlow;
    private volatile List<String> tls = List.of();
    private volatile GatewayInfo remote;
    private volatile boolean open;

    GatewayConnection(GatewayContext context, GatewayEvents events, LoopLane lane, Channel channel) {
        super(
                context.lanes(),
                lane,
                channel,
                context.node().memory().unauthenticated(),
                LONGEST_PING_INTERVAL.toNanos(),
                0);
        this.context = context;
        this.events = events;
        this.id = context.node().nextId();
        this.address = (InetSocketAddress) channel.remoteAddress();
        this.parser = new RouteParser(this, context.node().options().maxControlLine() * Greeting.LINE_FACTOR);
        this.watch = new LinkWatch(
                this, this::pingInterval, () -> context.node().options().pingMax());
        // Each account's flow has a limit, and all else that is sent is small.
        backpressure.apply(Long.MAX_VALUE, false);
    }

    private Duration pingInterval() {
        return Collections.min(
                List.of(LONGEST_PING_INTERVAL, context.node().options().pingInterval()));
    }

    /** The first INFO of the other side has come. */
    abstract void introduced(GatewayInfo info);

    /** The connection is about to be closed, and this says why. */
    abstract void report(String problem);

    /** From any thread. */
    abstract TrafficStats traffic();

    /** Begins to read, and limits the time for the greeting. */
    final void attach(long greetingMillis) {
        ChannelSettings.apply(channel(), lane);
        channel().pipeline().addLast("gateway", new RouteInput(this, parser, this::label, watch::received));
        applyTrace();
        greetingTimer = lane.loop.schedule(
                () -> refuse(ClosedReason.AUTHENTICATION_TIMEOUT, ErrorText.AUTHENTICATION_TIMEOUT),
                greetingMillis,
                TimeUnit.MILLISECONDS);
    }

    final void applyTrace() {
        TraceOptions wanted = context.node().options().trace();
        trace = wanted.clients() ? new RouteTrace(wanted, this::label) : null;
    }

    final void encrypt(SslHandler handler, Runnable then) {
        channel().pipeline().addFirst("tls", handler);
        handler.handshakeFuture().addListener(done -> {
            if (done.isSuccess()) {
                SSLSession session = handler.engine().getSession();
                tls = List.of(session.getProtocol(), session.getCipherSuite());
                then.run();
            } else {
                Object cause = done.cause() instanceof NotSslRecordException
                        ? "it speaks without TLS: add gateway.tls there"
                        : done.cause();
                fail(ClosedReason.TLS_HANDSHAKE_FAILURE, "TLS gateway handshake error: " + cause);
            }
        });
    }

    /** Ends the greeting. */
    final void open() {
        greetingTimer.cancel(false);
        bindMemory(context.node().memory().routes());
        open = true;
        events.opened(this);
        watch.start();
    }

    /** Sends this INFO unless it is the one sent last. */
    final void say(GatewayInfo info) {
        if (!info.equals(said)) {
            said = info;
            send(info.line());
        }
    }

    /** Tells the other side what this node says of itself now. */
    void tellInfo() {
        say(events.info());
    }

    @Override
    public final void onInfo(byte[] bytes, int offset, int length) {
        GatewayInfo info;
        try {
            info = context.oldNodes().correct(GatewayInfo.read(bytes, offset, length));
        } catch (IOException e) {
            fail(ClosedReason.PARSE_ERROR, "its INFO cannot be read");
            return;
        }
        if (remote == null) {
            remote = info;
            introduced(info);
        } else if (open && info.gossip() != null && info.region().equals(remote.region())) {
            remote = info;
            events.changed();
        }
    }

    @Override
    public final void onError(byte[] bytes, int offset, int length) {
        String text = new String(bytes, offset, length, StandardCharsets.UTF_8);
        fail(ClosedReason.PARSE_ERROR, "the other side says " + text.replaceAll("\\p{Cntrl}", "?"));
    }

    @Override
    public final void onFailure(ParseFailure failure) {
        report("it does not speak the gateway protocol: " + failure);
        Greeting.closeUnreadable(this, failure);
    }

    /** Closes with a reason in the log. */
    final void fail(ClosedReason reason, String problem) {
        report(problem);
        closeOnLoop(reason, null);
    }

    /** Closes with a reason in the logs of both sides. */
    final void refuse(ClosedReason reason, String error) {
        report(error);
        closeOnLoop(reason, ErrorText.line(error));
    }

    /** Refuses a node that has shown after its greeting that it is too old; from any thread. */
    final void refuseIfTooOld() {
        String refusal = context.oldNodes().correct(remote).refusal();
        if (refusal != null) {
            onLoop(() -> {
                if (!isClosing()) {
                    refuse(ClosedReason.WRONG_GATEWAY, refusal);
                }
            });
        }
    }

    /** Closes when what waits is sent; from any thread. */
    final void close(ClosedReason reason) {
        onLoop(() -> closeOnLoop(reason, null));
    }

    @Override
    public void stopped(ClosedReason reason) {
        parser.stop();
        watch.stop();
        greetingTimer.cancel(false);
        if (open) {
            LOG.info("{} - Gateway connection closed: {}", label(), reason.text());
        }
        events.closed(this);
    }

    @Override
    public final void sending(byte[] bytes) {
        if (trace != null) {
            trace.sent(bytes);
        }
    }

    @Override
    public final long writeDeadlineNanos() {
        return context.options().writeDeadline().toNanos();
    }

    /** {@link LinkWatch} sends the PINGs. */
    @Override
    public final boolean isReadyForPing() {
        return false;
    }

    @Override
    public final void stale() {
        context.counters().stale.increment();
        // Old messages must not arrive behind those of the next connection.
        closeOnLoop(ClosedReason.STALE_CONNECTION, null);
        var _ = channel().close();
    }

    @Override
    public final boolean bearsSlow() {
        boolean stays = context.options().retryWrites();
        if (stays) {
            reportSlow(ClosedReason.SLOW_CONSUMER_WRITE_DEADLINE);
        }
        return stays;
    }

    /** One large message can take longer than the deadline. {@link LinkWatch} finds a connection that is dead. */
    @Override
    public final boolean bearsStuck() {
        return bearsSlow();
    }

    @Override
    protected final void reportSlow(ClosedReason reason) {
        if (!reportedSlow) {
            reportedSlow = true;
            context.counters().slow.increment();
        }
        LOG.warn("{} - Slow Consumer Detected: {}", label(), reason);
    }

    @Override
    protected final void reportMemory(ClosedReason reason) {
        LOG.warn("{} - closing the gateway connection: {}", label(), reason);
    }

    @Override
    protected final byte[] explain(ClosedReason reason) {
        return null;
    }

    // The view of others, from any thread.

    @Override
    public final boolean isEncrypted() {
        return !tls.isEmpty();
    }

    @Override
    public final long roundTripNanos() {
        return watch.roundTripNanos();
    }

    final boolean isOpen() {
        return open && !isClosing();
    }

    /** What the other side said last, or null before it did. */
    final GatewayInfo remote() {
        return remote;
    }

    final Peer peer() {
        return new Peer(Peer.Kind.GATEWAY, id, remote.serverName());
    }

    /** How the log names it. */
    final String label() {
        return address.getAddress().getHostAddress() + ":" + address.getPort() + " - gid:" + id;
    }

    final GatewaySnapshot snapshot(long subscriptions, List<RouteSnapshot.RouteInterest> interest) {
        GatewayInfo other = remote;
        boolean dialled = this instanceof Outbound;
        return new GatewaySnapshot(
                id,
                other.region(),
                dialled,
                dialled && context.options().remote(other.region()) != null,
                other.serverId(),
                other.serverName(),
                address.getAddress().getHostAddress(),
                address.getPort(),
                tls,
                started(),
                lastActivity(),
                roundTripNanos(),
                pendingBytes(),
                traffic(),
                subscriptions,
                interest);
    }
}
