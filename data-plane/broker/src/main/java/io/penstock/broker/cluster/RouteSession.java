package io.penstock.broker.cluster;

import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.compression.SnappyFrameDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ScheduledFuture;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.internal.ReadPause;
import io.penstock.broker.remote.AccountTable;
import io.penstock.broker.remote.Greeting;
import io.penstock.broker.remote.InterestTag;
import io.penstock.broker.remote.MessageReader;
import io.penstock.broker.remote.RouteInput;
import io.penstock.broker.route.ClusterOptions;
import io.penstock.broker.route.CompressionMode;
import io.penstock.broker.route.ForeignServer;
import io.penstock.broker.route.FrameEncoder;
import io.penstock.broker.route.NodeTls;
import io.penstock.broker.route.RouteConnect;
import io.penstock.broker.route.RouteInfo;
import io.penstock.broker.route.RouteParser;
import io.penstock.broker.route.RouteSink;
import io.penstock.broker.route.RouteSlots;
import io.penstock.broker.route.WireName;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.Lane;
import io.penstock.protocol.ParseFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The protocol of one route. On its loop.
 *
 * <pre>
 *   who was dialled                     who dials
 *   INFO                            →
 *                                   ←   [TLS] CONNECT, INFO, PING
 *   (secret, names, duplicates)
 *   PONG                            →
 *   both: [compression] RS+…, then anything in either direction
 * </pre>
 */
final class RouteSession implements RouteSink {
    private static final Logger LOG = LoggerFactory.getLogger(RouteSession.class);
    static final byte[] PING = "PING\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] PONG = "PONG\r\n".getBytes(StandardCharsets.US_ASCII);

    /** How far the route has come. */
    private enum Stage {
        /** The greeting is under way. */
        GREETING,
        /** The mesh decides. */
        JUDGED,
        /** Messages flow. */
        OPEN,
        /** Nothing more is read. */
        ENDED
    }

    private final RouteConnection route;
    private final ClusterContext context;
    private final Mesh mesh;
    /** Null when the other side dialled. */
    private final RouteDial dial;

    /** What this node says in the greeting, and both sides go by, whatever a reload makes of it meanwhile. */
    private final RouteInfo said;

    private final NodeTls tls;
    private final String dialSecret;

    private final RouteParser parser;
    private final AccountTable accounts;
    private final MessageReader reader;
    /** Written by the loop. */
    private volatile Stage stage = Stage.GREETING;

    private ScheduledFuture<?> timer;
    private ReadPause judging;
    private RouteConnect connect;
    private boolean told;
    private String refusal;
    private volatile CompressionMode compression = CompressionMode.OFF;

    RouteSession(RouteConnection route, RouteCredentials admission, RouteDial dial) {
        this.route = route;
        this.context = route.context;
        this.mesh = route.mesh;
        this.dial = dial;
        this.said = mesh.info();
        this.tls = admission.tls();
        this.dialSecret = admission.dialSecret();
        this.parser = new RouteParser(this, context.options().maxControlLine() * Greeting.LINE_FACTOR);
        this.reader = new MessageReader(
                context.node(), context.routers().of(route.lane), route, route::peer, context.registry()::undelivered);
        this.accounts = new AccountTable(context.registry());
    }

    RouteParser parser() {
        return parser;
    }

    boolean isOpen() {
        return stage == Stage.OPEN;
    }

    /** What is done to the bytes sent now: off, or a level. From any thread. */
    CompressionMode compression() {
        CompressionMode mode = compression;
        return mode == CompressionMode.AUTO ? options().thresholds().level(route.roundTripNanos()) : mode;
    }

    /** Changes the level; false when that would begin or end the frames, which only a greeting can. */
    boolean compress(CompressionMode mode) {
        if ((mode == CompressionMode.OFF) != (compression == CompressionMode.OFF)) {
            return false;
        }
        compression = mode;
        return true;
    }

    long inMessages() {
        return reader.messages();
    }

