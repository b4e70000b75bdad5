package io.penstock.broker.transport;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.penstock.broker.ClosedReason;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** One socket with somebody at the other end: what lanes need in order to deliver to it, and how it ends. */
public abstract class SocketConnection {
    /** How long input is discarded after the last word, so that the other side can read it before a reset. */
    private static final long LINGER_MILLIS = 250;

    /** The same when the server stops: the process does not wait long for clients that keep their half open. */
    private static final long SHUTDOWN_LINGER_MILLIS = 10;

    private static final long CLOSE_TIMEOUT_MILLIS = 2000;

    public final LoopLane lane;
    public final OutboundQueue outbound;
    public final Backpressure backpressure;
    private final Channel channel;
    private final ReadHolds holds;
    /** One for each lane; a slot is touched by its lane only. */
    private final Outbox[] outboxes;

    private volatile boolean closing;
    private final Instant started = Instant.now();
    private final KeepAlive keepAlive;
    private long lastHeard;
    private volatile long lastActivityMillis = started.toEpochMilli();

    /** Written by the loop. */
    private final AtomicLong outMessages = new AtomicLong();

    private final AtomicLong outBytes = new AtomicLong();

    @SuppressWarnings("this-escape") // The parts keep the reference and call nothing while they are constructed.
    protected SocketConnection(Lanes lanes, LoopLane lane, Channel channel, long pingNanos, int pingMax) {

        this.lane = lane;
        this.channel = channel;
        this.outbound = new OutboundQueue(this);
        this.outboxes = new Outbox[lanes.count()];
        this.holds = new ReadHolds(channel);
        this.backpressure = new Backpressure(this, holds);
        this.keepAlive = new KeepAlive(this, pingNanos, pingMax);
    }

    // What kinds of wires do differently, on the loop.

    /** Longest time that written bytes may wait. */
    public abstract long writeDeadlineNanos();

    /** Whether there is anybody who would answer a PING. */
    public abstract boolean isReadyForPing();

    /** It does not answer PINGs any more. */
    public abstract void stale();

    /** It does not read fast enough. */
    public abstract void reportSlow(ClosedReason reason);

    /** Gives up everything that it holds; called once. */
    public abstract void stopped(ClosedReason reason);

    /** Bytes that are no message are about to be added. */
    public abstract void sending(byte[] bytes);

    /** It missed the write deadline but took something: whether it stays. */
    public boolean bearsSlow() {
        return false;
    }

    /** Messages were handed over for it; on the thread of that lane. */
    protected void countOutput(Lane from, int messages, long bytes) {}

    /** Before bytes from a lane are queued. */
    public void beforeTake(Transfer transfer) {}

    /** The last thing written before our half of the socket is closed. */
    public void writeFarewell(ClosedReason reason) {}

    // Delivery, from any lane.

    public Outbox outbox(Lane from) {
        Outbox outbox = outboxes[from.index];
        if (outbox == null) {
            outbox = new Outbox(this, from);
            outboxes[from.index] = outbox;
        }
        return outbox;
    }

    /**
     * Whether a message may be added; a receiver that lags slows the publisher, or loses the message.
     *
     * @param publisher null when the message is not from a client of this node
     */
    public boolean takesMore(Lane from, SocketConnection publisher) {
        return !closing && backpressure.admits(from, publisher);
    }

    /** It was stalled for the sake of a receiver that lags. */
    protected void stalled() {}

    /** Takes bytes from a lane and brings them to this connection's loop. */
    public void accept(Lane from, Transfer transfer) {
        if (from == lane) {
            take(transfer);
            return;
        }
        if (closing || backpressure.isOverflowing()) {
            transfer.bytes().release();
            if (!closing) {
                lane.loop.execute(() -> slowConsumer(ClosedReason.SLOW_CONSUMER_PENDING_BYTES));
            }
            return;
        }
        outbound.sent(transfer.bytes().readableBytes());
        from.leave(lane, transfer);
        if (lane.isInboxFull() && from instanceof LoopLane loop && loop.reader() != null) {
            loop.reader().backpressure.pauseFor(lane);
        }
    }

