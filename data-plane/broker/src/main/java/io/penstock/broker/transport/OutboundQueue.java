package io.penstock.broker.transport;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.memory.MemoryHolder;
import io.penstock.broker.memory.MemoryShare;
import io.penstock.broker.metering.EgressMeter;
import java.util.ArrayDeque;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntToLongFunction;

/**
 * Bytes that wait for one socket: first here, where they can be dropped, and up to a watermark in the channel. Owned by
 * the connection's loop, but for the counts.
 */
public final class OutboundQueue extends Backlog {

    /** Bytes that one flush writes before other connections have their turn. */
    private static final int TURN_BYTES = 512 * 1024;

    public final EgressMeter egress = new EgressMeter();

    private final SocketConnection connection;
    private final WriteDeadline deadline = new WriteDeadline();
    private final ArrayDeque<Transfer> waiting = new ArrayDeque<>(4);

    /** Transfers whose buffers the channel still has. */
    private final ArrayDeque<Transfer> written = new ArrayDeque<>(4);

    /** Operations that go out before all that waits; null until there is one. */
    private ArrayDeque<byte[]> urgent;

    /** What accounts have waiting in their own flows, behind {@link #waiting}; null until there is a flow. */
    private FlowTurns flows;

    /** Gets the size of each write and answers the nanoseconds until the next; null while nothing limits the output. */
    private IntToLongFunction pace;

    /** Ends the present pause of the output; null when there is none. */
    private ScheduledFuture<?> pause;

    private volatile boolean paced;
    private boolean flowsHeld;
    private ChannelHandlerContext context;
    private long waitingBytes;
    private long passedToChannel;
    private long passedTransfers;
    private long markedTransfers;
    private boolean unsent;
    private boolean flushing;
    private boolean closed;

    /** Whether the lane looks at it from time to time, since bytes wait. */
    private boolean blocked;

    /** Bytes in inboxes on their way here; all threads. */
    private final AtomicLong underWay = new AtomicLong();

    /** Bytes here and in the channel; written by the loop. */
    private final AtomicLong queued = new AtomicLong();

    private volatile MemoryShare share;

    private final MemoryHolder holder = new MemoryHolder() {
        @Override
        public long charged() {
            return weight();
        }

        @Override
        public void evict(Runnable done) {
            connection.evictOutput(done);
        }
    };

    OutboundQueue(SocketConnection connection) {
        this.connection = connection;
    }

    /** Charges further output to this share. */
    void bind(MemoryShare next) {
        if (share != null) {
            share.remove(holder);
        }
        share = next;
        if (!closed) {
            next.add(holder);
        }
    }

    @Override
    MemoryShare share() {
        return share;
    }

    /** Writes through this handler from now on. */
    void attach(ChannelHandlerContext handler) {
        context = handler;
    }

    /** Limits the output: {@code nanosAfter} gets the size of each write, and answers how long the next one waits. */
    public void pace(IntToLongFunction nanosAfter) {
        pace = nanosAfter;
    }

    /** Writes nothing for this time, unless the connection closes. */
    public void pauseFor(long nanos) {
        if (pause == null) {
            pause = connection.lane.loop.schedule(this::resume, nanos, TimeUnit.NANOSECONDS);
        }
    }

    /** Goes on writing, as after a change of the limit. */
    public void endPause() {
        if (pause != null) {
            pause.cancel(false);
            pause = null;
            scheduleFlush();
        }
    }

    @Override
    boolean isPatient() {
        return paced;
    }

    boolean isAttached() {
        return context != null;
    }

    @Override
    long pending() {
        return underWay.get() + queued.get();
    }

    boolean isWriting() {
        return flushing;
    }

    boolean hasUnderWay() {
        return underWay.get() > 0;
    }

    /** Another lane sends bytes. */
    void sent(int bytes) {
        underWay.addAndGet(bytes);
    }

    /** They arrived at the loop. */
    void arrived(int bytes) {
        underWay.addAndGet(-bytes);
    }

    /** Adds whole operations that are no message, ahead of what the lanes have not handed over yet. */
    public void add(byte[] bytes) {
        add(Transfer.of(connection, this, bytes));
    }

    /** Sends a constant operation before all that the channel has not been given. One array waits only once. */
    public void addUrgent(byte[] operation) {
        if (urgent == null) {
            urgent = new ArrayDeque<>(2);
        }
        if (urgent.stream().noneMatch(other -> other == operation)) {
            urgent.add(operation);
            scheduleFlush();
        }
    }

    private void takeUrgent() {
        while (!urgent.isEmpty()) {
            Transfer transfer = Transfer.of(connection, this, urgent.pollLast());
            waiting.addFirst(transfer);
            waitingBytes += transfer.size();
        }
    }

    /** A number that changes whenever the socket takes bytes. */
    public long progress() {
        ChannelOutboundBuffer buffer = context.channel().unsafe().outboundBuffer();
        return passedToChannel - inChannel() + (buffer == null ? 0 : buffer.currentProgress());
    }

