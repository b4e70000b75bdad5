package io.penstock.benchmarks.sizes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Clients or leaf nodes that log in with a JWT at the same time, and retry after a failure. One thread drives them all. */
final class Crowd implements AutoCloseable {
    /** The default of nats.go, both for a login and for the pause after a failed one. */
    static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(2);

    private static final int DIALS_PER_TURN = 500;
    private static final Pattern NONCE = Pattern.compile("\"nonce\":\"([^\"]+)\"");

    private enum State {
        PAUSED,
        AWAITING_INFO,
        AWAITING_PONG,
        CONNECTED
    }

    private final Selector selector = Selector.open();
    private final ByteBuffer input = ByteBuffer.allocate(16 << 10);
    private final List<Member> members = new ArrayList<>();
    private final AtomicInteger connected = new AtomicInteger();
    private final AtomicLong longestNanos = new AtomicLong();
    private final Map<String, Integer> failures = new ConcurrentHashMap<>();
    private final Duration timeout;
    private volatile boolean closed;

    Crowd(List<Operator.User> users, List<Integer> ports, Duration timeout) throws IOException {
        this.timeout = timeout;
        users.forEach(user -> members.add(new Member(user, ports.get(members.size() % ports.size()))));
        Thread.ofPlatform().daemon().start(this::run);
    }

    private void run() {
        try (selector) {
            while (!closed) {
                long now = System.nanoTime();
                members.stream()
                        .filter(member -> member.state != State.CONNECTED && now - member.due >= 0)
                        .limit(DIALS_PER_TURN)
                        .forEach(Member::timerDue);
                selector.select(key -> ((Member) key.attachment()).ready(key), 10);
            }
            members.forEach(Member::disconnect);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private final class Member {
        private final Operator.User user;
        private final int port;
        private final long began = System.nanoTime();
        private long due = began;
        private State state = State.PAUSED;
        private SocketChannel channel;
        private String partialLine = "";

        Member(Operator.User user, int port) {
            this.user = user;
            this.port = port;
        }

        void timerDue() {
            if (state != State.PAUSED) {
                fail("timed out");
                return;
            }
            enter(State.AWAITING_INFO, timeout);
            try {
                channel = SocketChannel.open();
                channel.configureBlocking(false);
                boolean open = channel.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
                channel.register(selector, open ? SelectionKey.OP_READ : SelectionKey.OP_CONNECT, this);
            } catch (IOException e) {
                fail(e.getMessage());
            }
        }

        void ready(SelectionKey key) {
            try {
                if (!channel.finishConnect()) {
                    return;
                }
                key.interestOps(SelectionKey.OP_READ);
                if (channel.read(input.clear()) < 0) {
                    throw new IOException("closed");
                }
                String[] lines = (partialLine
                                + new String(input.array(), 0, input.position(), StandardCharsets.US_ASCII))
                        .split("\n", -1);
                partialLine = lines[lines.length - 1];
                for (int i = 0; i < lines.length - 1; i++) {
                    take(lines[i].strip());
                }
            } catch (IOException e) {
                fail(e.getMessage());
            }
        }

        private void take(String line) throws IOException {
            Matcher nonce = NONCE.matcher(line);
            if (line.startsWith("-ERR")) {
                throw new IOException(line);
            } else if (line.equals("PING")) {
                send("PONG");
            } else if (state == State.AWAITING_INFO && nonce.find()) {
                byte[] signature = user.key().sign(nonce.group(1).getBytes(StandardCharsets.US_ASCII));
                send("CONNECT {\"verbose\":false,\"name\":\"" + user.key().publicKey() + "\",\"jwt\":\"" + user.jwt()
                        + "\",\"sig\":\""
                        + Base64.getUrlEncoder().withoutPadding().encodeToString(signature) + "\"}\r\nPING");
                enter(State.AWAITING_PONG, timeout);
            } else if (state == State.AWAITING_PONG && line.equals("PONG")) {
                state = State.CONNECTED;
                longestNanos.accumulateAndGet(System.nanoTime() - began, Math::max);
                connected.incrementAndGet();
            }
        }

        /** These few bytes always fit into the socket's buffer. */
        private void send(String line) throws IOException {
            channel.write(StandardCharsets.US_ASCII.encode(line + "\r\n"));
        }

        private void enter(State next, Duration time) {
            state = next;
            due = System.nanoTime() + time.toNanos();
        }

        private void fail(String reason) {
            failures.merge(String.valueOf(reason), 1, Integer::sum);
            if (state == State.CONNECTED) {
                connected.decrementAndGet();
            }
            disconnect();
            partialLine = "";
            enter(State.PAUSED, CLIENT_TIMEOUT);
        }

        void disconnect() {
            try {
                if (channel != null) {
                    channel.close();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    boolean allConnected() {
        return connected.get() == members.size();
    }

    /** Returns the longest time from the start until a member was logged in. */
    long longestNanos() {
        return longestNanos.get();
    }

    @Override
    public String toString() {
        return "%,d connected, failed attempts: %s".formatted(connected.get(), failures);
    }

    @Override
    public void close() {
        closed = true;
    }
}
