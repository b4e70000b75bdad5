package io.penstock.support.snapshot;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Receives one stream's archive. A chunk is acknowledged once it is written, which bounds the memory. The node gives up
 * after 5 s without an acknowledgement, so while the writer stalls, one more chunk is let in each second, up to a bound.
 */
public final class SnapshotReceiver implements AutoCloseable {
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int WINDOW_BYTES = 2 << 20;
    private static final int MAX_CHUNKS_AHEAD = 256;
    private static final long SILENCE_SECONDS = 30;
    private static final int COMPLETE = 204;

    /** Only an archive's last chunk is short. The size varies, so that an exact fit does not recur at the next attempt. */
    private final int chunkBytes = CHUNK_BYTES - ThreadLocalRandom.current().nextInt(1024);

    private final String inbox;
    private final int maxChunksAhead;
    private final Queue<String> unacknowledged = new ConcurrentLinkedQueue<>();
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory());

    /** Where the next chunk is read from. Owned by the writing thread. */
    private Feed current;

    /** Sends the acknowledgements. It differs from {@link #current} during a move. */
    private volatile Feed newest;

    /** The chunks below this number came from an earlier feed. Owned by the writing thread. */
    private long movedAt;

    /** The highest number that has arrived on any feed. Guarded by this. */
    private long highest;

    /** Chunks that were acknowledged before they were written. Guarded by this. */
    private int ahead;

    /** Guarded by this. */
    private boolean acknowledgedLately;

    /** The archive did not arrive whole. Another attempt may work. */
    public static final class BrokenException extends IOException {
        private static final long serialVersionUID = 1L;

        BrokenException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** The inbox's subscription on one connection. */
    private final class Feed {
        final Connection connection;
        final BlockingQueue<Message> chunks = new LinkedBlockingQueue<>();
        private final Dispatcher dispatcher;

        /** The number of its first chunk. Written by the dispatcher. */
        volatile long first = Long.MAX_VALUE;

        Feed(Connection connection) throws BrokenException {
            this.connection = connection;
            try {
                this.dispatcher = connection.createDispatcher(this::arrived).subscribe(inbox);
            } catch (IllegalStateException e) {
                throw new BrokenException("the connection was lost", e);
            }
        }

        private void arrived(Message chunk) {
            long number = numberOf(chunk);
            owe(number, chunk.getReplyTo());
            chunks.add(chunk);
            if (number > 0 && number < first) {
                first = number;
            }
        }

        void close() {
            try {
                connection.closeDispatcher(dispatcher);
            } catch (IllegalStateException | IllegalArgumentException _) {
                // It ended with the connection.
            }
        }
    }

    public SnapshotReceiver(Connection connection) throws BrokenException {
        this(connection, MAX_CHUNKS_AHEAD);
    }

    /** @param maxChunksAhead for how many seconds the writer may stall; each takes 64 KiB */
    public SnapshotReceiver(Connection connection, int maxChunksAhead) throws BrokenException {
        this.inbox = connection.createInbox();
        this.maxChunksAhead = maxChunksAhead;
        this.current = new Feed(connection);
        this.newest = current;
        var _ = timer.scheduleWithFixedDelay(this::keepAlive, 1, 1, TimeUnit.SECONDS);
    }

    /** The fields for {@code STREAM.SNAPSHOT}, which the caller sends before {@link #transferTo}. */
    public Map<String, Object> request() {
        return Map.of("deliver_subject", inbox, "chunk_size", chunkBytes, "window_size", WINDOW_BYTES);
    }

    /**
     * Goes on over another connection of the account. The former one must stay open while {@link #isMoving}, and no second
     * move may begin until then. Call both from the writing thread.
     */
    public void moveTo(Connection connection) throws BrokenException {
        newest = new Feed(connection);
    }

    public boolean isMoving() {
        return !current.equals(newest);
    }

    /** The last token of a chunk's reply subject counts from 1. A message without one has 0. */
    private static long numberOf(Message chunk) {
        String reply = chunk.getReplyTo();
        try {
            return reply == null ? 0 : Long.parseLong(reply.substring(reply.lastIndexOf('.') + 1));
        } catch (NumberFormatException _) {
            return 0;
        }
    }

    /** During a move, chunks arrive twice and out of order. The node only counts the acknowledgements. */
    private synchronized void owe(long number, String reply) {
        for (; highest < number; highest++) {
            unacknowledged.add(reply);
        }
    }

    public void transferTo(OutputStream out) throws IOException {
        boolean ended = false;
        for (long number = 1; ; number++) {
            Message chunk = next(number);
            if (chunk.isStatusMessage()) {
                if (chunk.getStatus().getCode() != COMPLETE) {
                    throw broken("the node gave up with " + chunk.getStatus().getMessageWithCode());
                }
                if (!ended) {
                    throw broken("the end of the archive may be lost");
                }
                return;
            }
            // Routes drop messages while they reconnect.
            if (numberOf(chunk) != number) {
                throw broken("chunk " + number + " of the archive was lost");
            }
            out.write(chunk.getData());
            ended = chunk.getData().length < chunkBytes;
            written();
        }
    }

    private Message next(long number) throws IOException {
        if (isMoving() && newest.first <= number) {
            current.close();
            current = newest;
            movedAt = number;
        }
        Message chunk = poll();
        while (numberOf(chunk) > 0 && numberOf(chunk) < movedAt) {
            chunk = poll();
        }
        return chunk;
    }

    private Message poll() throws IOException {
        try {
            Message chunk = current.chunks.poll(SILENCE_SECONDS, TimeUnit.SECONDS);
            if (chunk == null) {
                throw broken("the node stopped sending the archive");
            }
            return chunk;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    private static BrokenException broken(String message) {
        return new BrokenException(message, null);
    }

    private synchronized void written() {
        if (ahead > 0) {
            ahead--;
        } else {
            acknowledgedLately = acknowledge();
        }
    }

    private synchronized void keepAlive() {
        if (!acknowledgedLately && ahead < maxChunksAhead && acknowledge()) {
            ahead++;
        }
        acknowledgedLately = false;
    }

    private boolean acknowledge() {
        String reply = unacknowledged.poll();
        try {
            if (reply != null) {
                newest.connection.publish(reply, null);
            }
        } catch (IllegalStateException _) {
            // The connection is lost, and the wait for the next chunk reports it.
        }
        return reply != null;
    }

    @Override
    public void close() {
        timer.shutdownNow();
        current.close();
        if (isMoving()) {
            newest.close();
        }
    }
}
