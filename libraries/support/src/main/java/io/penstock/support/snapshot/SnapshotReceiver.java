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

    private final Connection connection;
    private final Dispatcher dispatcher;
    private final String inbox;
    private final BlockingQueue<Message> chunks = new LinkedBlockingQueue<>();
    private final Queue<String> unacknowledged = new ConcurrentLinkedQueue<>();
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory());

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

    public SnapshotReceiver(Connection connection) throws BrokenException {
        this.connection = connection;
        this.inbox = connection.createInbox();
        try {
            this.dispatcher = connection.createDispatcher(this::arrived).subscribe(inbox);
        } catch (IllegalStateException e) {
            throw new BrokenException("the connection was lost", e);
        }
        var _ = timer.scheduleWithFixedDelay(this::keepAlive, 1, 1, TimeUnit.SECONDS);
    }

    /** The fields for {@code STREAM.SNAPSHOT}, which the caller sends before {@link #transferTo}. */
    public Map<String, Object> request() {
        return Map.of("deliver_subject", inbox, "chunk_size", chunkBytes, "window_size", WINDOW_BYTES);
    }

    private void arrived(Message chunk) {
        if (chunk.getReplyTo() != null) {
            unacknowledged.add(chunk.getReplyTo());
        }
        chunks.add(chunk);
    }

    public void transferTo(OutputStream out) throws IOException {
        boolean ended = false;
        for (long number = 1; ; number++) {
            Message chunk = next();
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
            if (chunk.getReplyTo() == null || !chunk.getReplyTo().endsWith("." + number)) {
                throw broken("chunk " + number + " of the archive was lost");
            }
            out.write(chunk.getData());
            ended = chunk.getData().length < chunkBytes;
            written();
        }
    }

    private Message next() throws IOException {
        try {
            Message chunk = chunks.poll(SILENCE_SECONDS, TimeUnit.SECONDS);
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
        if (!acknowledgedLately && ahead < MAX_CHUNKS_AHEAD && acknowledge()) {
            ahead++;
        }
        acknowledgedLately = false;
    }

    private boolean acknowledge() {
        String reply = unacknowledged.poll();
        try {
            if (reply != null) {
                connection.publish(reply, null);
            }
        } catch (IllegalStateException _) {
            // The connection is lost, and the wait for the next chunk reports it.
        }
        return reply != null;
    }

    @Override
    public void close() {
        timer.shutdownNow();
        try {
            connection.closeDispatcher(dispatcher);
        } catch (IllegalStateException | IllegalArgumentException _) {
            // It ended with the connection.
        }
    }
}
