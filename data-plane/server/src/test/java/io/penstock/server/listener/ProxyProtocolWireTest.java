package io.penstock.server.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.server.TestingAuthority;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingIdentities;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingWebSocket;
import io.penstock.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** PROXY headers on this server and on nats-server. */
@Tag("wire")
class ProxyProtocolWireTest {
    private static final String V1 = "PROXY TCP4 192.0.2.7 192.0.2.1 5007 4222\r\n";
    private static final String PORTS = "138f 107e";
    private static final String IPV4 = "c0000207 c0000201" + PORTS;
    private static final String LOGIN = "CONNECT {\"verbose\":false,\"protocol\":1}\r\nPING\r\n";
    private static final String MONITOR = "http: \"127.0.0.1:-1\"\n";
    private static final String SOCKET = "127.0.0.1";

    @TempDir
    private Path directory;

    /** @param address what the server takes for the client's, or null when it closes the connection */
    private record Row(String header, String address) {}

    private static final List<Row> ROWS = List.of(
            new Row("", SOCKET),
            new Row(V1, "192.0.2.7"),
            new Row("PROXY TCP6 2001:db8::7 2001:db8::1 5007 4222\r\n", "2001:db8::7"),
            new Row("PROXY TCP6 ::ffff:192.0.2.7 ::1 5007 4222\r\n", "192.0.2.7"),
            new Row("PROXY UNKNOWN anything\r\n", SOCKET),
            new Row(v2("21 11 000c" + IPV4), "192.0.2.7"),
            new Row(v2("21 11 0010" + IPV4 + "04 0001 00"), "192.0.2.7"),
            new Row(v2("21 21 0024 20010db8" + "00".repeat(11) + "07" + "00".repeat(16) + PORTS), "2001:db8::7"),
            new Row(v2("20 00 0000"), SOCKET),
            new Row(v2("20 11 000c" + IPV4), SOCKET),
            new Row(v2("21 01 0000"), SOCKET),
            new Row("PROXY TCP4 2001:db8::7 192.0.2.1 5007 4222\r\n", null),
            new Row("PROXY TCP6 192.0.2.7 192.0.2.1 5007 4222\r\n", null),
            new Row("PROXY TCP4 localhost 192.0.2.1 5007 4222\r\n", null),
            new Row("PROXY TCP4 192.0.2.7 192.0.2.1 65536 4222\r\n", null),
            new Row("PROXY TCP4 192.0.2.7 192.0.2.1 5007\r\n", null),
            new Row("PROXY UDP4 192.0.2.7 192.0.2.1 5007 4222\r\n", null),
            new Row("PROXY UNKNOWN " + "x".repeat(92) + "\r\n", null),
            new Row("PROXY UNKNOWN " + "x".repeat(91) + "\r\n", SOCKET),
            new Row("\r\n\r\n\0\r\nQUIZ\n", null),
            new Row(v2("11 11 000c" + IPV4), null),
            new Row(v2("22 11 000c" + IPV4), null),
            new Row(v2("21 12 000c" + IPV4), null),
            new Row(v2("21 31 000c" + IPV4), null),
            new Row(v2("21 11 0004 c0000207"), null),
            new Row(V1 + V1, null));

    private static String v2(String hex) {
        return "\r\n\r\n\0\r\nQUIT\n" + new String(HexFormat.of().parseHex(hex.replace(" ", "")), ISO_8859_1);
    }

    private static Socket open(TestingNodeProcess node, String listener, String from, String bytes) throws IOException {
        return open(node.port(listener), from, bytes);
    }

