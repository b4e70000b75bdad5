package io.penstock.broker.transport;

import io.netty.util.concurrent.ScheduledFuture;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Finds out whether the other side of a link is still there, and lets it know that this side is. Any received byte counts as
 * life, and so does a backlog that the socket keeps taking. PING and PONG go ahead of waiting messages. On the link's loop.
 */
public final class LinkWatch {
    private static final byte[] PING = "PING\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] PONG = "PONG\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A dead link keeps its queue members and its place under the account's limit until it is found. */
    private static final long LONGEST_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** More than PINGs and PONGs in one tick. */
    private static final int DATA_BYTES = 64;

    private static final int MUCH_BYTES = 256 * 1024;

    /** The pieces of output between which a PING or PONG can go, on a link that sends little and on one that sends much. */
    private static final int SMALL_PIECE = 4 * 1024;

    private static final int LARGE_PIECE = 128 * 1024;

    private final SocketConnection link;
    private final Supplier<Duration> pingInterval;
    private final IntSupplier pingMax;
    private ScheduledFuture<?> timer;
    private long aliveAt;
    private long pingedAt;
    private boolean awaitingPong;
    private long received;
    private long progress;
    private boolean hadBacklog;
    private volatile long roundTrip;
    private volatile int pieceBytes;

    public LinkWatch(SocketConnection link, Supplier<Duration> pingInterval, IntSupplier pingMax) {
        this.link = link;
        this.pingInterval = pingInterval;
        this.pingMax = pingMax;
    }

    public void start() {
        if (!link.isClosing()) {
            setPiece(SMALL_PIECE);
            aliveAt = System.nanoTime();
            ping(aliveAt);
            schedule();
        }
    }

    private long interval() {
        return Math.min(LONGEST_INTERVAL_NANOS, pingInterval.get().toNanos());
    }

    private void schedule() {
        timer = link.lane.loop.schedule(this::tick, Math.min(TICK_NANOS, interval()), TimeUnit.NANOSECONDS);
    }

    private void tick() {
        assert link.lane.checkCurrent();
        long now = System.nanoTime();
        long sent = link.outbound.progress();
        // While we choose not to read, its PONG and its PINGs may be behind that input.
        boolean held = !link.channel().config().isAutoRead();
        if (received > 0 || held || (hadBacklog && sent != progress)) {
            aliveAt = now;
        } else if (now - aliveAt > interval() * (pingMax.getAsInt() + 1L)) {
            link.stale();
            return;
        }
        boolean busy = received > DATA_BYTES || held;
        if (awaitingPong && busy) {
            // Its PONG waits behind its data, so its PINGs do too. nats-server takes any PONG as their answer.
            link.outbound.addUrgent(PONG);
        }
        if (now - pingedAt >= interval() || (busy && !awaitingPong)) {
            ping(now);
        }
        setPiece(isSendingMuch() ? LARGE_PIECE : SMALL_PIECE);
        received = 0;
        progress = sent;
        hadBacklog = link.pendingBytes() > 0;
        schedule();
    }

    /** From any thread. */
    public int pieceBytes() {
        return pieceBytes;
    }

    /** Lets a link that has just become busy use large pieces before the next tick. */
    public void widenIfFast() {
        if (pieceBytes == SMALL_PIECE && isSendingMuch()) {
            setPiece(LARGE_PIECE);
        }
    }

    private void setPiece(int bytes) {
        if (pieceBytes != bytes) {
            pieceBytes = bytes;
            if (link.channel().isActive()) {
                ChannelSettings.limitUnsent(link.channel(), bytes);
            }
        }
    }

    private void ping(long now) {
        pingedAt = now;
        awaitingPong = true;
        link.outbound.addUrgent(PING);
    }

    public void received(int bytes) {
        received += bytes;
    }

    public void pinged() {
        link.outbound.addUrgent(PONG);
    }

    public void answered() {
        if (awaitingPong) {
            awaitingPong = false;
            roundTrip = Math.max(1, System.nanoTime() - pingedAt);
        }
    }

    /** Whether the socket has taken much since the last tick. */
    public boolean isSendingMuch() {
        return link.outbound.progress() - progress > MUCH_BYTES;
    }

    /** From any thread; 0 until a PING is answered. */
    public long roundTripNanos() {
        return roundTrip;
    }

    public void stop() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
