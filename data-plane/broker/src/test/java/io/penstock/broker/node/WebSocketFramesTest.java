package io.penstock.broker.node;

import static io.penstock.broker.node.TestingFrames.frame;
import static io.penstock.testkit.mqtt.MqttWireClient.V3;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.options.MqttOptions;
import io.penstock.broker.options.WebSocketOptions;
import io.penstock.testkit.mqtt.Connect;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.Deflater;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Control frames, the codes with which a WebSocket is closed, and the bound on compressed input. */
class WebSocketFramesTest {
    private static final String COMPRESSION = "Sec-WebSocket-Extensions: permessage-deflate\r\n";

    @AutoClose
    private static TestingServer server;

    @AutoClose
    private RawClient client;

    @BeforeAll
    static void start() throws Exception {
        server = TestingServer.start(
                TestingServer.options()
                        .maxPayload(1000)
                        .webSocket(WebSocketOptions.plain("127.0.0.1", 0).withCompression())
                        .mqtt(MqttOptions.plain("127.0.0.1", 0))
                        .build(),
                broker -> broker.setMqttSessions((_, _, _) -> {
                    throw new AssertionError("no client gets as far as a session");
                }));
    }

    private void open(String headers) throws IOException {
        client = TestingFrames.open(server, headers);
        assertThat(await(headers.equals(COMPRESSION) ? 0xc2 : 0x82).remaining())
                .as("INFO")
                .isPositive();
        client.send(frame(0x82, "CONNECT {\"verbose\":false}\r\nPING\r\n".getBytes(UTF_8)));
        String answer = "";
        while (!answer.contains("PONG")) {
            answer = new String(await(0x82).array(), UTF_8);
        }
    }

    /** Skips frames up to one that begins with this byte, and returns its payload. */
    private ByteBuffer await(int first) throws IOException {
        while (true) {
            ByteBuffer head = ByteBuffer.wrap(client.bytes(2));
            int length = head.get(1) == 126 ? ByteBuffer.wrap(client.bytes(2)).getChar() : head.get(1);
            ByteBuffer payload = ByteBuffer.wrap(client.bytes(length));
            if (head.get(0) == (byte) first) {
                return payload;
            }
        }
    }

    private static byte[] control(int first, String payload) {
        return HexFormat.of().parseHex("%02x%02x00000000%s".formatted(first, 0x80 | payload.length() / 2, payload));
    }

    private static byte[] compressed(String text) {
        try (Deflater deflater = new Deflater(Deflater.BEST_SPEED, true)) {
            deflater.setInput(text.getBytes(UTF_8));
            byte[] out = new byte[4096];
            int length = deflater.deflate(out, 0, out.length, Deflater.SYNC_FLUSH);
            return frame(0xc2, Arrays.copyOf(out, length - 4));
        }
    }

    @Test
    void echoesAPingAndTheClientsClose() throws Exception {
        open("");
        client.send(control(0x89, "0102"));
        assertThat(await(0x8a).array()).containsExactly(1, 2);
        client.send(control(0x88, "0fa078"));
        assertThat(await(0x88).array()).containsExactly(0x0f, 0xa0, 'x');
    }

    @ParameterizedTest
    @CsvSource({"PUB a 1001, 1009", "NONSENSE, 1002"})
    void aViolationOfTheProtocolHasItsCloseCode(String line, short code) throws Exception {
        open("");
        client.send(frame(0x82, (line + "\r\n").getBytes(UTF_8)));
        assertThat(await(0x88).getShort()).isEqualTo(code);
    }

    @Test
    void aCompressedMessageMayHoldEightPayloads() throws Exception {
        open(COMPRESSION);
        String full = "PONG\r\n".repeat(1331) + "PUB abc 1\r\nx\r\n";
        assertThat(full).hasSize(8000);
        client.send(compressed(full));
        client.send(compressed(full));
        client.send(control(0x89, "01"));
        assertThat(await(0x8a).array()).containsExactly(1);
        client.send(compressed(full + "P"));
        assertThat(await(0x88).getShort()).isEqualTo((short) 1009);
    }

    @Test
    void theSubprotocolLeadsToMqtt() throws Exception {
        client = TestingFrames.open(server, "Sec-WebSocket-Protocol: mqtt\r\n");
        client.send(frame(0x82, Connect.of(V3, "").persistent().bytes()));
        assertThat(await(0x82).array()).as("the client id is refused").containsExactly(0x20, 2, 0, 2);
    }
}