    private static Socket open(int port, String from, String bytes) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port, InetAddress.ofLiteral(from), 0);
        socket.setSoTimeout(90_000);
        return send(socket, bytes);
    }

    private static Socket send(Socket socket, String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
        return socket;
    }

    /** Reads no byte beyond the line, since TLS may follow. Skips PINGs. Empty at the end of the connection. */
    private static String line(Socket socket) throws IOException {
        StringBuilder line = new StringBuilder();
        try {
            for (int next; (next = socket.getInputStream().read()) != '\n' && next != -1; ) {
                line.append((char) next);
            }
        } catch (SocketException _) {
            return "";
        }
        String text = line.toString().strip();
        return text.equals("PING") ? line(socket) : text;
    }

    @ParameterizedTest
    @EnumSource
    void takesTheAddressFromAValidHeaderAndClosesOnAnyOther(TestingProgram program) throws Exception {
        try (TestingNodeProcess node = program.start(directory, MONITOR + "proxy_protocol: true")) {
            for (Row row : ROWS) {
                try (Socket socket = open(node, "nats", SOCKET, "")) {
                    assertThat(line(socket)).startsWith("INFO").doesNotContain("client_ip");
                    send(socket, row.header() + LOGIN);
                    if (row.address() == null) {
                        assertThat(line(socket)).as(row.header()).isNotEqualTo("PONG");
                        assertThat(line(socket)).as(row.header()).isEmpty();
                    } else {
                        assertThat(line(socket)).as(row.header()).isEqualTo("PONG");
                        assertThat(line(socket)).contains("\"client_ip\":\"" + row.address() + "\"");
                    }
                }
            }
            try (Socket socket = open(node, "nats", SOCKET, "")) {
                socket.setTcpNoDelay(true);
                for (char next : (v2("21 11 000c" + IPV4) + LOGIN).toCharArray()) {
                    send(socket, String.valueOf(next));
                }
                assertThat(List.of(line(socket), line(socket))).endsWith("PONG");
                JsonNode newest = node.json("connz?sort=start").path("connections");
                assertThat(newest.get(newest.size() - 1).toString()).contains("\"ip\":\"192.0.2.7\",\"port\":5007");
            }
            assertThat(node.log()).contains("Error reading PROXY protocol header from 127.0.0.1:");
        }
    }

    @Test
    void believesOnlyListedBalancersBeforeTlsOnEveryListener() throws Exception {
        TestingAuthority authority = new TestingAuthority(directory.resolve("authority"));
        String tls = "tls { timeout: 5, %s }\n"
                .formatted(authority
                        .issue(TestingAuthority.EC, "/CN=node", TestingAuthority.LOCAL)
                        .settings());
        SSLContext context = authority.client(null);
        TestingIdentities identities = new TestingIdentities(directory);
        int leafPort = ServerProcess.freePort();
        String configuration = MONITOR
                + tls
                + identities.configuration(directory.resolve("accounts"))
                + """
                authorization { timeout: 10 }
                proxy_protocol { trusted: ["127.0.0.2"], listeners: [client, websocket, leafnodes] }
                websocket { listen: "127.0.0.1:-1", %s }
                leafnodes { listen: "127.0.0.1:%d", authorization { timeout: 5 }, %s }
                """.formatted(tls, leafPort, tls);
        String login =
                "CONNECT {\"verbose\":false,\"jwt\":\"%s\"}\r\n".formatted(identities.systemBearer("192.0.2.7/32"));
        try (TestingNodeProcess node = TestingProgram.OURS.start(directory, configuration);
                Socket events = secure(context, open(node, "nats", "127.0.0.2", V1), true)) {
            node.allowError("TLS handshake error: the first record is not TLS");
            send(events, login + "SUB $SYS.ACCOUNT.*.DISCONNECT 1\r\nPING\r\n");
            assertThat(line(events)).isEqualTo("PONG");

            Socket plain = open(node, "websocket", "127.0.0.2", v2("21 11 000c" + IPV4));
            try (TestingWebSocket webSocket = new TestingWebSocket(secure(context, plain, false), "/")) {
                webSocket.frame(TestingWebSocket.BINARY, login + "PING\r\n");
                assertThat(webSocket.until("PONG")).contains("\"client_ip\":\"192.0.2.7\"", "PONG");
            }
            assertThat(line(events)).startsWith("MSG $SYS.ACCOUNT.");
            assertThat(line(events)).contains("\"host\":\"192.0.2.7\"");

            try (Socket leaf = secure(context, open(leafPort, "127.0.0.2", V1), true)) {
                assertThat(line(send(leaf, login))).contains("\"connect_info\":true");
                assertThat(node.json("leafz").at("/leafs/0/ip").asText()).isEqualTo("192.0.2.7");
            }
            try (Socket direct = secure(context, open(node, "nats", "127.0.0.2", ""), true)) {
                assertThat(line(send(direct, login + "PING\r\n"))).isEqualTo("-ERR 'Authorization Violation'");
            }
            try (Socket unlisted = open(node, "nats", "127.0.0.3", V1)) {
                assertThat(line(unlisted)).contains("\"client_ip\":\"127.0.0.3\"");
                TestingClient.eventually()
                        .untilAsserted(
                                () -> assertThat(node.json("connz?state=closed").toString())
                                        .containsPattern("\"ip\":\"127.0.0.3\"[^}]*TLS Handshake Failure"));
            }
        }
    }

    @Test
    void refusesAHeaderThatStaysIncomplete() throws Exception {
        String configuration = "authorization { timeout: 10 }\nproxy_protocol { trusted: [\"127.0.0.2\"] }\n";
        try (TestingNodeProcess node = TestingProgram.OURS.start(directory, configuration);
                Socket unfinished = open(node, "nats", "127.0.0.2", "PROXY TCP4")) {
            assertThat(line(unfinished)).startsWith("INFO");
            node.awaitLog("it is incomplete");
        }
    }

    private static Socket secure(SSLContext context, Socket plain, boolean afterInfo) throws IOException {
        if (afterInfo) {
            assertThat(line(plain)).startsWith("INFO");
        }
        return context.getSocketFactory().createSocket(plain, "localhost", plain.getPort(), true);
    }
}
