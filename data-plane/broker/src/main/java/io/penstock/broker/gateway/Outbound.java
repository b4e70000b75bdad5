package io.penstock.broker.gateway;

import io.netty.channel.Channel;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.metering.TrafficStats;
import io.penstock.broker.region.GatewayConnect;
import io.penstock.broker.region.GatewayInfo;
import io.penstock.broker.remote.AccountFlows;
import io.penstock.broker.remote.Greeting;
import io.penstock.broker.remote.RouteEncoder;
import io.penstock.broker.remote.RouteTrace;
import io.penstock.broker.route.ForeignServer;
import io.penstock.broker.route.NodeTls;
import io.penstock.broker.route.RouteAddress;
import io.penstock.broker.route.RouteParser;
import io.penstock.broker.routing.AccountLane;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.ManagementSubjects;
import io.penstock.broker.transport.AccountFlow;
import io.penstock.broker.transport.Lane;
import io.penstock.broker.transport.LoopLane;
import io.penstock.broker.transport.Outbox;
import io.penstock.broker.transport.Transfer;
import io.penstock.protocol.ParseFailure;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A connection that this node has dialled. It takes this node's interest and messages to the whole of another region. */
final class Outbound extends GatewayConnection {
    private static final Logger LOG = LoggerFactory.getLogger(Outbound.class);
    private static final byte[] PING = "PING\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final String NO_INFO = "; it sent no INFO, so if it has gateway.tls, add that here too";
    private static final long TICK_MILLIS = 1000;

    /** How often the connection looks whether its first interest, or its last message, has left. */
    private static final long POLL_MILLIS = 5;

    /** How long a connection that another has replaced may go on sending. */
    private static final long RETIRE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * Whom to dial, and how.
     *
     * @param address with the user and password to show there
     * @param tls null for a connection in the clear
     * @param tlsName the host that the other side's certificate must name
     */
    record Target(String region, RouteAddress address, NodeTls tls, String tlsName) {}

    final GatewayFeed feed;

    private final Target target;
    private final AccountFlows flows;

    /** Completes with null when the connection is open, or with the reason why it is not. */
    private final CompletableFuture<String> outcome = new CompletableFuture<>();

    private volatile boolean told;

    Outbound(GatewayContext context, GatewayEvents events, LoopLane lane, Channel channel, Target target) {
        super(context, events, lane, channel);
        this.target = target;
        this.flows = new AccountFlows(
                context.node(),
                context.registry(),
                context.lanes(),
                this,
                AccountFlow.Order.IN_TURNS,
                context.counters().dropped::add);
        this.feed = new GatewayFeed(this, flows);
    }

    /** Begins the greeting, and gives its outcome. */
    CompletableFuture<String> start() {
        attach(Greeting.timeoutMillis(context.options(), true));
        if (target.tls() != null) {
            encrypt(target.tls().dialling(target.tlsName(), target.address().port()), () -> {});
        }
        return outcome;
    }

    @Override
    void introduced(GatewayInfo info) {
        if (info.region().isEmpty()) {
            fail(ClosedReason.INCORRECT_PORT, "it is no gateway port");
        } else if (info.refusal() == null && !info.region().equals(target.region())) {
            fail(
                    ClosedReason.WRONG_GATEWAY,
                    "it belongs to gateway \"" + ForeignServer.printable(info.region()) + "\"");
        } else if (info.lameDuck() && !events.region(target.region()).isClosing()) {
            fail(ClosedReason.ROUTE_REMOVED, "it is in lame duck mode");
        } else {
            greet();
        }
    }

    private void greet() {
        GatewayInfo own = events.info();
        send(new GatewayConnect(
                        own.serverId(),
                        own.region(),
                        target.address().user(),
                        target.address().password())
                .line());
        // A nats-server logs an error only after a CONNECT.
        if (remote().refusal() != null) {
            refuse(ClosedReason.WRONG_GATEWAY, remote().refusal());
            return;
        }
        say(own);
        send(PING);
        flush();
    }

