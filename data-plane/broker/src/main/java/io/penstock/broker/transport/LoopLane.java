package io.penstock.broker.transport;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import io.penstock.broker.memory.NodeMemory;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jctools.queues.MpscUnboundedArrayQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An event loop with its connections. Reading one connection and writing to sockets each happen in
 * turns of limited length, between which the loop polls its sockets.
 *
 * <p>Other lanes leave transfers in the inbox and wake the loop once for a batch. Publishers that fill the inbox faster
 * than it is emptied are paused.
 */
public final class LoopLane extends Lane {
    private static final Logger LOG = LoggerFactory.getLogger(LoopLane.class);

    /** Shared by the connections that wait for a turn, so that many busy ones delay a quiet one little more than one. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long SHORTEST_TURN_NANOS = TURN_NANOS / 8;

    /** Bytes in the inbox from which publishers of other loops are paused. */
    private static final long INBOX_HIGH = 4L * 1024 * 1024;

    private static final long INBOX_LOW = 1024 * 1024;

    public final EventLoop loop;

    private final MpscUnboundedArrayQueue<Transfer> inbox = new MpscUnboundedArrayQueue<>(1024);
    private final AtomicBoolean woken = new AtomicBoolean();
    private final AtomicLong inboxBytes = new AtomicLong();
    private final Queue<SocketConnection> paused = new MpscUnboundedArrayQueue<>(64);

    // The rest belongs to the loop's thread.

    /** Connections that got bytes in this turn. */
    private final ArrayDeque<SocketConnection> unsent = new ArrayDeque<>();

    /** Connections whose bytes did not fit into an earlier turn. */
    private final ArrayDeque<SocketConnection> backlog = new ArrayDeque<>();

    /** Connections whose socket takes no more at the moment. */
    private final ArrayDeque<SocketConnection> blocked = new ArrayDeque<>();

    private final ReadBuffer readBuffer = new ReadBuffer();
    private boolean inBurst;
    private SocketConnection reader;
    private int waitingReaders;
    private boolean flushScheduled;
    private boolean backlogScheduled;
    private long now = System.nanoTime();

    LoopLane(int index, long seed, ByteBufAllocator allocator, NodeMemory memory, EventLoop loop) {
        super(index, seed, allocator, memory);
        this.loop = loop;
    }

    boolean isCurrent() {
        return loop.inEventLoop();
    }

    /** Whether the caller runs on the loop, for an assertion. Logs a failure, because a timer would swallow the error. */
    public boolean checkCurrent() {
        if (!isCurrent()) {
            LOG.error("a call came on the wrong thread", new AssertionError(Thread.currentThread()));
        }
        return isCurrent();
    }

    /** The {@link System#nanoTime} at which the current turn began. */
    public long now() {
        return now;
    }

    public ReadBuffer readBuffer() {
        return readBuffer;
    }

    /** Runs a task after the loop has polled its sockets, which it does not do between ordinary tasks. */
    public void nextTurn(Runnable task) {
        var _ = loop.schedule(task, 0, TimeUnit.NANOSECONDS);
    }

    // Reading.

    /** Input of a connection is about to be handled. */
    void beginBurst(SocketConnection connection) {
        if (reader != connection) {
            inBurst = true;
            reader = connection;
            now = System.nanoTime();
        }
    }

    /** The connection whose input is being handled, or null. */
    SocketConnection reader() {
        return reader;
    }

    /** All input at hand was handled. */
    void endBurst() {
        reader = null;
        inBurst = true;
        try {
            flush();
        } finally {
            inBurst = false;
        }
    }

    @Override
    void checkTurn() {
        if (reader != null && isTurnOver(now)) {
            reader.input().endTurn();
        }
    }

    /** Whether work that began at this {@link System#nanoTime} has had its turn. */
    public boolean isTurnOver(long start) {
        return System.nanoTime() - start > Math.max(SHORTEST_TURN_NANOS, TURN_NANOS / (1 + waitingReaders));
    }

