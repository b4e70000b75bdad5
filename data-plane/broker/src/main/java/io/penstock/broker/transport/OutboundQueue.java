package io.penstock.broker.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.metering.EgressMeter;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bytes that wait for one socket: first here, where they are counted and can be dropped, and up to a watermark in the
 * channel. Owned by the connection's loop, but for the count of bytes under way from other lanes.
 */
public final class OutboundQueue {
    public final EgressMeter egress = new EgressMeter();

    private final SocketConnection connection;
    private ChannelHandlerContext context;
    private final ArrayDeque<Transfer> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private long passedToChannel;
    private boolean unsent;
    private boolean closed;

    /** Bytes in inboxes on their way here; all threads. */
    private final AtomicLong underWay = new AtomicLong();
    /** Bytes here and in the channel; written by the loop. */
    private final AtomicLong queued = new AtomicLong();

    /** Whether the lane looks at it from time to time, since bytes wait. */
    private boolean blocked;

    private final WriteDeadline deadline = new WriteDeadline();

    OutboundQueue(SocketConnection connection) {
        this.connection = connection;
    }

    /** Writes through this handler from now on. */
    void attach(ChannelHandlerContext handler) {
        context = handler;
    }

    boolean isAttached() {
        return context != null;
    }

    /** Bytes that wait for the socket, from any thread. */
    long pending() {
        return underWay.get() + queued.get();
    }

    /** Another lane sends bytes. */
    void sent(int bytes) {
        underWay.addAndGet(bytes);
    }

    /** They arrived at the loop. */
    void arrived(int bytes) {
        underWay.addAndGet(-bytes);
    }

    /** Takes over bytes that are no message. */
    public void add(ByteBuf bytes) {
        add(new Transfer(connection, bytes, 0, 0, null));
    }

    /** Takes over a buffer; it goes out at the next flush. */
    public void add(Transfer transfer) {
        ByteBuf bytes = transfer.bytes();
        if (closed) {
            bytes.release();
            return;
        }
        waiting.add(transfer);
        waitingBytes += bytes.readableBytes();
        queued.lazySet(queued.get() + bytes.readableBytes());
        if (!unsent) {
            unsent = true;
            connection.lane.addUnsent(connection);
        }
    }

    /** Passes on what the channel takes, and has it sent. */
    void flush() {
        unsent = false;
        if (closed) {
            return;
        }
        Channel channel = context.channel();
        boolean any = false;
        while (!waiting.isEmpty() && channel.isWritable()) {
            write(waiting.poll());
            any = true;
        }
        if (any) {
            send();
            // A flush may have made room at once.
            while (!waiting.isEmpty() && channel.isWritable()) {
                write(waiting.poll());
                send();
            }
        }
        measure();
    }

    private void send() {
        context.flush();
        if (!closed) {
            egress.flushed(context);
        }
    }

    private void write(Transfer transfer) {
        ByteBuf bytes = transfer.bytes();
        int size = bytes.readableBytes();
        waitingBytes -= size;
        passedToChannel += size;
        var _ = context.write(bytes, context.voidPromise());
        egress.passed(transfer.messages(), transfer.messageBytes());
    }

    private void measure() {
        long inChannel = inChannel();
        long total = waitingBytes + inChannel;
        queued.lazySet(total);
        if (total > 0 && !blocked) {
            blocked = true;
            deadline.mark(System.nanoTime(), passedToChannel - inChannel, passedToChannel);
            connection.lane.addBlocked(connection);
        }
        connection.backpressure.written();
    }

    private long inChannel() {
        ChannelOutboundBuffer buffer = context.channel().unsafe().outboundBuffer();
        return buffer == null ? 0 : buffer.totalPendingWriteBytes();
    }

    /** Whether bytes still wait. Closes the connection when those of the last mark have waited for too long. */
    boolean isBlocked(long now) {
        if (closed) {
            return false;
        }
        long inChannel = inChannel();
        long total = waitingBytes + inChannel;
        queued.lazySet(total);
        if (total == 0) {
            blocked = false;
            return false;
        }
        WriteDeadline.Verdict verdict =
                deadline.judge(now, passedToChannel - inChannel, passedToChannel, connection.writeDeadlineNanos());
        if (verdict == WriteDeadline.Verdict.IN_TIME
                || (verdict == WriteDeadline.Verdict.SLOW && connection.bearsSlow())) {
            return true;
        }
        connection.slowConsumer(ClosedReason.SLOW_CONSUMER_WRITE_DEADLINE);
        return false;
    }

    /** Passes everything to the channel whatever its watermark says: the last thing before a close. */
    void flushAll() {
        while (!waiting.isEmpty()) {
            write(waiting.poll());
            egress.mark(context);
        }
        context.flush();
    }

    /** Drops what waits and takes no more. */
    void close() {
        closed = true;
        Transfer transfer;
        while ((transfer = waiting.poll()) != null) {
            transfer.bytes().release();
        }
        waitingBytes = 0;
        queued.lazySet(0);
    }
}
