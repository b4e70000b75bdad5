package io.penstock.server.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.broker.tls.TlsEndpoint;
import io.penstock.server.TestingAuthority;
import io.penstock.server.TestingAuthority.Issued;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingSites;
import io.penstock.server.TestingWebSocket;
import io.penstock.testkit.ServerProcess.Outcome;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Keys, chains and certificates as openssl makes them, on this server and on nats-server. */
@Tag("wire")
class TlsWireTest {
    private static final String EC = TestingAuthority.EC;
    private static final String LOCAL = TestingAuthority.LOCAL;
    private static final String LOGIN = "CONNECT {\"verbose\":false}\r\nPING\r\n";
    private static final String RELOADED = "Reloaded server configuration";

    private static TestingAuthority authority;
    private static Issued server;
    private static Issued traditionalRsa;

    @TempDir
    private Path directory;

    @BeforeAll
    static void issue(@TempDir Path shared) throws Exception {
        authority = new TestingAuthority(shared.resolve("authority"));
        server = authority.issue(EC, "/CN=server", LOCAL);
        traditionalRsa = authority.issue("genrsa -traditional 2048", "/CN=rsa", LOCAL);
    }

    private static String tls(String settings) {
        return "tls { timeout: 5, " + settings + " }\n";
    }

    private static String listeners(String settings) {
        return tls(settings) + "websocket { listen: \"127.0.0.1:-1\"\n handshake_timeout: \"60s\"\n" + tls(settings)
                + "}\n";
    }

    /** A TLS socket before its handshake; on the client port, after the INFO. */
    private static SSLSocket open(TestingNodeProcess node, String listener, SSLContext context) throws IOException {
        Socket plain = new Socket(InetAddress.getLoopbackAddress(), node.port(listener));
        plain.setSoTimeout(90_000);
        int next = listener.equals("nats") ? 0 : '\n';
        while (next != '\n' && next != -1) {
            next = plain.getInputStream().read();
        }
        return (SSLSocket) context.getSocketFactory().createSocket(plain, "localhost", plain.getPort(), true);
    }

