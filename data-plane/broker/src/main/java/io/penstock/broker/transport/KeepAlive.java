package io.penstock.broker.transport;

import io.netty.util.concurrent.ScheduledFuture;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * Finds out whether the other side is still there, and how far away. A PING is spared when it sent something lately; one
 * that left {@code pingMax} unanswered is closed. On the connection's loop.
 */
public final class KeepAlive {
    private static final byte[] PING = "PING\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final long FIRST_AFTER = TimeUnit.SECONDS.toNanos(2);
    private static final long ROUND_TRIP_STALE = TimeUnit.HOURS.toNanos(1);
    private static final int PROBE_AFTER_SECONDS = 2;
    private static final int PROBE_ANSWER_SECONDS = 10;

    private final SocketConnection connection;
    private final long openedAt = System.nanoTime();
    private long interval;
    private int max;
    private ScheduledFuture<?> timer;
    private int unanswered;
    private long sentAt;
    private long measuredAt;
    private volatile long roundTrip;
    private long heardAtProbe;
    private int silentSeconds;
    private boolean probesHost;
    private long hostSilentSeconds;

    /** @param interval nanoseconds between PINGs */
    KeepAlive(SocketConnection connection, long interval, int max) {
        this.connection = connection;
        this.interval = interval;
        this.max = max;
    }

    void start() {
        long first = Math.min(interval, FIRST_AFTER);
        schedule(first + first / 100 * connection.lane.random(20));
    }

    /** The handshake is over: how long it took stands for the round trip until a PING is answered. */
    public void greeted() {
        if (roundTrip == 0) {
            roundTrip = Math.max(1, System.nanoTime() - openedAt);
        }
    }

    public void setInterval(long nanos) {
        interval = nanos;
        stop();
        start();
    }

    /** For protocols in which only the peer pings: the connection is stale after this long without input. 0 is never. */
    public void expectInputEvery(long nanos) {
        stop();
        interval = nanos;
        if (nanos > 0) {
            checkSilenceIn(nanos, false);
        }
    }

    private void checkSilenceIn(long nanos, boolean overdue) {
        timer = connection.lane.loop.schedule(() -> checkSilence(overdue), nanos, TimeUnit.NANOSECONDS);
    }

    private void checkSilence(boolean overdue) {
        if (connection.isClosing()) {
            return;
        }
        long left = interval - (System.nanoTime() - connection.lastHeard());
        if (left > 0) {
            checkSilenceIn(left, false);
        } else if (!connection.channel().config().isAutoRead()) {
            // The peer's ping may be among the input that the node is not reading.
            checkSilenceIn(interval, false);
        } else if (overdue) {
            connection.stale();
        } else {
            // A busy loop polls its sockets once more first.
            checkSilenceIn(TimeUnit.MILLISECONDS.toNanos(1), true);
        }
    }

    /** Closes a peer that stays silent after a PING. Call it every second; it counts calls, so a stall of this node is harmless. */
    public void probePeer() {
        // The PING or its PONG may be waiting on our side.
        boolean delayed = connection.outbound.pending() > 0
                || !connection.channel().config().isAutoRead();
        silentSeconds = delayed || connection.lastHeard() != heardAtProbe ? 0 : silentSeconds + 1;
        heardAtProbe = connection.lastHeard();
        if (silentSeconds == PROBE_AFTER_SECONDS) {
            connection.send(PING);
        } else if (silentSeconds == PROBE_AFTER_SECONDS + PROBE_ANSWER_SECONDS) {
            connection.stale();
        }
    }

    /** Does the same with TCP's probes and retransmissions, which the peer's kernel answers however busy its process is. */
    public void probeHost() {
        if (!connection.channel().isActive()) {
            return;
        }
        if (!probesHost) {
            probesHost = true;
            ChannelSettings.probeWhenIdle(connection.channel(), PROBE_AFTER_SECONDS, PROBE_ANSWER_SECONDS);
        }
        // The last answer may be from before the probes began, so the calls are counted too.
        long millis = ChannelSettings.unansweredMillis(connection.channel());
        hostSilentSeconds = Math.min(hostSilentSeconds + 1, TimeUnit.MILLISECONDS.toSeconds(millis));
        if (hostSilentSeconds >= PROBE_ANSWER_SECONDS) {
            connection.stale();
        }
    }

    /** Asks for a PONG now. A missing answer does not count towards the stale limit. */
    public void ping() {
        if (connection.isReadyForPing()) {
            connection.send(PING);
        }
    }

    public void setMax(int pings) {
        max = pings;
    }

    private void schedule(long delay) {
        timer = connection.lane.loop.schedule(this::fire, delay, TimeUnit.NANOSECONDS);
    }

    private void fire() {
        assert connection.lane.checkCurrent();
        if (connection.isClosing()) {
            return;
        }
        long now = System.nanoTime();
        boolean fresh = measuredAt != 0 && now - measuredAt < ROUND_TRIP_STALE;
        boolean heard = now - connection.lastHeard() < interval;
        // The PONG may be behind input that we chose not to read.
        boolean paused = connection.input().takePaused();
        if (!(heard && fresh) && connection.isReadyForPing()) {
            if (unanswered < max) {
                unanswered++;
                sentAt = now;
                connection.send(PING);
            } else if (!paused) {
                connection.stale();
                return;
            }
        }
        schedule(interval);
    }

    public void answered() {
        unanswered = 0;
        if (sentAt != 0) {
            long now = System.nanoTime();
            roundTrip = Math.max(1, now - sentAt);
            measuredAt = now;
            sentAt = 0;
        }
    }

    long roundTripNanos() {
        return roundTrip;
    }

    void stop() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
