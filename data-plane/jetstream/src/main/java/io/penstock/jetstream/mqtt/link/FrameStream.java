package io.penstock.jetstream.mqtt.link;

import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.binary.ByteWriter;

/** One end of one link: gathers a turn's items into frames, numbers them, and notices gaps. Owned by the loop. */
final class FrameStream {
    /** The other end is told what has arrived at least after this many bytes. */
    private static final int CONFIRM_BYTES = 256 << 10;

    private final AccountContext account;
    private final String from;
    private final String to;
    private final long leader;
    private final long link;
    private final Runnable flush = this::flush;

    /** Null while nothing waits to be sent. */
    private ByteWriter frame;

    private long sentFrames;
    private long receivedFrames;
    private long sentBytes;
    private long confirmedBytes;
    private long receivedBytes;
    private long reportedBytes;
    private long lastHeard;
    private boolean closed;

    FrameStream(AccountContext account, String from, String to, long leader, long link) {
        this.account = account;
        this.from = from;
        this.to = to;
        this.leader = leader;
        this.link = link;
        this.lastHeard = account.loopContext().loop().steady();
    }

    boolean owns(Frame other) {
        return other.leader() == leader && other.link() == link;
    }

    long link() {
        return link;
    }

    void add(long id, byte[] block) {
        ping();
        if (frame != null && frame.varint(id).block(block).length() >= Frame.FULL_BYTES) {
            flush();
        }
    }

    /** Sends a frame after this turn, even if it has no items. */
    void ping() {
        if (frame == null && !closed) {
            frame = Frame.begin(Frame.Kind.DATA, leader, link, ++sentFrames).varint(receivedBytes);
            reportedBytes = receivedBytes;
            account.loopContext().loop().execute(flush);
        }
    }

    private void flush() {
        if (frame != null) {
            sentBytes += frame.length();
            account.send(to, from, Headers.NONE, frame.toBytes());
            frame = null;
        }
    }

    /** Reads a {@code DATA} frame up to its items. Returns false if a frame is missing before it. */
    boolean accept(Frame data) {
        if (data.number() != ++receivedFrames) {
            return false;
        }
        lastHeard = account.loopContext().loop().steady();
        confirmedBytes = data.body().varint();
        receivedBytes += data.bytes();
        if (receivedBytes - reportedBytes >= CONFIRM_BYTES) {
            flush();
            ping();
        }
        return true;
    }

    long unconfirmedBytes() {
        return sentBytes - confirmedBytes;
    }

    long silentNanos() {
        return account.loopContext().loop().steady() - lastHeard;
    }

    boolean isClosed() {
        return closed;
    }

    /** Sends what waits, and tells the other end. */
    void close() {
        flush();
        closed = true;
        account.send(
                to,
                from,
                Headers.NONE,
                Frame.begin(Frame.Kind.CLOSE, leader, link, 0).toBytes());
    }
}
