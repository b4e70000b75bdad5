package io.penstock.broker.gateway;

import io.netty.channel.Channel;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.internal.ReadPause;
import io.penstock.broker.metering.TrafficStats;
import io.penstock.broker.region.GatewayConnect;
import io.penstock.broker.region.GatewayInfo;
import io.penstock.broker.region.GatewayOptions;
import io.penstock.broker.remote.AccountTable;
import io.penstock.broker.remote.Greeting;
import io.penstock.broker.remote.MessageReader;
import io.penstock.broker.remote.RemoteInterest;
import io.penstock.broker.route.ForeignServer;
import io.penstock.broker.route.NodeTls;
import io.penstock.broker.route.RouteParser;
import io.penstock.broker.route.RoutePermissions;
import io.penstock.broker.route.WireName;
import io.penstock.broker.routing.AccountLane;
import io.penstock.broker.routing.Interest;
import io.penstock.broker.routing.SubscriptionTarget;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.Lane;
import io.penstock.broker.transport.LoopLane;
import io.penstock.protocol.ParseFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection that a node of another region has dialled. It brings that node's interest, which this node passes on to its
 * cluster, and the messages of that node for this whole region.
 */
final class Inbound extends GatewayConnection {
    private static final Logger LOG = LoggerFactory.getLogger(Inbound.class);
    private static final byte[] PONG = "PONG\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final String WRONG_PORT = "attempted to connect to gateway port";

    /** The options of the greeting, whatever a reload makes of them meanwhile. */
    private final GatewayOptions admission;

    private final AccountTable accounts;
    private GatewayConnect connect;

    /** Null until it is open, as is the reader. */
    private RemoteInterest interest;

    private volatile MessageReader reader;

    Inbound(GatewayContext context, GatewayEvents events, LoopLane lane, Channel channel, GatewayOptions admission) {
        super(context, events, lane, channel);
        this.admission = admission;
        this.accounts = new AccountTable(context.registry());
    }

    /** @param tls null for a connection in the clear */
    void start(NodeTls tls) {
        attach(Greeting.timeoutMillis(admission, false));
        Runnable introduce = () -> say(events.info().withoutGossip());
        if (tls == null) {
            introduce.run();
        } else {
            encrypt(tls.accepting(), introduce);
        }
    }

    @Override
    public void onConnect(byte[] bytes, int offset, int length) {
        if (connect != null) {
            onFailure(ParseFailure.UNKNOWN_OPERATION);
            return;
        }
        try {
            connect = GatewayConnect.read(bytes, offset, length);
        } catch (IOException e) {
            fail(ClosedReason.PARSE_ERROR, "its CONNECT cannot be read");
            return;
        }
        if (connect.region().isEmpty()) {
            refuse(ClosedReason.INCORRECT_PORT, WRONG_PORT);
        }
    }

    @Override
    void introduced(GatewayInfo info) {
        if (connect == null || !connect.region().equals(info.region())) {
            unauthorized("it did not introduce itself");
        } else if (info.refusal() != null) {
            refuse(ClosedReason.WRONG_GATEWAY, info.refusal());
        }
    }

    @Override
    public void onPing() {
        if (isOpen()) {
            watch.pinged();
        } else if (remote() == null) {
            unauthorized("it did not introduce itself");
        } else {
            ReadPause pause = pauseInput();
            Greeting.checkSecret(this, admission, connect.user(), connect.password(), known -> {
                judge(known);
                pause.resume();
            });
        }
    }

    private void judge(boolean known) {
        if (isClosing()) {
            return;
        }
        if (!known) {
            unauthorized("wrong user or password of the gateway");
        } else if (!context.options().accepts(connect.region())) {
            String why = connect.region().equals(admission.name())
                    ? "it has the name of this cluster"
                    : "reject_unknown_cluster is set";
            refuse(
                    ClosedReason.WRONG_GATEWAY,
                    "Connection from gateway \"" + ForeignServer.printable(connect.region()) + "\" rejected: " + why);
        } else {
            admit(events.region(connect.region()));
        }
    }

    private void admit(Region region) {
        interest = new RemoteInterest(
                context.registry(),
                () -> RoutePermissions.ALL,
                wanted -> new SubscriptionTarget.Remote(region, wanted.leafCluster(), true));
        reader = new MessageReader(
                context.node(),
                context.routers().of(lane),
                region,
                this::peer,
                message -> events.unwanted(lane, message));
        parser.open();
        send(PONG);
        // Pings overtake what waits, and the caller takes none before this PONG.
        flush();
        LOG.info(
                "{} - Inbound gateway connection from \"{}\" ({}) registered",
                label(),
                connect.region(),
                remote().serverId());
        open();
        tellInfo();
    }

    private void unauthorized(String detail) {
        report("authentication error: " + detail);
        closeOnLoop(ClosedReason.AUTHENTICATION_FAILURE, ErrorText.line(ErrorText.AUTHORIZATION));
    }

    @Override
    void report(String problem) {
        LOG.error("{} - {}", label(), problem);
    }

    @Override
    public void onPong() {
        watch.answered();
    }

    @Override
    public void onInterest(String leafCluster, String account, String pattern, String queue, int weight) {
        if (trace != null) {
            trace.heardInterest(account, pattern, queue, weight);
        }
        lane.spend(Lane.WORK_BETWEEN_CHECKS);
        interest.set(new Interest(WireName.decode(account), pattern, queue, leafCluster, null), weight);
    }

    @Override
    public void onMessage(RouteParser message, byte[] bytes) {
        if (trace != null) {
            trace.heard(message, bytes);
        }
        LocalAccount account = accounts.find(bytes, message.accountOffset(), message.accountLength());
        if (account == null) {
            // The account's first interest may still be on its way from another node of this cluster.
            String name =
                    new String(bytes, message.accountOffset(), message.accountLength(), StandardCharsets.ISO_8859_1);
            account = context.registry().getOrCreate(WireName.decode(name));
        }
        if (account.isSystem() && context.oldNodes().recognise(remote(), message, bytes)) {
            refuseIfTooOld();
            return;
        }
        AccountLane counters = account.graph().lane(lane);
        counters.gatewayInMessages++;
        counters.gatewayInBytes += message.contentLength();
        reader.read(message, bytes, account.isRegionLocal() ? null : account);
    }

    /** An account was made anew; from any thread. */
    void accountCreated(LocalAccount account) {
        // Never at once: the account may be made for a line that this connection is reading.
        lane.loop.execute(() -> interest.accountCreated(account));
    }

    @Override
    public void stopped(ClosedReason reason) {
        if (interest != null) {
            interest.clear(lane::nextTurn);
        }
        super.stopped(reason);
    }

    @Override
    TrafficStats traffic() {
        MessageReader counted = reader;
        return counted == null ? TrafficStats.NONE : new TrafficStats(counted.messages(), counted.bytes(), 0, 0, 0);
    }
}
