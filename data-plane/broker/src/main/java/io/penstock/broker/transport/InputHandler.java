package io.penstock.broker.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.util.ReferenceCountUtil;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.internal.ReadPause;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The end of a pipeline: has what was read parsed, and flushes all receivers when the connection's turn ends. Parsing can
 * stop behind any operation; the rest is kept, and the socket is not read until it is parsed. On the connection's loop.
 */
public abstract class InputHandler extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(InputHandler.class);

    /** Bytes that are copied for the parser at once; they stay in the processor's first cache. */
    protected static final int WINDOW = 16 * 1024;

    /** A socket that its peer has closed is read to the end at once. Beyond this much, turns no longer defer it. */
    private static final int DEFERRED_BY_TURNS = 1024 * 1024;

    /** A decoder in front of this handler that keeps its own input while parsing is stopped. */
    public interface Decoder {
        /** Bytes that it keeps. */
        long backlog();

        /** Passes them on until parsing stops again. */
        void resume();
    }

    private final SocketConnection connection;
    private final LoopLane lane;

    /** Input that came while parsing was stopped, the first array from {@link #offset} on. */
    private final ArrayDeque<byte[]> deferred = new ArrayDeque<>(1);

    private final List<Runnable> afterInput = new ArrayList<>(0);
    private int offset;
    private long deferredBytes;

    /** The loop's spare array while it is the first of {@link #deferred}; otherwise null. */
    private byte[] borrowed;

    private Decoder decoder;
    private int pauses;
    private boolean turnEnded;
    private boolean pausedLately;

    protected InputHandler(SocketConnection connection) {
        this.connection = connection;
        this.lane = connection.lane;
    }

    /**
     * Has bytes parsed.
     *
     * @return where it ended: before {@code to} when it was stopped, behind it when it took more from the read buffer
     */
    protected abstract int parse(byte[] bytes, int from, int to);

    /** Makes the parser return after the current operation, or lets it go on. */
    protected abstract void setStopped(boolean stopped);

    /** Gives back memory that a finished message left. */
    protected abstract void trim();

    /** How many bytes to copy for the next call of {@link #parse}. */
    protected int window() {
        return WINDOW;
    }

    /** Bytes that the parser holds of an unfinished operation. */
    protected abstract long partialBytes();

    /** Bytes that it will hold when that operation is complete. */
    protected long announcedBytes() {
        return partialBytes();
    }

    public final void setDecoder(Decoder inFront) {
        decoder = inFront;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        // The end of the input must not close the socket while operations that came before it still wait.
        context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        connection.attach(this, context);
    }

    @Override
    public final void channelRead(ChannelHandlerContext context, Object message) {
        try {
            if (connection.isSilenced()) {
                connection.inputDropped();
            } else if (message instanceof ByteBuf bytes && !connection.isClosing()) {
                lane.beginBurst(connection);
                connection.heard(lane.now());
                while (bytes.isReadable() && !connection.isClosing()) {
                    read(bytes);
                }
            }
        } catch (RuntimeException e) {
            failed(e);
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void read(ByteBuf bytes) {
        ReadBuffer input = lane.readBuffer();
        input.open(bytes);
        try {
            while (input.remaining() > 0 && !isStopped() && deferred.isEmpty()) {
                int to = Math.min(input.remaining(), window());
                input.load(0, to);
                input.advance(parse(input.array(), 0, to));
            }
            if (input.remaining() > 0 && !connection.isClosing()) {
                defer(input);
            }
        } finally {
            input.close();
        }
        while (deferredBytes > DEFERRED_BY_TURNS && pauses == 0 && !connection.isClosing()) {
            setStopped(false);
            parseDeferred();
        }
    }

    private void defer(ReadBuffer input) {
        int count = input.remaining();
        byte[] lent = deferred.isEmpty() && pauses == 0 ? input.lendRest() : null;
        if (lent != null) {
            borrowed = lent;
            offset = lent.length - count;
        }
        deferred.add(lent == null ? input.rest() : lent);
        deferredBytes += count;
    }

    private void giveBack() {
        if (borrowed != null) {
            lane.readBuffer().giveBack(borrowed);
            borrowed = null;
        }
    }

    /** Whether operations are not parsed at the moment. */
    public final boolean isStopped() {
        return pauses > 0 || turnEnded || connection.isClosing();
    }

    private void parseDeferred() {
        byte[] first = deferred.peek();
        int end = parse(first, offset, first.length);
        if (connection.isClosing()) {
            return;
        }
        deferredBytes -= end - offset;
        offset = end;
        if (end == first.length) {
            deferred.poll();
            offset = 0;
            giveBack();
        }
    }

    /** Takes away the input that waits, for a decoder that was put in front of this handler meanwhile. */
    protected final ByteBuf takeDeferred() {
        ByteBuf all = Unpooled.copiedBuffer(deferred.toArray(byte[][]::new)).skipBytes(offset);
        discard();
        return all;
    }

    final void discard() {
        deferred.clear();
        giveBack();
        offset = 0;
        deferredBytes = 0;
    }

    // Stopping and going on.

    /** Stops parsing behind the current operation, until the pause is resumed. */
    final ReadPause pause() {
        pauses++;
        pausedLately = true;
        stop();
        AtomicBoolean resumed = new AtomicBoolean();
        return () -> {
            if (resumed.compareAndSet(false, true) && !lane.loop.isShuttingDown()) {
                lane.loop.execute(() -> {
                    pauses--;
                    goOn();
                });
            }
        };
    }

    /**
     * Stops parsing until a stall of this connection ends. A stall alone only stops reading, and one read of compressed
     * input can hold more than a receiver may have waiting.
     */
    public final void pauseWhileStalled() {
        connection.backpressure.pauseWhileStalled();
    }

    /** Whether it was paused at any time since the last call. */
    final boolean takePaused() {
        boolean paused = pausedLately;
        pausedLately = pauses > 0;
        return paused;
    }

    final void endTurn() {
        stop();
        if (!turnEnded) {
            turnEnded = true;
            lane.queueReader(() -> {
                turnEnded = false;
                goOn();
            });
        }
    }

    private void stop() {
        setStopped(true);
        if (!connection.isClosing()) {
            connection.holds().add(ReadHolds.PAUSED);
        }
    }

    private void goOn() {
        if (!isStopped()) {
            setStopped(false);
            connection.inBurst(this::parseBacklog);
        }
        if (isIdle()) {
            connection.holds().remove(ReadHolds.PAUSED);
            List<Runnable> due = List.copyOf(afterInput);
            afterInput.clear();
            due.forEach(Runnable::run);
        }
    }

    private void parseBacklog() {
        if (connection.isSilenced()) {
            discard();
        }
        connection.heard(lane.now());
        while (!deferred.isEmpty() && !isStopped()) {
            parseDeferred();
        }
        if (decoder != null) {
            decoder.resume();
        }
        settleMemory();
    }

    private boolean isIdle() {
        return connection.isClosing() || (pauses == 0 && !turnEnded);
    }

    /** Runs a task when everything that was read so far is processed. */
    public void afterInput(Runnable task) {
        if (isIdle()) {
            task.run();
        } else {
            afterInput.add(task);
        }
    }

    /** Charges what the input holds now; not while parsing. */
    public final void settleMemory() {
        trim();
        long waiting = deferredBytes + offset + (decoder == null ? 0 : decoder.backlog());
        connection.inputMemory().update(waiting + partialBytes(), waiting + announcedBytes());
    }

    // Events of the channel.

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        settleMemory();
        lane.endBurst();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (context.channel().isWritable()) {
            connection.outbound.flush();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            afterInput(connection::inputEnded);
        }
        context.fireUserEventTriggered(event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        connection.lost(ClosedReason.CLIENT_CLOSED);
        context.fireChannelInactive();
    }

    @Override
    public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof OutOfMemoryError || cause.getCause() instanceof OutOfMemoryError) {
            connection.outOfMemory();
            return;
        }
        if (cause instanceof AssertionError) {
            LOG.error("an assertion failed while handling input", cause);
        }
        report(cause);
        connection.lost(
                cause instanceof DecoderException ? ClosedReason.TLS_HANDSHAKE_FAILURE : ClosedReason.READ_ERROR);
        var _ = connection.channel().close();
    }

    /** Logs why the socket failed. */
    protected abstract void report(Throwable cause);

    /** Ends the connection at once after a failure in parsing, which leaves no place to go on from. */
    final void failed(Throwable cause) {
        report(cause);
        connection.abort(ClosedReason.READ_ERROR);
    }
}
