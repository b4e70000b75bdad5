package io.penstock.benchmarks.standby;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** A TCP relay to a local port that delays each direction by 35 ms, and counts the bytes. */
final class DelayedLink implements AutoCloseable {
    private static final long DELAY_NANOS = 35_000_000L;
    private static final int MAX_CHUNKS = 1_024;

    private record Chunk(long due, byte[] bytes) {}

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final AtomicLong carried = new AtomicLong();
    private final int target;

    DelayedLink(int target) throws IOException {
        this.target = target;
        Thread.startVirtualThread(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    int target() {
        return target;
    }

    long carried() {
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
        Thread writer = Thread.startVirtualThread(() -> write(queue, to));
        Thread.startVirtualThread(() -> {
            byte[] buffer = new byte[65_536];
            try (from) {
                for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
                    carried.addAndGet(count);
                    queue.put(new Chunk(System.nanoTime() + DELAY_NANOS, Arrays.copyOf(buffer, count)));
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
