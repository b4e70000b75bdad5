package io.penstock.server.leaf;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/** A TCP relay between two servers that a test can cut and slow down. */
final class TestingLink implements AutoCloseable {
    private static final int SLOW_BUFFER = 4096;

    private final ServerSocket listener = new ServerSocket();
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final int target;
    private final int bytesPerSecond;
    private boolean cut;

    /** @param bytesPerSecond in each direction; 0 for no limit */
    TestingLink(int target, int bytesPerSecond) throws IOException {
        this.target = target;
        this.bytesPerSecond = bytesPerSecond;
        if (bytesPerSecond > 0) {
            listener.setReceiveBufferSize(SLOW_BUFFER);
        }
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        Thread.startVirtualThread(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                join(listener.accept());
            } catch (IOException _) {
                // The listener is closed.
            }
        }
    }

    private synchronized void join(Socket near) throws IOException {
        Socket far = new Socket();
        try {
            if (cut) {
                throw new IOException("the link is cut");
            }
            if (bytesPerSecond > 0) {
                far.setReceiveBufferSize(SLOW_BUFFER);
            }
            far.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), target));
        } catch (IOException _) {
            near.close();
            far.close();
            return;
        }
        sockets.addAll(List.of(near, far));
        Thread.startVirtualThread(() -> copy(near, far));
        Thread.startVirtualThread(() -> copy(far, near));
    }

    private void copy(Socket from, Socket to) {
        byte[] buffer = new byte[bytesPerSecond > 0 ? bytesPerSecond / 20 : 65_536];
        try (from;
                to) {
            to.setTcpNoDelay(true);
            for (int count = from.getInputStream().read(buffer);
                    count > 0;
                    count = from.getInputStream().read(buffer)) {
                to.getOutputStream().write(buffer, 0, count);
                if (bytesPerSecond > 0) {
                    LockSupport.parkNanos(1_000_000_000L * count / bytesPerSecond);
                }
            }
        } catch (IOException _) {
            // Either side has gone, and the other follows.
        } finally {
            sockets.remove(from);
        }
    }

    /** Drops all connections with what is on its way, and refuses new ones. */
    synchronized void cut() throws IOException {
        cut = true;
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    synchronized void restore() {
        cut = false;
    }

    @Override
    public void close() throws IOException {
        listener.close();
        cut();
    }
}
