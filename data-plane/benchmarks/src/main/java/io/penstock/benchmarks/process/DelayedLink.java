package io.penstock.benchmarks.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** A TCP relay to a local port that delays each direction by half a round trip, and counts the bytes. */
public final class DelayedLink implements AutoCloseable {
    public static final Duration BETWEEN_ZONES = Duration.ofMillis(2);
    public static final Duration BETWEEN_REGIONS = Duration.ofMillis(70);

    private static final int MAX_CHUNKS = 1_024;

    private record Chunk(long due, byte[] bytes) {}

    private final ServerSocket listener;
    private final long delayNanos;
    private final AtomicLong carried = new AtomicLong();
    private final int target;

    public DelayedLink(int target, Duration roundTrip) throws IOException {
        this(new ServerSocket(0, 0, InetAddress.getLoopbackAddress()), target, roundTrip);
    }

    DelayedLink(ServerSocket listener, int target, Duration roundTrip) {
        this.listener = listener;
        this.delayNanos = roundTrip.toNanos() / 2;
        this.target = target;
        Thread.ofPlatform().daemon().start(this::accept);
    }

    public int port() {
        return listener.getLocalPort();
    }

    public int target() {
        return target;
    }

    public long carried() {
        return carried.get();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                join(listener.accept());
            } catch (IOException _) {
                // The listener is closed, or the server is down and its peer dials again.
            }
        }
    }

    private void join(Socket near) throws IOException {
        try {
            Socket far = new Socket(InetAddress.getLoopbackAddress(), target);
            relay(near, far);
            relay(far, near);
        } catch (IOException _) {
            near.close();
        }
    }

    private void relay(Socket from, Socket to) throws IOException {
        to.setTcpNoDelay(true);
        BlockingQueue<Chunk> queue = new ArrayBlockingQueue<>(MAX_CHUNKS);
        Thread writer = Thread.ofPlatform().daemon().start(() -> write(queue, to));
        Thread.ofPlatform().daemon().start(() -> {
            byte[] buffer = new byte[65_536];
            try (from) {
                for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
                    carried.addAndGet(count);
                    queue.put(new Chunk(System.nanoTime() + delayNanos, Arrays.copyOf(buffer, count)));
                }
            } catch (IOException | InterruptedException _) {
                // Either side has gone, and the other follows.
            }
            writer.interrupt();
        });
    }

    private static void write(BlockingQueue<Chunk> queue, Socket to) {
        try (to) {
            while (true) {
                Chunk chunk = queue.take();
                while (chunk.due - System.nanoTime() > 0) {
                    LockSupport.parkNanos(chunk.due - System.nanoTime());
                }
                to.getOutputStream().write(chunk.bytes);
            }
        } catch (IOException | InterruptedException _) {
            // Either side has gone, and the other follows.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