    @Override
    public void onPong() {
        if (isOpen()) {
            watch.answered();
        } else if (remote() != null) {
            LOG.info(
                    "{} - Outbound gateway connection to \"{}\" ({}) registered",
                    label(),
                    target.region(),
                    remote().serverId());
            open();
            feed.tellAll();
            outcome.complete(null);
            awaitTold();
            tick();
        }
    }

    private void awaitTold() {
        if (flows.hasInterestWaiting()) {
            later(this::awaitTold, POLL_MILLIS);
        } else {
            told = true;
            tellInfo();
            events.changed();
        }
    }

    private void tick() {
        feed.retry();
        flows.review((account, dropped) -> LOG.warn(
                "Gateway \"{}\" is too slow for account {}: {} messages were dropped",
                target.region(),
                account,
                dropped));
        later(this::tick, TICK_MILLIS);
    }

    private void later(Runnable task, long millis) {
        if (!isClosing()) {
            var _ = lane.loop.schedule(task, millis, TimeUnit.MILLISECONDS);
        }
    }

    /** Whether the interest that this node had at the greeting is sent; from any thread. */
    boolean hasTold() {
        return told;
    }

    @Override
    void tellInfo() {
        say(events.info().withTold(told));
    }

    /** Closes it once its messages have left; from any thread. */
    void retire() {
        long deadline = System.nanoTime() + RETIRE_NANOS;
        // Lanes that were just delivering to it hand their batches over first.
        onLoop(() -> later(() -> closeWhenSent(deadline), 4 * POLL_MILLIS));
    }

    private void closeWhenSent(long deadline) {
        if (pendingBytes() == 0 || System.nanoTime() - deadline > 0) {
            close(ClosedReason.ROUTE_REMOVED);
        } else {
            later(() -> closeWhenSent(deadline), POLL_MILLIS);
        }
    }

    /** As {@link Region#deliver}; on any lane. */
    boolean deliver(Lane from, Envelope message, int place) {
        if (isClosing()) {
            return false;
        }
        AccountFlow flow = flows.of(message.account().name());
        if (!flow.takesMore(from, message.publisherSocket())) {
            return false;
        }
        Outbox outbox = from.outbox(flow);
        int maxLine = context.node().options().maxControlLine();
        if (!RouteEncoder.write(outbox, message, true, !message.leafCluster().isEmpty(), place, maxLine)) {
            message.withhold();
            return false;
        }
        outbox.passFrom(watch.pieceBytes());
        AccountLane counters = message.account().graph().lane(from);
        counters.gatewayOutMessages++;
        counters.gatewayOutBytes += message.content().length();
        if (ManagementSubjects.isMetered(message)) {
            counters.metered.crossedRegion(message.content().length());
        }
        RouteTrace tracing = trace;
        if (tracing != null) {
            tracing.routed(message, true, place);
        }
        return true;
    }

    @Override
    public void beforeTake(Transfer transfer) {
        feed.drain();
        if (isOpen()) {
            watch.widenIfFast();
        }
    }

    @Override
    public void onPing() {
        watch.pinged();
    }

    @Override
    public void onConnect(byte[] bytes, int offset, int length) {
        onFailure(ParseFailure.UNKNOWN_OPERATION);
    }

    @Override
    public void onInterest(String leafCluster, String account, String pattern, String queue, int weight) {
        onFailure(ParseFailure.UNKNOWN_OPERATION);
    }

    @Override
    public void onMessage(RouteParser message, byte[] bytes) {
        onFailure(ParseFailure.UNKNOWN_OPERATION);
    }

    /** A failed dial is logged by the dialler, which knows how often it has failed. */
    @Override
    void report(String problem) {
        boolean silent = remote() == null && target.tls() == null;
        if (!outcome.complete(silent ? problem + NO_INFO : problem) && isOpen()) {
            LOG.error("{} - {}", label(), problem);
        }
    }

    @Override
    public void stopped(ClosedReason reason) {
        if (!outcome.isDone()) {
            report(reason.text());
        }
        flows.close();
        super.stopped(reason);
    }

    @Override
    TrafficStats traffic() {
        return new TrafficStats(0, 0, outMessages(), outBytes(), 0);
    }
}
