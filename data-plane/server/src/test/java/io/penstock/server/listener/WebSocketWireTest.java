package io.penstock.server.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.claims.AccountClaims;
import io.penstock.claims.Claims;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.Permissions;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingWebSocket;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.zip.Deflater;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Handshake, framing and close frames of the WebSocket listener, on this server and on nats-server. */
@Tag("wire")
class WebSocketWireTest {
    private static final int BINARY = TestingWebSocket.BINARY;
    private static final String LOGIN = "CONNECT {\"verbose\":false,\"user\":\"u\",\"pass\":\"p\"}\r\n";
    private static final String LISTENER = """
            http: "127.0.0.1:-1"
            authorization { user: u, password: p, timeout: 10 }
            websocket { listen: "127.0.0.1:-1", no_tls: true, compression: true
              allowed_origins: ["http://my_app.test"]
              %s
            }
            """;

    @TempDir
    private Path directory;

    private record Row(int first, String payload, String answer) {}

    @ParameterizedTest
    @EnumSource
    void closesWithAReason(TestingProgram program) throws Exception {
        List<Row> rows = List.of(
                new Row(BINARY, "CONNECT {}\r\n", "-ERR 'Authorization Violation'\r\n[1008 Authentication Failure]"),
                new Row(BINARY, LOGIN + "PUB a 2000000\r\n", "[1009 Maximum Message Payload Exceeded]"),
                new Row(0x88, "\u000f\u00a0bye", "[4000 bye]"),
                new Row(0x88, "", "[]"),
                new Row(0x88, "\u0003", "[1002 close frame payload cannot be 1 byte]"),
                new Row(0x88, "\u0003\u00ed", "[1002 invalid close status code 1005]"),
                new Row(0x88, "\u0003\u00e8\u00ff", "[1007 invalid utf8 body in close frame]"),
                new Row(0xa2, "x", "[1002 RSV2 and RSV3 must be clear]"),
                new Row(0xc2, "x", "[1002 compressed frame received without negotiated permessage-deflate]"),
                new Row(0x89, "x".repeat(126), "[1002 control frame length bigger than maximum allowed of 125 bytes]"),
                new Row(0x09, "", "[1002 control frame does not have final bit set]"),
                new Row(0x80, "x", "[1002 invalid continuation frame]"),
                new Row(0x83, "x", "[1002 unknown opcode 3]"));
        try (TestingNodeProcess node = program.start(directory, LISTENER.formatted(""))) {
            for (Row row : rows) {
                if (program == TestingProgram.REFERENCE && row.answer().startsWith("[1002")) {
                    // nats-server queues these frames, but mostly closes the socket before they are written.
                    continue;
                }
                try (TestingWebSocket client = new TestingWebSocket(node.port("websocket"), "/")) {
                    client.until("\r\n");
                    client.frame(row.first(), row.payload());
                    assertThat(client.until("[end]")).endsWith(row.answer());
                }
            }
            try (TestingWebSocket client = new TestingWebSocket(node.port("websocket"), "/")) {
                client.frame(BINARY, LOGIN + "PING\r\n");
                client.until("PONG");
                node.terminate();
                assertThat(client.until("[end]")).endsWith("[1001 Server Shutdown]");
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void takesLongRequestsAndFramesOfAnyShape(TestingProgram program) throws Exception {
        try (TestingNodeProcess node = program.start(directory, LISTENER.formatted(""))) {
            node.allowError("handshake error: the request is larger than");
            node.allowError("handshake error: origin not allowed");
            int port = node.port("websocket");
            assertThat(status(port, "/?t=" + "x".repeat(200_000), "Cookie: c=" + "y".repeat(200_000)))
                    .isEqualTo(101);
            assertThat(status(port, "/?t=" + "x".repeat(527_000), "Cookie: c=" + "y".repeat(527_000)))
                    .isEqualTo(431);
            assertThat(status(port, "/", "Origin: http://MY_APP.test:80")).isEqualTo(101);
            assertThat(status(port, "/", "Sec-WebSocket-Origin: http://other.test"))
                    .isEqualTo(403);

            String payload = "0123456789a".repeat(50_000);
            try (TestingWebSocket client = new TestingWebSocket(port, "/")) {
                client.frame(0x02, LOGIN + "SUB a 1\r\nPUB a 550000\r\n" + payload.substring(0, 500_001));
                client.frame(0x89, "between");
                client.frame(0x00, "");
                client.frame(0x80, payload.substring(500_001) + "\r\nPING\r\n");
                assertThat(client.until("PONG")).contains("[pong between]", "MSG a 1 550000\r\n" + payload + "\r\n");
            }
            try (TestingWebSocket client = new TestingWebSocket(port, "/", "Nats-No-Masking: true")) {
                assertThat(client.answer()).contains("Nats-No-Masking: true");
                client.raw("\u0082" + (char) (LOGIN.length() + 6) + LOGIN + "PING\r\n");
                assertThat(client.until("PONG")).contains("PONG");
            }
            try (TestingWebSocket client =
                    new TestingWebSocket(port, "/", "Sec-WebSocket-Extensions: permessage-deflate")) {
                String compressed = deflated(LOGIN + "PUB a 550000\r\n" + payload + "\r\n");
                client.frame(0x42, compressed.substring(0, 7));
                client.frame(0x80, compressed.substring(7));
                client.frame(0xc2, deflated("PING\r\n"));
                assertThat(client.until("PONG")).contains("PONG");
                client.frame(0xc2, deflated(("PUB a 550000\r\n" + payload + "\r\n").repeat(16) + "PING\r\n"));
                assertThat(client.until("PONG")).doesNotContain("PONG");
            }
        }
    }

    private static String deflated(String text) {
        try (Deflater deflater = new Deflater(Deflater.DEFAULT_COMPRESSION, true)) {
            deflater.setInput(text.getBytes(StandardCharsets.ISO_8859_1));
            byte[] out = new byte[1 << 20];
            int length = deflater.deflate(out, 0, out.length, Deflater.SYNC_FLUSH);
            return new String(out, 0, length - 4, StandardCharsets.ISO_8859_1);
        }
    }

    private static int status(int port, String target, String header) throws IOException {
        try (TestingWebSocket client = new TestingWebSocket(port, target, header)) {
            return Integer.parseInt(client.answer().substring(9, 12));
        }
    }

    /** Logs in with this header as a user who may come from that network only; the result is the server's answer. */
    private static String login(TestingNodeProcess node, NKeyPair account, String network, String forwardedFor)
            throws Exception {
        NKeyPair user = NKeyPair.generate(KeyType.USER, new SecureRandom());
        UserLimits limits =
                new UserLimits(Permissions.NONE, List.of(network), List.of(), "", -1, -1, -1, false, false, List.of());
        String jwt = sign(UserClaims.of(user.publicKey(), "u", "", limits, List.of()), account);
        try (TestingWebSocket client =
                new TestingWebSocket(node.port("websocket"), "/", "X-Forwarded-For: " + forwardedFor)) {
            String nonce = client.until("\r\n").replaceFirst("(?s).*\"nonce\":\"([^\"]+)\".*", "$1");
            String signature = Base64.getUrlEncoder()
                    .withoutPadding()
                    .encodeToString(user.sign(nonce.getBytes(StandardCharsets.US_ASCII)));
            client.frame(
                    BINARY,
                    "CONNECT {\"verbose\":false,\"jwt\":\"" + jwt + "\",\"sig\":\"" + signature + "\"}\r\nPING\r\n");
            String answer = client.until("PONG");
            return answer.contains("PONG")
                    ? "admitted from "
                            + node.json("connz")
                                    .at("/connections")
                                    .findValuesAsText("ip")
                                    .getLast()
                    : answer;
        }
    }

    private static String sign(Claims claims, NKeyPair by) {
        return JwtEncoder.encode(claims, by, Instant.now().getEpochSecond());
    }

    @ParameterizedTest
    @EnumSource
    void believesTheForwardingHeaderOfTrustedProxiesOnly(TestingProgram program) throws Exception {
        NKeyPair operator = NKeyPair.generate(KeyType.OPERATOR, new SecureRandom());
        NKeyPair account = NKeyPair.generate(KeyType.ACCOUNT, new SecureRandom());
        String configuration = LISTENER.replace("user: u, password: p, ", "")
                + "trusted_keys: " + operator.publicKey() + "\nresolver: MEMORY\nresolver_preload { "
                + account.publicKey()
                + ": " + sign(AccountClaims.builder(account.publicKey(), "A").build(), operator) + " }";
        try (TestingNodeProcess node = program.start(directory, configuration.formatted(""))) {
            node.allowError("X-Forwarded-For of a trusted proxy is no IP address");
            assertThat(login(node, account, "203.0.113.0/24", "203.0.113.9")).contains("Authorization Violation");
            assertThat(login(node, account, "127.0.0.0/8", "203.0.113.9")).isEqualTo("admitted from 127.0.0.1");
            if (program == TestingProgram.OURS) {
                TestingProgram.reload(node, directory, configuration.formatted("trusted_proxies: [\"127.0.0.0/8\"]"));
                String hops = "198.51.100.1, 203.0.113.9";
                assertThat(login(node, account, "198.51.100.0/24", hops)).contains("Authorization Violation");
                assertThat(login(node, account, "203.0.113.0/24", hops)).isEqualTo("admitted from 203.0.113.9");
                assertThat(status(node.port("websocket"), "/", "X-Forwarded-For: unknown"))
                        .isEqualTo(400);
            }
        }
    }
}
