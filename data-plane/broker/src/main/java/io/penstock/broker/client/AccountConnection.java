package io.penstock.broker.client;

import io.netty.channel.Channel;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.ConnectionType;
import io.penstock.broker.account.BoundConnection;
import io.penstock.broker.internal.LinkProbe;
import io.penstock.broker.internal.WorkerLink;
import io.penstock.broker.routing.LinkEnd;
import io.penstock.broker.routing.RoutingAccount;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.LoopLane;
import io.penstock.broker.transport.SocketConnection;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/** A socket whose peer logs in to one account: a client or a leaf node. */
public abstract class AccountConnection extends SocketConnection implements BoundConnection, LinkEnd {
    private final long randomLinkId = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);

    /** Null until it pulls or is probed. */
    private OutputPace pace;

    private volatile ConnectionInfo info;
    private Consumer<ClosedReason> farewell = reason -> {};

    protected AccountConnection(ClientContext context, LoopLane lane, Channel channel, ConnectionInfo info) {
        super(
                context.routers().lanes(),
                lane,
                channel,
                context.node().memory().unauthenticated(),
                context.pingInterval(info.type()).toNanos(),
                context.options().pingMax());
        this.info = info;
    }

    /** Whether it is bound to its account and has not ended; on the loop. */
    public abstract boolean isConnected();

    /** How the log names it. */
    public abstract String label();

    /** Writes a debug line under the connection's label; {@code text} has one placeholder. */
    public abstract void log(String text, Object detail);

    /** Encodes an error after which the connection stays open; null if the protocol has none. On the loop. */
    protected byte[] errorLine(String text) {
        return ErrorText.line(text);
    }

    /**
     * Encodes what the peer is told before a close; null for nothing. On the loop.
     *
     * @param error null if the close has no text
     */
    protected byte[] lastWord(ClosedReason reason, String error) {
        return error == null ? null : ErrorText.line(error);
    }

    public void setInfo(ConnectionInfo changed) {
        info = changed;
    }

    /** Sets what writes the transport's own last frame; on the loop. */
    public final void setFarewell(Consumer<ClosedReason> writer) {
        farewell = writer;
    }

    @Override
    public long linkId() {
        return randomLinkId;
    }

    @Override
    public final byte[] withLink(byte[] headers) {
        return pace().withLink(headers);
    }

    @Override
    public final void probed(RoutingAccount account, LinkProbe probe, boolean mayStop) {
        lane.loop.execute(() -> pace().probed(account, probe, mayStop));
    }

    private OutputPace pace() {
        if (pace == null) {
            pace = new OutputPace(this, WorkerLink.of(linkId(), backpressure.maxPending()));
        }
        return pace;
    }

    @Override
    public final void writeFarewell(ClosedReason reason) {
        farewell.accept(reason);
    }

    @Override
    public final boolean isReadyForPing() {
        return isConnected() && !isClosing();
    }

    @Override
    public final boolean isEncrypted() {
        return info.tls();
    }

    @Override
    public final long id() {
        return info.id();
    }

    @Override
    public final ConnectionKind kind() {
        return info.kind();
    }

    @Override
    public final ConnectionType type() {
        return info.type();
    }

    @Override
    public final ConnectionInfo info() {
        return info;
    }

    @Override
    public final boolean isClosed() {
        return isClosing();
    }

    @Override
    public final void sendError(String text) {
        onLoop(() -> {
            byte[] line = errorLine(text);
            if (line != null) {
                send(line);
            }
        });
    }

    @Override
    public final void close(ClosedReason reason) {
        close(reason, null);
    }

    @Override
    public final void close(ClosedReason reason, String error) {
        onLoop(() -> closeWith(reason, error));
    }

    /**
     * Closes on the loop.
     *
     * @param error null if the close has no text
     */
    protected void closeWith(ClosedReason reason, String error) {
        closeOnLoop(reason, isClosing() ? null : lastWord(reason, error));
    }
}