    long inBytes() {
        return reader.bytes();
    }

    private ClusterOptions options() {
        return route.options();
    }

    /** Begins the greeting. */
    void start() {
        timer = route.lane.loop.schedule(
                () -> route.close(ClosedReason.AUTHENTICATION_TIMEOUT, ErrorText.AUTHENTICATION_TIMEOUT),
                Greeting.timeoutMillis(options(), dial != null),
                TimeUnit.MILLISECONDS);
        if (dial == null) {
            route.send(said.line());
            if (tls != null) {
                // INFO goes in the clear, so it must be past the place where TLS will stand.
                route.flush();
                encrypt(tls.accepting());
            }
        }
    }

    private void encrypt(SslHandler handler) {
        route.channel().pipeline().addFirst("tls", handler);
        route.setEncrypted();
        handler.handshakeFuture().addListener(done -> {
            if (!done.isSuccess()) {
                LOG.warn(
                        "{} - rid:{} - TLS route handshake error: {}",
                        route.host(),
                        route.id,
                        done.cause().toString());
                refusal = "TLS handshake: " + done.cause().getMessage();
                route.close(ClosedReason.TLS_HANDSHAKE_FAILURE, null);
            } else if (dial != null) {
                greet();
            }
        });
    }

    // The greeting.

    @Override
    public void onInfo(byte[] bytes, int offset, int length) {
        RouteInfo info;
        String foreign;
        try {
            foreign = stage == Stage.GREETING ? ForeignServer.refusal(bytes, offset, length) : null;
            info = RouteInfo.read(bytes, offset, length);
        } catch (IOException e) {
            LOG.warn("{} - rid:{} - INFO cannot be read: {}", route.host(), route.id, e.getMessage());
            route.close(ClosedReason.PARSE_ERROR, null);
            return;
        }
        if (foreign != null) {
            refuseForeign(foreign);
        } else if (stage == Stage.OPEN) {
            mesh.informed(route, info);
        } else if (route.remote() == null && stage == Stage.GREETING) {
            route.setRemote(info);
            if (dial != null) {
                answer(info);
            }
        }
    }

    private void refuseForeign(String reason) {
        if (dial == null) {
            LOG.error("{} - rid:{} - {}", route.host(), route.id, reason);
            refuse(ClosedReason.PROTOCOL_VIOLATION, reason);
        } else {
            // The failed dial is logged with its address. A nats-server would take an -ERR here for a failed login.
            refusal = reason;
            route.close(ClosedReason.PROTOCOL_VIOLATION, null);
        }
    }

    /** The dialled side has said who it is. */
    private void answer(RouteInfo info) {
        if (info.node().serverId().equals(context.identity().id())) {
            finish(RouteDial.Outcome.SELF, null);
            route.close(ClosedReason.DUPLICATE_ROUTE, null);
        } else if (mesh.isDuplicate(info, dial)) {
            finish(RouteDial.Outcome.DUPLICATE, null);
            route.close(ClosedReason.DUPLICATE_ROUTE, null);
        } else if (info.tlsRequired() != (tls != null)) {
            String detail = info.tlsRequired()
                    ? "it requires TLS: add cluster.tls here"
                    : "it speaks without TLS: add cluster.tls there";
            LOG.error("{} - rid:{} - no route to {}: {}", route.host(), route.id, dial.address(), detail);
            finish(RouteDial.Outcome.FAILED, detail);
            route.close(ClosedReason.TLS_HANDSHAKE_FAILURE, null);
        } else if (tls != null) {
            encrypt(tls.dialling(dial.address().host(), dial.address().port()));
        } else {
            greet();
        }
    }

    private void greet() {
        String user = dial.address().user();
        String password = dial.address().password();
        if (user == null) {
            user = options().user();
            password = dialSecret;
        }
        RouteConnect connect = new RouteConnect(
                context.identity().id(), said.node().cluster(), said.dynamicCluster(), user, password, false);
        route.send(connect.line(options().tls() != null));
        route.send(said.withIndex(dial.slot()).line());
        route.send(PING);
        route.flush();
    }

