package io.penstock.server.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.tls.TlsEndpoint;
import io.penstock.server.TestingAuthority;
import io.penstock.server.TestingAuthority.Issued;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingWebSocket;
import io.penstock.testkit.ServerProcess;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On every listener, a peer that offers an earlier TLS session must pass what a new peer must. */
@Tag("wire")
class TlsResumptionWireTest {
    private static final List<String> VERSIONS = List.of("TLSv1.2", "TLSv1.3");
    private static final String LOGIN = "CONNECT {\"verbose\":false}\r\nPING\r\n";
    private static final String VERIFY = "verify: true";
    private static final String MAP = "verify_and_map: true";
    private static final String USER = "CN=peer";
    private static final AtomicInteger NAMES = new AtomicInteger();

    @TempDir
    private static Path directory;

    private static TestingAuthority authority;
    private static Issued server;
    private static Issued peer;
    private static Path trusted;
    private static int leafPort;

    /** MQTT needs JetStream, which would not be ready in a cluster of one node. */
    private static TestingNodeProcess single;

    private static TestingNodeProcess clustered;

    private enum Listener {
        CLIENT,
        WEBSOCKET,
        MQTT,
        LEAF,
        ROUTE,
        GATEWAY,
        MONITORING;

        int port() throws IOException {
            return switch (this) {
                case CLIENT -> single.port("nats");
                case WEBSOCKET -> single.port("websocket");
                case MQTT -> single.port("mqtt");
                case LEAF -> leafPort;
                case ROUTE -> clustered.port("cluster");
                case GATEWAY -> clustered.port("gateway");
                case MONITORING -> single.port("monitoring");
            };
        }
    }

    /** Offers the session of its last connection, as the runtime does. */
    private record Peer(Listener listener, String version, SSLContext context) {
        SSLSocket open() throws IOException {
            Socket plain = new Socket(InetAddress.getLoopbackAddress(), listener.port());
            plain.setSoTimeout(90_000);
            if (List.of(Listener.CLIENT, Listener.LEAF, Listener.ROUTE).contains(listener)) {
                assertThat(reads(plain, "\r\n")).isTrue();
            }
            var socket = (SSLSocket) context.getSocketFactory().createSocket(plain, "localhost", plain.getPort(), true);
            socket.setEnabledProtocols(new String[] {version});
            return socket;
        }