    /** Takes over a transfer; it goes out at the next flush. */
    void add(Transfer transfer) {
        if (closed) {
            transfer.release();
            return;
        }
        if (transfer.backlog instanceof AccountFlow flow && flow.order == AccountFlow.Order.IN_TURNS) {
            if (flows == null) {
                flows = new FlowTurns();
            }
            flows.add(flow, transfer);
        } else {
            waiting.add(transfer);
        }
        waitingBytes += transfer.size();
        queued.lazySet(queued.get() + transfer.size());
        scheduleFlush();
    }

    private boolean hasWaiting() {
        return !waiting.isEmpty() || (flows != null && !flowsHeld && !flows.isEmpty());
    }

    private Transfer next() {
        return waiting.isEmpty() ? flows.poll() : waiting.poll();
    }

    /** Keeps the output of flows back, or lets it go again. */
    public void holdFlows(boolean held) {
        flowsHeld = held;
        scheduleFlush();
    }

    /** Drops the messages of one flow that the channel has not been given. */
    void dropMessages(AccountFlow flow) {
        if (closed) {
            return;
        }
        if (flows != null) {
            waitingBytes -= flows.dropMessages(flow);
        }
        for (int left = waiting.size(); left > 0; left--) {
            Transfer transfer = waiting.poll();
            if (transfer.backlog == flow) {
                waitingBytes -= flow.drop(transfer);
            } else {
                waiting.add(transfer);
            }
        }
        measure();
    }

    private void scheduleFlush() {
        if (!unsent) {
            unsent = true;
            connection.lane.addUnsent(connection);
        }
    }

    /** Its turn in one of the lane's lists has come. */
    void flushQueued() {
        unsent = false;
        flush();
    }

    /** Passes on what the channel takes, and has it sent in gathering writes. */
    void flush() {
        flush(true);
    }

    /** @param pausing whether a pause for the rate limit holds the output back */
    void flush(boolean pausing) {
        if (closed || flushing) {
            return;
        }
        flushing = true;
        if (urgent != null && context.channel().isWritable() && pause == null) {
            takeUrgent();
        }
        long until = passedToChannel + TURN_BYTES;
        try {
            while (mayWrite(pausing) && passedToChannel < until) {
                while (mayWrite(pausing)) {
                    write(next());
                }
                send();
            }
        } finally {
            flushing = false;
        }
        if (mayWrite(true) && !unsent) {
            unsent = true;
            connection.lane.addBacklog(connection);
        }
        if (paced && pause == null && !hasWaiting()) {
            paced = false;
        }
        measure();
    }

    private boolean mayWrite(boolean pausing) {
        return hasWaiting() && context.channel().isWritable() && (pause == null || !pausing);
    }

    private void resume() {
        pause = null;
        flush();
    }

    private void write(Transfer transfer) {
        waitingBytes -= transfer.size();
        passedToChannel += transfer.size();
        transfer.writeTo(context);
        written.add(transfer);
        passedTransfers++;
        egress.passed(transfer.messages(), transfer.messageBytes(), transfer.size());
        long wait = pace == null ? 0 : pace.applyAsLong(transfer.size());
        if (wait > 0 && pause == null) {
            paced = true;
            pause = connection.lane.loop.schedule(this::resume, wait, TimeUnit.NANOSECONDS);
        }
    }

    private void send() {
        context.flush();
        if (closed || inChannel() == 0) {
            releaseWritten(passedTransfers);
        } else if (markedTransfers < passedTransfers) {
            // An empty write completes when everything before it has left, whatever TLS or compression made of it.
            long upTo = passedTransfers;
            markedTransfers = upTo;
            var _ = context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(done -> {
                releaseWritten(upTo);
                measure();
            });
        }
        if (!closed) {
            egress.flushed(context);
        }
    }

    private void releaseWritten(long upTo) {
        while (passedTransfers - written.size() < upTo) {
            written.poll().release();
        }
    }

    private void measure() {
        if (closed) {
            return;
        }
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
                || (verdict == WriteDeadline.Verdict.SLOW ? connection.bearsSlow() : connection.bearsStuck())) {
            return true;
        }
        connection.cutOff(ClosedReason.SLOW_CONSUMER_WRITE_DEADLINE);
        return false;
    }

    /** Passes everything to the channel whatever its watermark says: the last thing before a close. */
    void flushAll() {
        flushing = true;
        while (hasWaiting()) {
            write(next());
            egress.mark(context);
        }
        send();
        flushing = false;
    }

    /** Drops what the channel has not been given. */
    void dropWaiting() {
        flowsHeld = false;
        while (hasWaiting()) {
            next().release();
        }
        queued.lazySet(Math.max(0, queued.get() - waitingBytes));
        waitingBytes = 0;
    }

    /** Drops what waits and takes no more; the channel is closed or about to be. */
    void close() {
        closed = true;
        if (pause != null) {
            pause.cancel(false);
        }
        share.remove(holder);
        dropWaiting();
        releaseWritten(passedTransfers);
        queued.lazySet(0);
    }
}