    /** On the loop. */
    public void take(Transfer transfer) {
        beforeTake(transfer);
        outMessages.lazySet(outMessages.get() + transfer.messages());
        outBytes.lazySet(outBytes.get() + transfer.messageBytes());
        outbound.add(transfer);
        if (backpressure.isOverflowing()) {
            slowConsumer(ClosedReason.SLOW_CONSUMER_PENDING_BYTES);
        }
    }

    /** Adds bytes that are no message, in order with the messages of this loop; on the loop. */
    public void send(byte[] bytes) {
        if (!closing) {
            sending(bytes);
            lane.outbox(this).raw(bytes);
        }
    }

    // Life, on the loop.

    public void startKeepAlive() {
        lastHeard = System.nanoTime();
        keepAlive.start();
    }

    public KeepAlive keepAlive() {
        return keepAlive;
    }

    public ReadHolds holds() {
        return holds;
    }

    public Channel channel() {
        return channel;
    }

    public void heard(long now) {
        lastHeard = now;
        lastActivityMillis = System.currentTimeMillis();
    }

    public long lastHeard() {
        return lastHeard;
    }

    // The end, on the loop.

    public void slowConsumer(ClosedReason reason) {
        if (closing) {
            return;
        }
        reportSlow(reason);
        end(reason);
        outbound.close();
        var _ = channel.close();
    }

    /** The socket is gone. */
    public void lost(ClosedReason reason) {
        end(reason);
        outbound.close();
    }

    private void end(ClosedReason reason) {
        if (closing) {
            return;
        }
        closing = true;
        backpressure.releaseAll();
        keepAlive.stop();
        stopped(reason);
    }

    /** @param lastWord null for none */
    public void closeOnLoop(ClosedReason reason, byte[] lastWord) {
        if (closing) {
            return;
        }
        if (lastWord != null) {
            sending(lastWord);
        }
        Outbox own = outboxes[lane.index];
        if (own != null) {
            own.handOver();
        }
        end(reason);
        if (!channel.isActive() || !outbound.isAttached()) {
            outbound.close();
            var _ = channel.close();
            return;
        }
        if (lastWord != null) {
            outbound.add(Lane.allocator().directBuffer(lastWord.length).writeBytes(lastWord));
        }
        outbound.flushAll();
        writeFarewell(reason);
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener((ChannelFutureListener) done -> linger(reason));
        var _ = lane.loop.schedule(this::closeChannel, CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Closes our half first and reads on for a moment: unread input would make the system drop our last word. */
    private void linger(ClosedReason reason) {
        long millis = reason == ClosedReason.SERVER_SHUTDOWN ? SHUTDOWN_LINGER_MILLIS : LINGER_MILLIS;
        holds.clear();
        if (isEncrypted() && channel.pipeline().get("tls") instanceof SslHandler tls) {
            // The close below then waits for the peer's close_notify.
            tls.setCloseNotifyReadTimeoutMillis(millis);
        }
        if (!isEncrypted() && channel instanceof DuplexChannel duplex && channel.isActive()) {
            var _ = duplex.shutdownOutput();
            var _ = lane.loop.schedule(this::closeChannel, millis, TimeUnit.MILLISECONDS);
        } else {
            closeChannel();
        }
    }

    /** Whether TLS has its own way of ending. */
    public abstract boolean isEncrypted();

    private void closeChannel() {
        outbound.close();
        var _ = channel.close();
    }

    public void onLoop(Runnable task) {
        if (lane.isCurrent()) {
            task.run();
        } else {
            lane.loop.execute(task);
        }
    }

    // The view of others.

    public boolean isClosing() {
        return closing;
    }

    public Instant started() {
        return started;
    }

    public Instant lastActivity() {
        return Instant.ofEpochMilli(lastActivityMillis);
    }

    public long roundTripNanos() {
        return keepAlive.roundTripNanos();
    }

    public long outMessages() {
        return outMessages.get();
    }

    public long outBytes() {
        return outBytes.get();
    }

    public long pendingBytes() {
        return outbound.pending();
    }
}
