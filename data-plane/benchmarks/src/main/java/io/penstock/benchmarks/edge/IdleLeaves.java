package io.penstock.benchmarks.edge;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Leaf nodes that announce what an idle nats-server does, read everything and answer PINGs. */
final class IdleLeaves implements AutoCloseable {
    private static final int HANDSHAKE_MILLIS = 60_000;

    private final int port;
    private final List<Socket> sockets = new ArrayList<>();
    private final AtomicInteger open = new AtomicInteger();

    IdleLeaves(int port) {
        this.port = port;
    }

    /** Connects one more, with the password {@code p}. */
    void add(String user) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(socket);
        socket.setSoTimeout(HANDSHAKE_MILLIS);
        BufferedReader in =
                new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
        String name = "edge" + sockets.size();
        in.readLine();
        send(
                socket,
                "CONNECT {'user':'%1$s','pass':'p','name':'%2$s','cluster':'%2$s','remote_account':'$G','headers':true}"
                        .formatted(user, name)
                        .replace('\'', '"'));
        String answer = in.readLine();
        if (answer == null || !answer.contains("connect_info")) {
            throw new IOException("the hub refuses link " + sockets.size() + ": " + answer);
        }
        for (String subject : List.of(
                "$LDS." + name,
                "$SYS.REQ.USER.INFO",
                "$SYS.REQ.ACCOUNT.PING.CONNZ",
                "$SYS.REQ.ACCOUNT.PING.STATZ",
                "$SYS.REQ.SERVER.PING.CONNZ")) {
            send(socket, "LS+ " + subject);
        }
        socket.setSoTimeout(0);
        open.incrementAndGet();
        Thread.startVirtualThread(() -> answerPings(socket, in));
    }

    private void answerPings(Socket socket, BufferedReader in) {
        try {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                if (line.equals("PING")) {
                    send(socket, "PONG");
                }
            }
        } catch (IOException _) {
            // The link is counted as closed below.
        }
        open.decrementAndGet();
    }

    private static void send(Socket socket, String line) throws IOException {
        socket.getOutputStream().write((line + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
    }

    int open() {
        return open.get();
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