        boolean isAdmitted() {
            try (SSLSocket socket = open()) {
                return isAnswered(socket);
            } catch (SSLException | SocketException | EOFException _) {
                return false;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** A resumed session keeps its time of creation. */
        boolean resumes() {
            try {
                long first = sessionStart();
                return sessionStart() == first;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private long sessionStart() throws IOException {
            try (SSLSocket socket = open()) {
                assertThat(isAnswered(socket)).isTrue();
                long start = socket.getSession().getCreationTime();
                TestingClient.eventually().until(() -> System.currentTimeMillis() > start);
                return start;
            }
        }

        private boolean isAnswered(SSLSocket socket) throws IOException {
            String name = "%04d".formatted(NAMES.incrementAndGet());
            return switch (listener) {
                case CLIENT -> answers(socket, LOGIN, "PONG");
                case WEBSOCKET -> {
                    TestingWebSocket webSocket = new TestingWebSocket(socket, "/");
                    webSocket.frame(TestingWebSocket.BINARY, LOGIN);
                    yield webSocket.until("PONG").contains("PONG");
                }
                // CONNECT of MQTT 3.1.1, and a CONNACK that accepts it.
                case MQTT -> answers(socket, "\20\20\0\4MQTT\4\2\0\0\0\4" + name, "\40\2\0\0");
                case LEAF -> answers(socket, "CONNECT {\"name\":\"" + name + "\"}\r\nPING\r\n", "PONG");
                // Routes and gateways check the certificate in the handshake, so any answer shows that it passed.
                case ROUTE -> answers(socket, "CONNECT {\"lang\":\"java\"}\r\n", "-ERR");
                case GATEWAY -> reads(socket, "INFO");
                case MONITORING -> answers(socket, "GET /varz HTTP/1.0\r\n\r\n", "200 OK");
            };
        }

        @Override
        public String toString() {
            return listener + " " + version;
        }
    }

    private static boolean answers(Socket socket, String request, String answer) throws IOException {
        socket.getOutputStream().write(request.getBytes(ISO_8859_1));
        return reads(socket, answer);
    }

    /** Whether the text comes before the end of the connection. */
    private static boolean reads(Socket socket, String text) throws IOException {
        InputStream in = socket.getInputStream();
        StringBuilder read = new StringBuilder();
        while (read.indexOf(text) < 0) {
            int next = in.read();
            if (next < 0) {
                return false;
            }
            read.append((char) next);
        }
        return true;
    }

    @BeforeAll
    static void start() throws Exception {
        authority = new TestingAuthority(directory.resolve("authority"));
        server = authority.issue(TestingAuthority.EC, "/CN=server", TestingAuthority.LOCAL);
        peer = authority.issue(TestingAuthority.EC, "/" + USER, TestingAuthority.LOCAL);
        trusted = Files.copy(authority.certificate(), directory.resolve("ca.pem"));
        leafPort = ServerProcess.freePort();
        single = TestingProgram.OURS.start(directory.resolve("single"), single(VERIFY, null));
        clustered = TestingProgram.OURS.start(directory.resolve("clustered"), clustered(VERIFY, null));
        for (TestingNodeProcess node : List.of(single, clustered)) {
            node.allowError("handshake error").allowError("authentication error");
        }
    }

    @AfterAll
    static void stop() {
        TestingNodeProcess.closeAll(Arrays.asList(single, clustered));
    }

    private static String tls(String checks) {
        return "tls { timeout: 60, %s, ca_file: \"%s\", %s }".formatted(server.settings(), trusted, checks);
    }

    private static String single(String checks, String user) {
        String login = user == null ? "" : "users: [{ user: \"" + user + "\" }]";
        return """
                https: "127.0.0.1:-1"
                jetstream { store_dir: "%3$s" }
                %1$s
                authorization { timeout: 60, %2$s }
                websocket { listen: "127.0.0.1:-1", handshake_timeout: "60s", %1$s }
                mqtt { listen: "127.0.0.1:-1", %1$s }
                leafnodes { listen: "127.0.0.1:%4$d", %1$s, authorization { timeout: 60, %2$s } }
                """.formatted(tls(checks), login, directory.resolve("store"), leafPort);
    }

    private static String clustered(String checks, String user) {
        return """
                cluster { name: a, listen: "127.0.0.1:-1", %1$s, authorization { timeout: 60, %2$s } }
                gateway { name: a, listen: "127.0.0.1:-1", %1$s, authorization { timeout: 60, %2$s } }
                """.formatted(tls(checks), user == null ? "" : "user: \"" + user + "\"");
    }

    /** @param user whom certificates may name, or null */
    private static void reload(String checks, String user) throws Exception {
        assertThat(List.of(
                        TestingProgram.reload(single, directory.resolve("single"), single(checks, user)),
                        TestingProgram.reload(clustered, directory.resolve("clustered"), clustered(checks, user))))
                .allSatisfy(log -> assertThat(log).contains("Reloaded server configuration"));
    }

    private static List<Peer> peers(Issued own, Listener... listeners) throws Exception {
        List<Peer> peers = new ArrayList<>();
        for (Listener listener : listeners) {
            for (String version : VERSIONS) {
                peers.add(new Peer(listener, version, authority.client(own)));
            }
        }
        return peers;
    }

    /** Peers of all listeners that check certificates. Each has been admitted without a session and with one. */
    private static List<Peer> returning(Issued own) throws Exception {
        List<Peer> peers =
                peers(own, EnumSet.complementOf(EnumSet.of(Listener.MONITORING)).toArray(Listener[]::new));
        assertThat(peers).allMatch(Peer::isAdmitted).allMatch(Peer::isAdmitted);
        return peers;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusesACertificateThatHasExpired(boolean mapped) throws Exception {
        reload(mapped ? MAP : VERIFY, mapped ? USER : null);
        List<Peer> valid = returning(peer);
        AtomicReference<List<Peer>> expired = new AtomicReference<>();

        authority.useUntilExpired(peer, brief -> expired.set(returning(brief)));

        assertThat(expired.get()).filteredOn(Peer::isAdmitted).isEmpty();
        assertThat(valid).allMatch(Peer::isAdmitted);
    }

    @Test
    void refusesAnAuthorityThatWasRemoved() throws Exception {
        reload(VERIFY, null);
        List<Peer> peers = returning(peer);
        try {
            Files.copy(new TestingAuthority(directory.resolve("other")).certificate(), trusted, REPLACE_EXISTING);
            reload(VERIFY, null);

            assertThat(peers).filteredOn(Peer::isAdmitted).isEmpty();
        } finally {
            Files.copy(authority.certificate(), trusted, REPLACE_EXISTING);
        }
    }

    @Test
    void refusesAKeyThatIsNoLongerPinned() throws Exception {
        String pinned = VERIFY + ", pinned_certs: [\"%s\"]";
        reload(pinned.formatted(TlsEndpoint.pin(peer.parsed())), null);
        List<Peer> peers = returning(peer);

        reload(pinned.formatted(TlsEndpoint.pin(server.parsed())), null);

        assertThat(peers).filteredOn(Peer::isAdmitted).isEmpty();
    }

    @Test
    void refusesACertificateThatNoLongerNamesAUser() throws Exception {
        reload(MAP, USER);
        List<Peer> peers = returning(peer);

        reload(MAP, "CN=other");

        assertThat(peers).filteredOn(Peer::isAdmitted).isEmpty();
    }

    @Test
    void listenersThatAskForNoCertificateResumeSessions() throws Exception {
        reload(VERIFY, null);
        assertThat(peers(null, Listener.MONITORING)).allMatch(Peer::resumes);

        assertThat(TestingProgram.reload(single, directory.resolve("single"), single("verify: false", null)))
                .contains("Reloaded server configuration");
        assertThat(peers(null, Listener.CLIENT, Listener.WEBSOCKET, Listener.MQTT, Listener.LEAF))
                .allMatch(Peer::resumes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void everyDialChecksTheCertificateOfTheServer(String version, @TempDir Path own) throws Exception {
        InetAddress local = InetAddress.getLoopbackAddress();
        try (ServerSocket route = new ServerSocket(0, 50, local);
                ServerSocket gateway = new ServerSocket(0, 50, local);
                ServerSocket hub = new ServerSocket(0, 50, local);
                TestingNodeProcess node = TestingProgram.OURS.start(own, """
                        cluster { name: a, listen: "127.0.0.1:-1", %1$s, routes: ["nats://127.0.0.1:%2$d"] }
                        gateway {
                          name: a, listen: "127.0.0.1:-1", %1$s, gateways: [{ name: b, url: "nats://127.0.0.1:%3$d" }]
                        }
                        leafnodes { remotes: [{ url: "tls://127.0.0.1:%4$d", first_info_timeout: "60s", %1$s }] }
                        """.formatted(
                                tls(""), route.getLocalPort(), gateway.getLocalPort(), hub.getLocalPort()))) {
            node.allowError("Error connecting to gateway").allowError("Error trying to connect as leafnode");
            String routeInfo;
            try (Socket other = new Socket(local, clustered.port("cluster"))) {
                routeInfo = new BufferedReader(new InputStreamReader(other.getInputStream(), ISO_8859_1)).readLine();
            }
            String hubInfo = "INFO {\"server_id\":\"H\",\"client_id\":1,\"tls_required\":true,\"leafnode_urls\":[]}";

            assertThat(Map.of(
                            "route", isResumed(route, routeInfo + "\r\n", version),
                            "gateway", isResumed(gateway, "", version),
                            "leaf", isResumed(hub, hubInfo + "\r\n", version)))
                    .doesNotContainValue(true);
        }
    }

    /** Answers two dials as a server that resumes sessions. A dial that resumes is shown no certificate. */
    private static boolean isResumed(ServerSocket listener, String info, String version) throws Exception {
        SSLContext context = authority.client(server);
        listener.setSoTimeout(90_000);
        Set<Long> starts = new HashSet<>();
        for (int answered = 0, tries = 0; answered < 2; tries++) {
            try (Socket plain = listener.accept()) {
                plain.setSoTimeout(90_000);
                plain.getOutputStream().write(info.getBytes(ISO_8859_1));
                var socket = (SSLSocket) context.getSocketFactory().createSocket(plain, null, true);
                socket.setEnabledProtocols(new String[] {version});
                socket.startHandshake();
                starts.add(socket.getSession().getCreationTime());
                socket.shutdownOutput();
                var _ = socket.getInputStream().readAllBytes();
                answered++;
            } catch (SSLException | SocketException e) {
                // The node may have given up a dial that waited for its turn.
                if (tries > 50) {
                    throw e;
                }
            }
        }
        return starts.size() == 1;
    }
}
