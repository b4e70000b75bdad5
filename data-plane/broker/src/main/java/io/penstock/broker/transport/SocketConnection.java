package io.penstock.broker.transport;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ScheduledFuture;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.internal.ReadPause;
import io.penstock.broker.memory.AccountMemory;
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

    /** How long a slow consumer has to read what its channel holds, and the reason behind that. */
    private static final long SLOW_CLOSE_MILLIS = 5000;

    public final LoopLane lane;
    public final OutboundQueue outbound;
    public final Backpressure backpressure;

    /** Marks its messages once it has sent a fast batch, else 0. Owned by the loop. */
    public int batchMark;

    private final Channel channel;
    private final ReadHolds holds;
    /** One for each lane; a slot is touched by its lane only. */
    private final Outbox[] outboxes;

    private volatile boolean closing;

    /** Whether output is dropped, because the connection is being cut off or its socket is gone. */
    private volatile boolean refusing;

    /** Whether input is dropped and no new message is taken, because the user has lost its rights. */
    private volatile boolean silenced;

    /** Whether the peer may send for a while before it reads the last word. Owned by the loop. */
    private boolean readsLate;

    private final InputMemory inputMemory;
    private InputHandler input;
    private final Instant started = Instant.now();
    private final KeepAlive keepAlive;
    private long lastHeard;
    private volatile long lastActivityMillis = started.toEpochMilli();

    /** Written by the loop. */
    private final AtomicLong outMessages = new AtomicLong();

    private final AtomicLong outBytes = new AtomicLong();

    @SuppressWarnings("this-escape") // The parts keep the reference and call nothing while they are constructed.
    protected SocketConnection(
            Lanes lanes, LoopLane lane, Channel channel, AccountMemory memory, long pingNanos, int pingMax) {

        this.lane = lane;
        this.channel = channel;
        this.outbound = new OutboundQueue(this);
        this.outboxes = new Outbox[lanes.count()];
        this.holds = new ReadHolds(channel);
        this.backpressure = new Backpressure(this, holds, outbound);
        this.keepAlive = new KeepAlive(this, pingNanos, pingMax);
        this.inputMemory = new InputMemory(this, holds);
        bindMemory(memory);
    }

    /** Charges its buffers to these shares from now on; on the loop. */
    public final void bindMemory(AccountMemory memory) {
        outbound.bind(memory.output());
        inputMemory.bind(memory.input());
    }

    // What kinds of wires do differently, on the loop.

    /** Longest time that written bytes may wait. */
    public abstract long writeDeadlineNanos();

    /** Whether there is anybody who would answer a PING. */
    public abstract boolean isReadyForPing();

    /** It does not answer PINGs any more. */
    public abstract void stale();

    /** It is about to be closed because it does not read fast enough. */
    protected abstract void reportSlow(ClosedReason reason);

    /** It is about to be closed for want of memory, and not as a slow consumer. */
    protected abstract void reportMemory(ClosedReason reason);

    /** The line that tells the other side why it is cut off; null to close the socket at once. */
    protected abstract byte[] explain(ClosedReason reason);

    /** Gives up everything that it holds; called once. */
    public abstract void stopped(ClosedReason reason);

    /** Bytes that are no message are about to be added. */
    public abstract void sending(byte[] bytes);

    /** It missed the write deadline but took something: whether it stays. */
    public boolean bearsSlow() {
        return false;
    }

    /** It took nothing within the write deadline: whether it stays. */
    public boolean bearsStuck() {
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
            outbox = new Outbox(this, outbound, from);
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
        return !closing && !refusing && !silenced && backpressure.admits(from, publisher);
    }

    /** It was stalled for the sake of a receiver that lags. */
    protected void stalled() {}

    /** Takes bytes from a lane and brings them to this connection's loop. */
    void accept(Lane from, Transfer transfer) {
        if (from == lane) {
            take(transfer);
            return;
        }
        if (!closing && backpressure.isOverflowing()) {
            cutOff(ClosedReason.SLOW_CONSUMER_PENDING_BYTES);
        }
        if (closing || refusing) {
            transfer.release();
            return;
        }
        outbound.sent(transfer.size());
        from.leave(lane, transfer);
        if (lane.isInboxFull() && from instanceof LoopLane loop && loop.reader() != null) {
            loop.reader().backpressure.pauseFor(lane);
        }
    }

    /** On the loop. */
    void take(Transfer transfer) {
        if (refusing) {
            transfer.release();
            return;
        }
        beforeTake(transfer);
        outMessages.lazySet(outMessages.get() + transfer.messages());
        outBytes.lazySet(outBytes.get() + transfer.messageBytes());
        outbound.add(transfer);
        if (backpressure.isOverflowing()) {
            cutOff(ClosedReason.SLOW_CONSUMER_PENDING_BYTES);
        }
    }

    /** Writes what was sent so far to the channel now, before the pipeline changes; on the loop. */
    public void flush() {
        outbox(lane).handOver();
        outbound.flush(/* pausing= */ false);
    }

    /** Adds bytes that are no message, in order with the messages of this loop; on the loop. */
    public void send(byte[] bytes) {
        if (!closing) {
            sending(bytes);
            collectUnderWay();
            lane.outbox(this).raw(bytes);
        }
    }

    /** A PONG or a last word must follow what other loops have handed over, since their publishers were told so. */
    private void collectUnderWay() {
        if (outbound.hasUnderWay()) {
            lane.takeInbox();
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

    ReadHolds holds() {
        return holds;
    }

    InputMemory inputMemory() {
        return inputMemory;
    }

    void attach(InputHandler handler, ChannelHandlerContext context) {
        input = handler;
        outbound.attach(context);
    }

    public InputHandler input() {
        return input;
    }

    /**
     * Stops parsing behind the current operation and reading from the socket, until the pause is resumed from any thread.
     * Nothing is dropped, and a close by the peer waits for the pause. On the loop.
     */
    public ReadPause pauseInput() {
        return input.pause();
    }

    /** As {@link #pauseInput}, but the pause also ends by itself after this time. */
    public ReadPause pauseInputFor(long nanos) {
        ReadPause pause = pauseInput();
        ScheduledFuture<?> timer = lane.loop.schedule(pause::resume, nanos, TimeUnit.NANOSECONDS);
        return () -> {
            timer.cancel(false);
            pause.resume();
        };
    }

    /** Handles input of this connection from a task or timer of its loop, and flushes the receivers. */
    public void inBurst(Runnable work) {
        lane.beginBurst(this);
        try {
            work.run();
        } catch (RuntimeException e) {
            input.failed(e);
        } finally {
            lane.endBurst();
        }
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

    /** Takes no more output from now on, drops what waits and closes with a reason; from any thread. */
    void cutOff(ClosedReason reason) {
        if (!refusing) {
            refusing = true;
            lane.loop.execute(() -> closeWithReason(reason));
        }
    }

    /** Drops all further input and output, except for the last word; from any thread. */
    public void silence() {
        silenceMessages();
        refusing = true;
    }

    /** Drops all further input and makes {@link #takesMore} refuse, but writes what is handed over; from any thread. */
    protected final void silenceMessages() {
        silenced = true;
    }

    /** The silenced peer has sent more. */
    protected void inputDropped() {}

    public final boolean isSilenced() {
        return silenced;
    }

    /** The node needs the memory of its output; from any thread. */
    void evictOutput(Runnable done) {
        refusing = true;
        lane.loop.execute(() -> {
            if (closing || !channel.isActive()) {
                // Only what the channel holds is left, and the node cannot wait for it to be read.
                closeChannel();
            }
            closeWithReason(ClosedReason.SLOW_CONSUMER_NODE_MEMORY);
            done.run();
        });
    }

    /** Closes for being slow or for want of memory. The reason follows the last whole message that was written. */
    public void closeWithReason(ClosedReason reason) {
        assert lane.checkCurrent();
        if (closing) {
            return;
        }
        if (isSlow(reason)) {
            reportSlow(reason);
        } else {
            reportMemory(reason);
        }
        if (refusing) {
            outbound.dropWaiting();
        }
        byte[] explanation = explain(reason);
        if (explanation == null) {
            abort(reason);
        } else {
            closeOnLoop(reason, explanation);
        }
    }

    protected static boolean isSlow(ClosedReason reason) {
        return reason == ClosedReason.SLOW_CONSUMER_PENDING_BYTES
                || reason == ClosedReason.SLOW_CONSUMER_WRITE_DEADLINE
                || reason == ClosedReason.SLOW_CONSUMER_NODE_MEMORY;
    }

    /** A handler of its channel could not allocate a buffer. */
    void outOfMemory() {
        if (!outbound.isWriting()) {
            closeWithReason(ClosedReason.OUT_OF_MEMORY);
            return;
        }
        // A part of a message is missing, so nothing more may be written.
        reportMemory(ClosedReason.OUT_OF_MEMORY);
        abort(ClosedReason.OUT_OF_MEMORY);
    }

    void abort(ClosedReason reason) {
        end(reason);
        closeChannel();
    }

    /** Ends the connection and drops its waiting output, but leaves the socket open for a successor. */
    public final void leaveSocket() {
        assert lane.checkCurrent();
        end(ClosedReason.CLIENT_CLOSED);
        refusing = true;
        outbound.close();
        holds.clear();
        channel.pipeline().remove(input);
    }

    /** The peer sends no more, and everything that it sent is processed. */
    void inputEnded() {
        // A connection that is closing goes on to send its last bytes, unless it has sent them.
        if (!closing
                || (channel instanceof DuplexChannel duplex && duplex.isOutputShutdown())
                || outbound.pending() == 0) {
            outbox(lane).handOver();
            outbound.flush();
            abort(ClosedReason.CLIENT_CLOSED);
        }
    }

    /** The socket is gone; operations that were read from it are still processed. */
    void lost(ClosedReason reason) {
        refusing = true;
        outbound.close();
        input.afterInput(() -> end(reason));
    }

    private void end(ClosedReason reason) {
        if (closing) {
            return;
        }
        closing = true;
        backpressure.releaseAll();
        keepAlive.stop();
        inputMemory.close();
        if (input != null) {
            input.discard();
        }
        stopped(reason);
    }

    /** Gives the peer as long as a slow consumer to read the last word, since it first sends all that it has. */
    public final void lingerLong() {
        readsLate = true;
    }

    /** @param lastWord null for none */
    public void closeOnLoop(ClosedReason reason, byte[] lastWord) {
        assert lane.checkCurrent();
        if (closing) {
            return;
        }
        if (lastWord != null) {
            sending(lastWord);
        }
        collectUnderWay();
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
            // Nothing may follow the last word.
            refusing = true;
            outbound.add(lastWord);
        }
        holds.clear();
        outbound.flushAll();
        writeFarewell(reason);
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener((ChannelFutureListener) done -> linger(reason));
        var _ = lane.loop.schedule(
                this::closeChannel,
                isSlow(reason) || readsLate ? SLOW_CLOSE_MILLIS : CLOSE_TIMEOUT_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    /** Closes our half first and reads on for a moment: unread input would make the system drop our last word. */
    private void linger(ClosedReason reason) {
        long millis = isSlow(reason) || readsLate ? SLOW_CLOSE_MILLIS : LINGER_MILLIS;
        if (reason == ClosedReason.SERVER_SHUTDOWN) {
            millis = SHUTDOWN_LINGER_MILLIS;
        }
        holds.clear();
        if (isEncrypted() && channel.pipeline().get("tls") instanceof SslHandler tls) {
            // The close below then waits for the peer's close_notify.
            tls.setCloseNotifyReadTimeoutMillis(millis);
        }
        if (!isEncrypted()
                && channel instanceof DuplexChannel duplex
                && channel.isActive()
                && !duplex.isInputShutdown()) {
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