    /** Gives a connection whose turn has ended another one later. */
    void queueReader(Runnable turn) {
        waitingReaders++;
        nextTurn(() -> {
            waitingReaders--;
            turn.run();
        });
    }

    // Writing.

    @Override
    void onTouched() {
        scheduleFlush();
    }

    private void scheduleFlush() {
        if (!inBurst && !flushScheduled) {
            flushScheduled = true;
            loop.execute(this::scheduledFlush);
        }
    }

    private void scheduledFlush() {
        flushScheduled = false;
        endBurst();
    }

    @Override
    void onFlushed() {
        write(unsent);
        while (!unsent.isEmpty()) {
            backlog.add(unsent.poll());
        }
        scheduleBacklog();
    }

    /** Writes to these connections for one turn. */
    private static void write(ArrayDeque<SocketConnection> connections) {
        long start = connections.size() > 1 ? System.nanoTime() : 0;
        while (!connections.isEmpty()) {
            connections.poll().outbound.flushQueued();
            if (!connections.isEmpty() && System.nanoTime() - start > TURN_NANOS) {
                return;
            }
        }
    }

    private void scheduleBacklog() {
        if (!backlog.isEmpty() && !backlogScheduled) {
            backlogScheduled = true;
            nextTurn(() -> {
                write(backlog);
                backlogScheduled = false;
                scheduleBacklog();
            });
        }
    }

    /** The connection has bytes that only a flush will send. */
    void addUnsent(SocketConnection connection) {
        unsent.add(connection);
        scheduleFlush();
    }

    /** The connection has more bytes than one flush sends. */
    void addBacklog(SocketConnection connection) {
        backlog.add(connection);
        scheduleBacklog();
    }

    void addBlocked(SocketConnection connection) {
        blocked.add(connection);
    }

    /** Closes receivers that took nothing for too long; called now and then. */
    void checkDeadlines(long nowNanos) {
        for (int i = blocked.size(); i > 0; i--) {
            SocketConnection connection = blocked.poll();
            if (connection.outbound.isBlocked(nowNanos)) {
                blocked.add(connection);
            }
        }
    }

    // The inbox.

    /** Leaves a transfer; from any other lane, which wakes this one when its batch is complete. */
    void offer(Transfer transfer) {
        inboxBytes.addAndGet(transfer.size());
        inbox.offer(transfer);
    }

    /** Has the inbox emptied soon; from any thread. */
    void wake() {
        if (!woken.get() && woken.compareAndSet(false, true)) {
            loop.execute(this::drain);
        }
    }

    private void drain() {
        inBurst = true;
        try {
            takeInbox();
            endBurst();
        } finally {
            woken.set(false);
            if (inboxBytes.get() < INBOX_LOW) {
                resumePaused();
            }
            if ((!inbox.isEmpty() || !paused.isEmpty()) && woken.compareAndSet(false, true)) {
                nextTurn(this::drain);
            }
        }
    }

    /** Moves the transfers that are in the inbox now to their connections. */
    public void takeInbox() {
        long taken = 0;
        Transfer transfer;
        for (int left = inbox.size(); left > 0 && (transfer = inbox.poll()) != null; left--) {
            taken += transfer.size();
            transfer.connection.outbound.arrived(transfer.size());
            transfer.connection.take(transfer);
        }
        inboxBytes.addAndGet(-taken);
    }

    boolean isInboxFull() {
        return inboxBytes.get() > INBOX_HIGH;
    }

    /** Resumes a publisher of another loop when the inbox is short again. */
    void pauseUntilDrained(SocketConnection publisher) {
        paused.offer(publisher);
        wake();
    }

    private void resumePaused() {
        SocketConnection publisher;
        while ((publisher = paused.poll()) != null) {
            publisher.backpressure.resume();
        }
    }
}