    @Override
    public void onConnect(byte[] bytes, int offset, int length) {
        if (route.trace != null) {
            route.trace.heardConnect(bytes, offset, length);
        }
        if (stage != Stage.GREETING || dial != null || connect != null) {
            route.close(ClosedReason.PROTOCOL_VIOLATION, ErrorText.UNKNOWN_OPERATION);
            return;
        }
        try {
            connect = RouteConnect.read(bytes, offset, length);
        } catch (IOException e) {
            route.close(ClosedReason.PARSE_ERROR, null);
            return;
        }
        if (connect.client()) {
            route.close(ClosedReason.INCORRECT_PORT, ErrorText.ROUTE_PORT);
        } else if (!said.dynamicCluster()
                && !connect.dynamicCluster()
                && !said.node().cluster().equals(connect.cluster())) {
            String error = "Rejecting connection, cluster name \"" + connect.cluster() + "\" does not match \""
                    + said.node().cluster() + "\"";
            LOG.error("{} - rid:{} - {}", route.host(), route.id, error);
            route.close(ClosedReason.CLUSTER_NAME_CONFLICT, error);
        }
    }

    @Override
    public void onPing() {
        if (route.trace != null) {
            route.trace.heard("PING");
        }
        if (stage == Stage.OPEN) {
            route.send(PONG);
        } else if (stage == Stage.GREETING && connect != null && route.remote() != null) {
            judge();
        } else {
            unauthorized("it did not introduce itself");
        }
    }

    private void unauthorized(String detail) {
        LOG.error("{} - rid:{} - authentication error: {}", route.host(), route.id, detail);
        route.close(ClosedReason.AUTHENTICATION_FAILURE, ErrorText.AUTHORIZATION);
    }

    /** The dialling side has said everything; nothing more is read until it is let in. */
    private void judge() {
        stage = Stage.JUDGED;
        judging = route.pauseInput();
        Greeting.checkSecret(route, options(), connect.user(), connect.password(), known -> {
            if (stage != Stage.JUDGED) {
                return;
            }
            if (known) {
                place();
            } else {
                unauthorized("wrong user or password of the cluster");
            }
        });
    }

    /** Finds out which connection it is, and asks the mesh. */
    private void place() {
        RouteInfo theirs = route.remote();
        RouteSlots between = RouteSlots.between(said, theirs);
        int slot = dial != null ? dial.slot() : Math.max(0, theirs.poolIndex());
        if (slot >= between.count()) {
            refuse(ClosedReason.PROTOCOL_VIOLATION, "no connection " + slot + " between these nodes");
            return;
        }
        route.place(between, slot);
        parser.setAccountOmitted(route.isDedicated());
        // Monitoring lists the route as soon as the mesh has it.
        compression = said.compression().with(theirs.compression());
        mesh.register(route);
    }

    @Override
    public void onPong() {
        if (route.trace != null) {
            route.trace.heard("PONG");
        }
        if (stage == Stage.OPEN) {
            route.keepAlive().answered();
            route.pings.pong();
        } else if (dial != null && stage == Stage.GREETING && route.remote() != null) {
            stage = Stage.JUDGED;
            judging = route.pauseInput();
            place();
        }
    }

    /** The mesh does not take it. */
    void refuse(ClosedReason reason, String error) {
        assert route.lane.checkCurrent();
        refusal = error;
        noteOwnName(error);
        route.close(reason, error);
    }

    private void noteOwnName(String error) {
        RouteInfo remote = route.remote();
        if (error != null
                && remote != null
                && error.contains("duplicate name: \"" + context.identity().name() + '"')) {
            mesh.tell(listener -> listener.nameRefused(remote.node().name()));
        }
    }

