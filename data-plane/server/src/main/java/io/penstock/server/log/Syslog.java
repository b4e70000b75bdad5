package io.penstock.server.log;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends log lines to a syslog daemon, with the facilities of nats-server: 3 (daemon) locally, 0 remotely. A thread of its own sends them, so a slow daemon
 * holds nobody up. While the daemon cannot be reached, lines go to standard error.
 */
final class Syslog {
    /** Lines that may wait; further ones are dropped and counted. */
    static final int MAX_QUEUED = 4096;

    /** Characters of a line; even in three bytes each they fit a datagram. */
    static final int MAX_LINE = 8192;

    private static final String TAG = "nats-server";
    private static final int DAEMON = 3 << 3;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long FLUSH_SECONDS = 3;
    private static final DateTimeFormatter LOCAL_TIME = DateTimeFormatter.ofPattern("MMM ppd HH:mm:ss", Locale.US);
    private static final DateTimeFormatter REMOTE_TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ssXXX", Locale.US);

    private final SyslogAddress address;
    private final long pid;
    private final OutputStream standardError;
    private final ThreadPoolExecutor sender;
    private final AtomicLong dropped = new AtomicLong();

    // Owned by the sender's thread.
    private SyslogSocket socket;
    private String hostName;
    private boolean unreachable;
    private long lastAttempt;

    Syslog(SyslogAddress address, long pid, OutputStream standardError) {
        this.address = address;
        this.pid = pid;
        this.standardError = standardError;
        this.sender =
                new ThreadPoolExecutor(
                        1,
                        1,
                        0,
                        TimeUnit.SECONDS,
                        new ArrayBlockingQueue<>(MAX_QUEUED),
                        Thread.ofPlatform().daemon().name("penstock-syslog").factory()) {
                    @Override
                    protected void terminated() {
                        disconnect();
                    }
                };
    }

    SyslogAddress address() {
        return address;
    }

    void write(Level level, Instant time, String text) {
        String line = text.length() > MAX_LINE ? text.substring(0, MAX_LINE) + "..." : text;
        try {
            sender.execute(() -> {
                send(level, time, line);
                long lost = dropped.getAndSet(0);
                if (lost > 0) {
                    send(Level.WARN, time, lost + " log lines were dropped because syslog did not keep up");
                }
            });
        } catch (RejectedExecutionException _) {
            dropped.incrementAndGet();
        }
    }

    /** Waits a few seconds at most for the lines written so far. */
    void flush() {
        CountDownLatch sent = new CountDownLatch(1);
        try {
            if (sender.getQueue().offer(sent::countDown, FLUSH_SECONDS, TimeUnit.SECONDS)) {
                sender.prestartCoreThread();
                var _ = sent.await(FLUSH_SECONDS, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The lines that wait are still sent. */
    void close() {
        sender.shutdown();
    }

    private void send(Level level, Instant time, String text) {
        // On a stream a line break would begin another message.
        byte[] message = (head(level, time) + text.replace('\n', ' ') + "\n").getBytes(StandardCharsets.UTF_8);
        if ((socket == null || !trySend(message)) && !(connect() && trySend(message))) {
            complain("[" + level.label() + "] " + text);
        }
    }

    private String head(Level level, Instant time) {
        int severity = switch (level) {
            case FATAL -> 2;
            case ERROR -> 3;
            case WARN -> 4;
            case INFO, TRACE -> 5;
            case DEBUG -> 7;
        };
        boolean local = address instanceof SyslogAddress.Local;
        String origin = local
                ? LOCAL_TIME.format(time.atZone(ZoneId.systemDefault()))
                : REMOTE_TIME.format(time.atZone(ZoneId.systemDefault())) + " " + hostName();
        return "<" + (local ? DAEMON | severity : severity) + ">" + origin + " " + TAG + "[" + pid + "]: ";
    }

    private String hostName() {
        if (hostName == null) {
            try {
                hostName = InetAddress.getLocalHost().getHostName();
            } catch (UnknownHostException _) {
                hostName = "localhost";
            }
        }
        return hostName;
    }

    private boolean trySend(byte[] message) {
        try {
            socket.send(message);
            return true;
        } catch (IOException _) {
            disconnect();
            return false;
        }
    }

    private boolean connect() {
        if (unreachable && System.nanoTime() - lastAttempt < RETRY_NANOS) {
            return false;
        }
        try {
            socket = SyslogSocket.open(address);
            unreachable = false;
        } catch (IOException e) {
            if (!unreachable) {
                complain("[ERR] syslog at " + address + " cannot be reached, so the log goes here: " + e.getMessage());
            }
            unreachable = true;
            lastAttempt = System.nanoTime();
        }
        return !unreachable;
    }

    private void disconnect() {
        try {
            if (socket != null) {
                socket.close();
            }
        } catch (IOException e) {
            complain("[ERR] the connection to syslog cannot be closed: " + e.getMessage());
        }
        socket = null;
    }

    private void complain(String line) {
        try {
            standardError.write(("[" + pid + "] " + line + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException _) {
            dropped.incrementAndGet();
        }
    }
}
