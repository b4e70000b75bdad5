package io.penstock.benchmarks.sizes;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Clients or leaf nodes that log in with a JWT at the same time. They time out and retry as nats.go does by default. */
final class Crowd implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 2_000;
    private static final Pattern NONCE = Pattern.compile("\"nonce\":\"([^\"]+)\"");

    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final AtomicInteger connected = new AtomicInteger();
    private final Map<String, Integer> failures = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** Starts a member that stays connected. */
    void add(int port, Operator.User user) {
        Thread.startVirtualThread(() -> {
            while (!closed) {
                Socket socket = new Socket();
                sockets.add(socket);
                try (socket) {
                    stay(socket, logIn(socket, port, user, TIMEOUT_MILLIS));
                } catch (IOException e) {
                    failures.merge(String.valueOf(e.getMessage()), 1, Integer::sum);
                }
                sockets.remove(socket);
                LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(2_000_000_000L, 2_100_000_000L));
            }
        });
    }

    static BufferedReader logIn(Socket socket, int port, Operator.User user, int timeoutMillis) throws IOException {
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), timeoutMillis);
        socket.setSoTimeout(timeoutMillis);
        BufferedReader in =
                new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII), 512);
        Matcher nonce = NONCE.matcher(line(in));
        if (!nonce.find()) {
            throw new IOException("INFO has no nonce");
        }
        byte[] signature = user.key().sign(nonce.group(1).getBytes(StandardCharsets.US_ASCII));
        send(
                socket,
                "CONNECT {\"verbose\":false,\"name\":\"" + user.key().publicKey() + "\",\"jwt\":\"" + user.jwt()
                        + "\",\"sig\":\""
                        + Base64.getUrlEncoder().withoutPadding().encodeToString(signature) + "\"}\r\nPING");
        while (!line(in).equals("PONG")) {
            // A leaf node gets INFO and the account's interest first.
        }
        return in;
    }

    private void stay(Socket socket, BufferedReader in) throws IOException {
        socket.setSoTimeout(0);
        connected.incrementAndGet();
        try {
            while (!closed) {
                if (line(in).equals("PING")) {
                    send(socket, "PONG");
                }
            }
        } finally {
            connected.decrementAndGet();
        }
    }

    private static String line(BufferedReader in) throws IOException {
        String line = in.readLine();
        if (line == null || line.startsWith("-ERR")) {
            throw new IOException(line == null ? "closed" : line);
        }
        return line;
    }

    private static void send(Socket socket, String line) throws IOException {
        socket.getOutputStream().write((line + "\r\n").getBytes(StandardCharsets.US_ASCII));
    }

    int connected() {
        return connected.get();
    }

    @Override
    public String toString() {
        return "%,d connected, failed attempts: %s".formatted(connected(), failures);
    }

    @Override
    public void close() throws IOException {
        closed = true;
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
