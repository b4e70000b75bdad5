package io.penstock.consensus.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the frames of a connection, one batch at a time. Any thread.
 *
 * <p>A sender that finds nobody writing writes to the socket itself, including what others add meanwhile: that saves
 * waking the link's thread for each frame. The link's thread takes over when the socket is full or the sender has written
 * a few batches. With TLS every frame goes through the link's thread.
 */
final class Outbox {
    private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);

    /** Batches that a thread writes before it returns to its own work. */
    private static final int BATCHES_IN_A_ROW = 4;

    private final Channel channel;
    private final int backlogBytes;

    /** Null when only the link's thread may write. */
    private final SocketChannel socket;

    private final FrameQueue frames;

    /** Somebody writes, or is about to; stays so after a failure. */
    private final AtomicBoolean taken = new AtomicBoolean();

    private final AtomicLong waitingBytes = new AtomicLong();

    /**
     * @param socket where to write, or null to leave it to the channel
     * @param backlogBytes what may wait, but for a single frame that is larger; urgent frames are small and may exceed it
     */
    Outbox(Channel channel, SocketChannel socket, int backlogBytes) {
        this.channel = channel;
        this.socket = socket;
        this.backlogBytes = backlogBytes;
        this.frames = new FrameQueue();
    }

    /** Sends a frame now or as soon as it can be; false when too much waits already, but never for a FAILURE. */
    boolean send(LinkFrame frame, boolean urgent) {
        int size = frame.size();
        long waiting = waitingBytes.addAndGet(size);
        // One frame of the largest size may be among those that wait.
        long limit = urgent ? (long) backlogBytes + LinkFrame.MAX_LENGTH : backlogBytes;
        if (waiting > limit && waiting > size && frame.kind() != LinkFrame.Kind.FAILURE) {
            waitingBytes.addAndGet(-size);
            return false;
        }
        frames.add(frame, urgent);
        if (taken.compareAndSet(false, true)) {
            if (socket == null) {
                channel.eventLoop().execute(this::write);
            } else {
                write();
            }
        }
        return true;
    }

    /** By whoever has set {@link #taken}. */
    private void write() {
        try {
            writeBatches();
        } catch (RuntimeException | OutOfMemoryError e) {
            // Frames may be lost, and later ones must not arrive without them.
            var _ = channel.close();
            throw e;
        }
    }

    private void writeBatches() {
        int batches = 0;
        do {
            for (FrameQueue.Batch batch; (batch = frames.take(channel.alloc())) != null; ) {
                if (!write(batch)) {
                    return;
                }
                if (++batches == BATCHES_IN_A_ROW) {
                    channel.eventLoop().execute(this::write);
                    return;
                }
            }
            taken.set(false);
        } while (!frames.isEmpty() && taken.compareAndSet(false, true));
    }

    /** Whether the socket took all; otherwise the link's thread goes on, or nobody can. */
    private boolean write(FrameQueue.Batch batch) {
        ByteBuf bytes = batch.bytes();
        if (socket == null) {
            writeThroughChannel(batch);
            return false;
        }
        try {
            ByteBuffer left = bytes.internalNioBuffer(bytes.readerIndex(), bytes.readableBytes());
            bytes.skipBytes(socket.write(left));
        } catch (IOException e) {
            bytes.release();
            LOG.debug("a link cannot be written to", e);
            var _ = channel.close();
            return false;
        }
        if (bytes.isReadable()) {
            channel.eventLoop().execute(() -> writeThroughChannel(batch));
            return false;
        }
        bytes.release();
        waitingBytes.addAndGet(-batch.frameBytes());
        return true;
    }

    /** On the link's thread. */
    private void writeThroughChannel(FrameQueue.Batch batch) {
        channel.writeAndFlush(batch.bytes()).addListener(written -> {
            waitingBytes.addAndGet(-batch.frameBytes());
            if (written.isSuccess()) {
                channel.eventLoop().execute(this::write);
            }
        });
    }
}
