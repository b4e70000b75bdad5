package io.penstock.server.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Joins account A of one of our nodes with a real nats-server, so that each can be the other's origin. It is a leaf node
 * to nats-server and a route to our node, because a client may not send the reply subject of a delivery. It passes
 * messages on unchanged, but for the prefix of API requests.
 */
final class TestingRelay implements AutoCloseable {
    /** What a stream on our side gives as {@code external}. nats-server must have the domain {@code real}. */
    static final String TO_REFERENCE = "'external':{'api':'$JS.real.API'}";

    /** What a stream on nats-server gives as {@code external}. */
    static final String TO_OURS = "'external':{'api':'ours.API'}";

    /** Replies, deliveries and flow control. Interest in these crosses in both directions. */
    private static final List<String> SHARED = List.of("$JSC.R.", "$JS.M.", "$JS.S.", "$JS.FC.");

    private final Link leaf;
    private final Link route;

    /** Requests of the API enter our node as a client's do. */
    private final Link client;

    /** The ports are the leaf node port of nats-server, and the route and client ports of our node. */
    TestingRelay(int leafPort, int routePort, int clientPort) throws IOException {
        leaf = new Link(leafPort, "CONNECT {'name':'relay','headers':true}\r\nLS+ ours.API.>");
        route = new Link(routePort, """
                CONNECT {'name':'RELAY','cluster':'C1','user':'route','pass':'secret','headers':true}\r
                INFO {'server_id':'RELAY','server_name':'relay','cluster':'C1','compression':'off','route_pool_idx':0}""");
        client = new Link(clientPort, "CONNECT {'verbose':false,'headers':true,'user':'a','pass':'a'}");
        leaf.listen(this::fromReference);
        route.listen(this::fromOurs);
        client.listen((_, _) -> {});
    }

    private void fromReference(List<String> line, String content) throws IOException {
        String operation = line.getFirst();
        if (operation.startsWith("LS") && (isShared(line.get(1)) || line.get(1).startsWith("$JS.real.API.CONSUMER."))) {
            route.send("RS" + operation.charAt(2) + " A " + line.get(1));
        } else if (content != null) {
            boolean headers = operation.equals("HMSG");
            String rest = String.join(" ", line.subList(2, line.size())) + "\r\n" + content;
            if (line.get(1).startsWith("ours.API.")) {
                client.send((headers ? "HPUB $JS" : "PUB $JS") + line.get(1).substring("ours".length()) + " " + rest);
                return;
            }
            // A leaf link has the stored subject behind the reply, and a route has it in front.
            String translated = rest.replaceFirst("^(\\$JS\\.ACK\\.[^@ ]+)@(\\S+)", "= $2 $1");
            route.send((headers ? "HMSG A " : "RMSG A ") + line.get(1) + " " + translated);
        }
    }

    private void fromOurs(List<String> line, String content) throws IOException {
        String operation = line.getFirst();
        if (operation.startsWith("RS") && line.get(1).equals("A") && isShared(line.get(2))) {
            leaf.send("LS" + operation.charAt(2) + " " + line.get(2));
        } else if (content != null) {
            // The authority mark looks like a queue group, and only routes carry it.
            String rest = String.join(" ", line.subList(3, line.size()))
                    .replaceFirst("(?:\\+ (\\S+ )|\\| )\\x00%\\w+ ", "$1")
                    .replaceFirst("^= (\\S+) (\\S+)", "$2@$1");
            leaf.send((operation.equals("HMSG") ? "HMSG " : "LMSG ") + line.get(2) + " " + rest + "\r\n" + content);
        }
    }

    private static boolean isShared(String subject) {
        return SHARED.stream().anyMatch(subject::startsWith);
    }

    @Override
    public void close() throws IOException {
        for (Link link : List.of(leaf, route, client)) {
            link.socket.close();
        }
    }

    private interface Listener {
        /** @param content null unless the line is that of a message */
        void heard(List<String> line, String content) throws IOException;
    }

    private static final class Link {
        private final Socket socket;
        private final InputStream in;

        /** What the server sent before its first PONG. */
        private final List<String> early = new ArrayList<>();

        Link(int port, String greeting) throws IOException {
            socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setTcpNoDelay(true);
            in = new BufferedInputStream(socket.getInputStream());
            line();
            send(greeting.replace('\'', '"') + "\r\nPING");
            for (String line = line(); !line.equals("PONG"); line = line()) {
                if (line.startsWith("-ERR")) {
                    throw new IOException(line);
                }
                early.add(line);
            }
        }

        synchronized void send(String text) throws IOException {
            socket.getOutputStream().write((text + "\r\n").getBytes(ISO_8859_1));
        }

        void listen(Listener listener) {
            Thread.ofPlatform().daemon().start(() -> {
                try {
                    while (true) {
                        take(early.isEmpty() ? line() : early.removeFirst(), listener);
                    }
                } catch (IOException e) {
                    // One of the links was closed.
                }
            });
        }

        private void take(String text, Listener listener) throws IOException {
            List<String> line = Arrays.asList(text.split(" +"));
            if (text.equals("PING")) {
                send("PONG");
            } else if (line.getFirst().endsWith("MSG")) {
                String content = new String(in.readNBytes(Integer.parseInt(line.getLast())), ISO_8859_1);
                in.skipNBytes(2);
                listener.heard(line, content);
            } else {
                listener.heard(line, null);
            }
        }

        private String line() throws IOException {
            StringBuilder line = new StringBuilder();
            for (int b = in.read(); b != '\n'; b = in.read()) {
                if (b < 0) {
                    throw new EOFException();
                }
                line.append((char) b);
            }
            return line.toString().strip();
        }
    }
}