    private static String login(SSLSocket socket) throws IOException {
        socket.getOutputStream().write(LOGIN.getBytes(StandardCharsets.US_ASCII));
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII)).readLine();
    }

    /** Whether a client with this certificate gets an answer to its PING. */
    private static boolean admits(TestingNodeProcess node, String listener, Issued client) throws Exception {
        try (SSLSocket socket = open(node, listener, authority.client(client))) {
            if (listener.equals("nats")) {
                return "PONG".equals(login(socket));
            }
            TestingWebSocket webSocket = new TestingWebSocket(socket, "/");
            webSocket.frame(TestingWebSocket.BINARY, LOGIN);
            return webSocket.until("PONG").contains("PONG");
        } catch (SSLException | SocketException e) {
            return false;
        }
    }

    private Path joined(String name, Path... files) throws IOException {
        StringBuilder text = new StringBuilder();
        for (Path file : files) {
            text.append("Bag Attributes\r\n").append(Files.readString(file).replace("\n", "\r\n"));
        }
        return Files.writeString(directory.resolve(name), text);
    }

    @ParameterizedTest
    @EnumSource
    void servesEveryUsualKeyOnEveryListener(TestingProgram program) throws Exception {
        List<Issued> forms = new ArrayList<>(List.of(traditionalRsa));
        for (String key : List.of(
                "genrsa 2048",
                "ecparam -name secp384r1 -genkey -noout",
                "ecparam -name secp521r1 -genkey -noout",
                "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256",
                "genpkey -algorithm ed25519")) {
            forms.add(authority.issue(key, "/CN=server", LOCAL));
        }
        Issued intermediate = authority.issue(EC, "/CN=intermediate", "basicConstraints=critical,CA:TRUE");
        Issued leaf = authority.issue(intermediate, EC, "/CN=leaf", LOCAL);
        Path all = joined("all.pem", leaf.key(), leaf.certificate(), intermediate.certificate());
        forms.add(new Issued(all, all));
        String https = "https: \"127.0.0.1:-1\"\n";
        try (TestingNodeProcess node = program.start(directory, https + listeners(server.settings()))) {
            for (Issued form : forms) {
                assertThat(TestingProgram.reload(node, directory, https + listeners(form.settings())))
                        .contains(RELOADED);
                for (String listener : List.of("nats", "websocket", "monitoring")) {
                    for (String version : List.of("TLSv1.2", "TLSv1.3")) {
                        try (SSLSocket socket = open(node, listener, authority.client(null))) {
                            socket.setEnabledProtocols(new String[] {version});
                            socket.startHandshake();
                            assertThat(socket.getSession().getPeerCertificates()[0])
                                    .isEqualTo(form.parsed());
                        }
                    }
                }
            }
        }
    }

    private record Mapping(String subject, String user, boolean admitted, List<String> extensions) {
        Mapping(String subject, String user, boolean admitted, String... extensions) {
            this(subject, user, admitted, List.of(extensions));
        }
    }

    @ParameterizedTest
    @EnumSource
    void mapsCertificatesToUsers(TestingProgram program) throws Exception {
        List<Mapping> rows = List.of(
                new Mapping("/O=Y/CN=Val", "CN=val,O=y", false),
                new Mapping("/C=US/CN=m/emailAddress=m@example.test", "CN=m,C=US", true),
                new Mapping("/O=x/UID=u2/CN=n", "CN=n,O=x", true),
                new Mapping("/O=X/OU=a/OU=b/CN=two", "CN=two,OU=a+OU=b,O=X", true),
                new Mapping("/DC=org/DC=example/CN=dc", "CN=dc,DC=org,DC=example", true),
                new Mapping("/O=Acme, Inc./CN=Jörg", "o=Acme\\\\, Inc., cn=Jörg", true),
                new Mapping("/O=more/CN=partial", "CN=partial", false),
                new Mapping("/CN=k", "CN=k", true, "keyUsage=keyEncipherment", "extendedKeyUsage=clientAuth"),
                new Mapping("/CN=s", "CN=s", false, "extendedKeyUsage=serverAuth"),
                new Mapping("/CN=san", "spiffe://x.test/d", true, "subjectAltName=URI:spiffe://x.test/d"));
        String users =
                rows.stream().map(row -> "{user: \"" + row.user() + "\"}").collect(Collectors.joining(","));
        String settings = server.settings() + ", " + authority.trusted() + ", verify_and_map: true";
        try (TestingNodeProcess node = program.start(
                directory, listeners(settings) + "authorization { timeout: 10, users: [" + users + "] }")) {
            node.allowError("TLS handshake error: (certificate_unknown)");
            node.allowError("TLS handshake error: (certificate_required)");
            for (Mapping row : rows) {
                Issued client =
                        authority.issue(EC, row.subject(), row.extensions().toArray(String[]::new));
                assertThat(admits(node, "nats", client)).as(row.toString()).isEqualTo(row.admitted());
                assertThat(admits(node, "websocket", client)).as(row.toString()).isEqualTo(row.admitted());
            }
            Issued intermediate = authority.issue(EC, "/CN=intermediate", "basicConstraints=critical,CA:TRUE");
            Issued leaf = authority.issue(intermediate, EC, "/CN=k");
            Path chain = joined("chain.pem", leaf.certificate(), server.certificate(), intermediate.certificate());
            assertThat(admits(node, "nats", new Issued(chain, leaf.key()))).isTrue();
            assertThat(admits(node, "nats", leaf)).isFalse();

            Issued belowLeaf = authority.issue(server, EC, "/CN=k");
            Path noAuthority = joined("below.pem", belowLeaf.certificate(), server.certificate());
            assertThat(admits(node, "nats", new Issued(noAuthority, belowLeaf.key())))
                    .isFalse();
            assertThat(admits(node, "nats", new TestingAuthority(directory.resolve("other")).issue(EC, "/CN=k")))
                    .isFalse();
            assertThat(admits(node, "nats", null)).isFalse();
        }
    }

    @ParameterizedTest
    @EnumSource
    void choosesCertificateSuiteAndCurveAndAnswersCloseNotify(TestingProgram program) throws Exception {
        Issued named = authority.issue(EC, "/CN=named", "subjectAltName=DNS:*.example.test");
        String settings = "certs: [{" + server.settings() + "}, {" + named.settings() + "}],"
                + " cipher_suites: [TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384], curve_preferences: [CurveP256]";
        try (TestingNodeProcess node = program.start(directory, tls(settings) + "https: \"127.0.0.1:-1\"")) {
            node.allowError("No common named group");
            try (SSLSocket socket = open(node, "nats", authority.client(null))) {
                SSLParameters parameters = socket.getSSLParameters();
                parameters.setServerNames(List.of(new SNIHostName("a.example.test")));
                socket.setSSLParameters(parameters);
                assertThat(login(socket)).isEqualTo("PONG");
                assertThat(socket.getSession().getProtocol()).isEqualTo("TLSv1.3");
                assertThat(socket.getSession().getPeerCertificates()[0]).isEqualTo(named.parsed());
            }
            for (String listener : List.of("nats", "monitoring")) {
                try (SSLSocket socket = open(node, listener, authority.client(null))) {
                    socket.setEnabledProtocols(new String[] {"TLSv1.2"});
                    assertThat(socket.getSession().getCipherSuite()).endsWith("AES_256_GCM_SHA384");
                    assertThat(socket.getSession().getPeerCertificates()[0]).isEqualTo(server.parsed());
                }
            }
            try (SSLSocket socket = open(node, "nats", authority.client(null))) {
                SSLParameters parameters = socket.getSSLParameters();
                parameters.setNamedGroups(new String[] {"x25519"});
                socket.setSSLParameters(parameters);
                assertThatThrownBy(socket::startHandshake).isInstanceOf(IOException.class);
            }
            assertClosesAfterCloseNotify(node.port("nats"), "nats", LOGIN, "PONG");
            assertClosesAfterCloseNotify(
                    node.port("monitoring"), "monitoring", "GET /healthz HTTP/1.1\r\nHost: a\r\n\r\n", "200");
        }
    }

    private static void assertClosesAfterCloseNotify(int port, String listener, String request, String answer)
            throws Exception {
        // The socket stays open for writing, so the server learns of the end by close_notify alone.
        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), port) {
            @Override
            public void shutdownOutput() {}
        }) {
            plain.setSoTimeout(90_000);
            int next = listener.equals("nats") ? 0 : '\n';
            while (next != '\n' && next != -1) {
                next = plain.getInputStream().read();
            }
            SSLSocket socket =
                    (SSLSocket) authority.client(null).getSocketFactory().createSocket(plain, "localhost", port, true);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
            assertThat(in.readLine()).contains(answer);
            socket.shutdownOutput();
            // A server that ignored the alert would run into the socket's time-out.
            assertThat(in.lines().toList()).noneMatch(line -> line.startsWith("-ERR"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void pinsHoldOnWebSocketAndAfterAReload(TestingProgram program) throws Exception {
        Issued pinned = authority.issue(EC, "/CN=pinned");
        Issued other = authority.issue(EC, "/CN=other");
        String settings = server.settings() + ", " + authority.trusted() + ", verify: true, pinned_certs: [\"%s\"]";
        String first = tls(settings.formatted(TlsEndpoint.pin(pinned.parsed())));
        String webSocket =
                "websocket { listen: \"127.0.0.1:-1\"\n handshake_timeout: \"60s\"\n no_tls: true\n" + first + "}";
        try (TestingNodeProcess node = program.start(directory, first + webSocket);
                SSLSocket before = open(node, "nats", authority.client(pinned))) {
            node.allowError("the certificate is not in pinned_certs");
            assertThat(admits(node, "websocket", pinned)).isTrue();
            // nats-server does not look at the pins when a WebSocket client connects.
            assertThat(admits(node, "websocket", other)).isEqualTo(program == TestingProgram.REFERENCE);
            assertThat(login(before)).isEqualTo("PONG");

            String second = tls(settings.formatted(TlsEndpoint.pin(other.parsed())));
            assertThat(TestingProgram.reload(node, directory, second + webSocket))
                    .contains(RELOADED);

            assertThat(new String(before.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .doesNotContain("Stale");
            assertThat(admits(node, "nats", other)).isTrue();
        }
    }

    @Test
    void routesAndPeerLinksTakeTraditionalKeysAndCheckHostAndPins() throws Exception {
        Issued elsewhere = authority.issue(EC, "/CN=elsewhere", "subjectAltName=DNS:elsewhere.test");
        String cluster = "server_name: %s\njetstream { store_dir: \"%s\" }\n"
                + "cluster { name: c, listen: \"127.0.0.1:-1\", routes: [%s]\n %s }";
        String route = "\"nats://127.0.0.1:%d\"";
        try (TestingNodeProcess wrong = member(cluster, "wrong", "", elsewhere);
                TestingNodeProcess one = member(cluster, "one", "", traditionalRsa);
                TestingNodeProcess two = member(
                        cluster,
                        "two",
                        route.formatted(one.port("cluster")) + "," + route.formatted(wrong.port("cluster")),
                        server)) {
            two.awaitLog("Node one is connected");
            two.awaitLog("No subject alternative names matching IP address");
            one.awaitLog("link to two is up");

            Path folder = directory.resolve("one");
            String pinned = traditionalRsa.settings() + ", " + authority.trusted() + ", pinned_certs: [\""
                    + TlsEndpoint.pin(traditionalRsa.parsed()) + "\"]";
            assertThat(TestingProgram.reload(one, folder, cluster.formatted("one", folder, "", tls(pinned))))
                    .contains(RELOADED);

            one.awaitLog("link to two is down");
            one.awaitLog("the node's certificate is not pinned");
        }
    }

    private TestingNodeProcess member(String cluster, String name, String routes, Issued own) throws IOException {
        Path folder = directory.resolve(name);
        return TestingProgram.OURS.start(
                folder, cluster.formatted(name, folder, routes, tls(own.settings() + ", " + authority.trusted())));
    }

    @ParameterizedTest
    @EnumSource
    void checkRefusesWhatCannotWork(TestingProgram program) throws Exception {
        Issued another = authority.issue(EC, "/CN=another");
        Issued encrypted = new Issued(server.certificate(), directory.resolve("encrypted.key"));
        Files.writeString(
                encrypted.key(),
                Files.readString(server.certificate()).replace("CERTIFICATE", "ENCRYPTED PRIVATE KEY"));
        String mismatch = tls(new Issued(server.certificate(), another.key()).settings());
        Map<String, String> refusals = Map.of(
                mismatch,
                "private key does not match public key",
                "cluster { port: -1\n" + mismatch + "}",
                "private key does not match public key",
                tls(new Issued(server.certificate(), traditionalRsa.key()).settings()),
                "private key type does not match public key type",
                tls(encrypted.settings()),
                "failed to parse private key",
                tls(server.settings() + ", ca_file: \"" + server.key() + "\""),
                "failed to parse root ca certificate",
                tls(server.settings() + ", cipher_suites: [TLS_AES_128_GCM_SHA256, TLS_RSA_WITH_RC4_128_SHA]"),
                "without 'allow_insecure_cipher_suites' option set: TLS_RSA_WITH_RC4_128_SHA",
                tls(server.settings() + ", cipher_suites: [TLS_NONSENSE]"),
                "unrecognized cipher TLS_NONSENSE");
        for (Map.Entry<String, String> refusal : refusals.entrySet()) {
            Outcome outcome = program.check(directory, refusal.getKey());
            assertThat(outcome.errors()).contains(refusal.getValue());
            assertThat(outcome.code()).isEqualTo(1);
        }
        assertThat(program.check(directory, tls(traditionalRsa.settings())).code())
                .isZero();
    }

    @Test
    void logsARefusedCertificate() throws Exception {
        Issued stranger = new TestingAuthority(directory.resolve("other")).issue(EC, "/CN=stranger");
        String settings = server.settings() + ", " + authority.trusted() + ", verify: true";
        try (TestingNodeProcess node = TestingProgram.OURS.start(directory, listeners(settings))) {
            node.allowError("TLS handshake error");
            assertThat(admits(node, "nats", stranger)).isFalse();
            assertThat(admits(node, "nats", null)).isFalse();
            assertThat(admits(node, "websocket", null)).isFalse();

            TestingSites.await(
                    "three errors",
                    () -> node.log()
                                    .lines()
                                    .filter(line -> line.contains("[ERR]") && line.contains(" - TLS handshake error: "))
                                    .count()
                            == 3);
        }
    }
}