    /** The mesh has taken it. */
    void open() {
        assert route.lane.checkCurrent();
        if (stage != Stage.JUDGED) {
            return;
        }
        if (!route.channel().isActive()) {
            route.close(ClosedReason.CLIENT_CLOSED, null);
            return;
        }
        timer.cancel(false);
        if (dial == null) {
            route.send(PONG);
        }
        // Everything in the clear, and PONG before any interest.
        route.flush();
        if (compression != CompressionMode.OFF) {
            ChannelPipeline pipeline = route.channel().pipeline();
            pipeline.addBefore("route", "decompress", new SnappyFrameDecoder(true));
            pipeline.addBefore("route", "compress", new FrameEncoder(this::compression));
            route.inBurst(() -> pipeline.get(RouteInput.class).decodeDeferred(pipeline.context("decompress")));
        }
        route.bindMemory(context.node().memory().routes());
        stage = Stage.OPEN;
        parser.open();
        route.startKeepAlive();
        route.feed.begin();
        finish(RouteDial.Outcome.OPENED, null);
        judging.resume();
        // A reload during the greeting told open routes alone.
        if (!said.equals(mesh.info())) {
            sendWhenOpen(mesh.info().line());
        }
        route.follow();
    }

    /** Sends a line that is of no use before the route is open. */
    void sendWhenOpen(byte[] line) {
        assert route.lane.checkCurrent();
        if (stage == Stage.OPEN) {
            route.send(line);
        }
    }

    /** Asks whether anybody is still there. */
    void probe() {
        sendWhenOpen(PING);
    }

    @Override
    public void onError(byte[] bytes, int offset, int length) {
        String text = new String(bytes, offset, length, StandardCharsets.UTF_8);
        refusal = text;
        if (text.contains(ErrorText.DUPLICATE_ROUTE)) {
            route.close(ClosedReason.DUPLICATE_ROUTE, null);
            return;
        }
        LOG.warn("{} - rid:{} - the other node says {}", route.host(), route.id, text);
        noteOwnName(text);
        route.close(ClosedReason.PARSE_ERROR, null);
    }

    @Override
    public void onFailure(ParseFailure failure) {
        if (stage == Stage.GREETING && dial == null && failure == ParseFailure.MALFORMED_ARGUMENTS) {
            unauthorized("messages before CONNECT");
            return;
        }
        Greeting.closeUnreadable(route, failure);
    }

    // Messages.

    @Override
    public void onInterest(String tag, String account, String pattern, String queue, int weight) {
        if (route.trace != null) {
            route.trace.heardInterest(account, pattern, queue, weight);
        }
        route.lane.spend(Lane.WORK_BETWEEN_CHECKS);
        String name = account == null ? route.slots().account(route.slot()) : WireName.decode(account);
        route.interest.set(InterestTag.read(tag, name, pattern, queue), weight);
    }

    @Override
    public void onMessage(RouteParser message, byte[] bytes) {
        if (route.trace != null) {
            route.trace.heard(message, bytes);
        }
        reader.read(message, bytes, account(message, bytes));
    }

    private LocalAccount account(RouteParser message, byte[] bytes) {
        if (!route.isDedicated()) {
            return accounts.find(bytes, message.accountOffset(), message.accountLength());
        }
        return context.registry().find(route.slots().account(route.slot()));
    }

    // The end.

    void stop(ClosedReason reason) {
        Stage before = stage;
        stage = Stage.ENDED;
        parser.stop();
        if (timer != null) {
            timer.cancel(false);
        }
        finish(RouteDial.Outcome.FAILED, refusal == null ? reason.text() : refusal);
        if (before != Stage.GREETING) {
            mesh.closed(route);
        }
    }

    private void finish(RouteDial.Outcome outcome, String detail) {
        if (dial != null && !told) {
            told = true;
            boolean duplicate = detail != null && detail.contains(ErrorText.DUPLICATE_ROUTE);
            dial.done(duplicate ? RouteDial.Outcome.DUPLICATE : outcome, route.remote(), detail);
        }
    }
}
