package io.penstock.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.options.WebSocketOptions;
import io.penstock.broker.tls.TlsOptions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SlowConsumerTest {
    private static final String SLOW = "-ERR 'Slow Consumer'\r\n";
    private static final String SUBSCRIBE = "CONNECT {\"verbose\":false}\r\nSUB flood 1\r\nPING\r\n";

    private static BrokerOptions.Builder options() {
        return TestingServer.options()
                .maxPayload(256 * 1024)
                .maxPending(2 * 1024 * 1024)
                .allowNonTls(true);
    }

    private static void floodUntilCut(TestingServer server, int size) throws Exception {
        try (RawClient publisher = server.connect()) {
            Traffic.flood(
                    publisher,
                    "flood",
                    size,
                    () -> server.broker.stats().traffic().slowConsumers() > 0);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 1500, 20_000, 200_000})
    void isToldWhyBehindWholeMessages(int size) throws Exception {
        try (TestingServer server = TestingServer.start(options().build());
                RawClient slow = server.connect()) {
            slow.exchange("SUB flood 1\r\n");
            floodUntilCut(server, size);
            assertThat(Traffic.afterMessages(slow.untilClosed(), "flood", size)).isEqualTo(SLOW);
        }
    }

    @Test
    void isToldWhyAfterTheWriteDeadline() throws Exception {
        BrokerOptions options = TestingServer.options()
                .maxPending(1L << 30)
                .writeDeadline(Duration.ofMillis(50))
                .build();
        try (TestingServer server = TestingServer.start(options);
                RawClient slow = server.connect()) {
            slow.exchange("SUB flood 1\r\n");
            floodUntilCut(server, 20_000);
            assertThat(Traffic.afterMessages(slow.untilClosed(), "flood", 20_000))
                    .isEqualTo(SLOW);
            assertThat(server.broker.stats().slowConsumersDeadline()).isEqualTo(1);
        }
    }

    @Test
    void aLibraryThatGivesUpOnUnknownErrorsGetsOneThatItSurvives() throws Exception {
        try (TestingServer server = TestingServer.start(options().build());
                RawClient slow = server.connect("\"lang\":\"go\"")) {
            slow.exchange("SUB flood 1\r\n");
            floodUntilCut(server, 20_000);
            assertThat(Traffic.afterMessages(slow.untilClosed(), "flood", 20_000))
                    .isEqualTo("-ERR 'Permissions Violation: Slow Consumer'\r\n");
        }
    }

    @Test
    void isToldWhyOverTls(@TempDir Path folder) throws Exception {
        TestingCertificate own = TestingCertificate.make(folder, "server");
        TlsOptions tls = new TlsOptions(
                List.of(new TlsOptions.Certificate(own.certFile, own.keyFile)),
                null,
                false,
                false,
                List.of(),
                List.of(),
                Duration.ofSeconds(60),
                Set.of(),
                false,
                Duration.ZERO,
                0);
        try (TestingServer server = TestingServer.start(options().tls(tls).build());
                RawClient plain = server.open();
                RawClient slow = new RawClient(
                        own.client(null)
                                .getSocketFactory()
                                .createSocket(plain.socket, "localhost", server.port(), true),
                        false)) {
            slow.send(SUBSCRIBE);
            slow.until("PONG\r\n");
            floodUntilCut(server, 20_000);
            assertThat(Traffic.afterMessages(slow.untilClosed(), "flood", 20_000))
                    .isEqualTo(SLOW);
        }
    }

    @Test
    void isToldWhyOverWebSocket() throws Exception {
        BrokerOptions options =
                options().webSocket(WebSocketOptions.plain("127.0.0.1", 0)).build();
        try (TestingServer server = TestingServer.start(options);
                RawClient slow = TestingFrames.open(server, "")) {
            slow.send(TestingFrames.frame(0x82, SUBSCRIBE.getBytes(StandardCharsets.ISO_8859_1)));
            slow.until("PONG\r\n");
            floodUntilCut(server, 20_000);

            ByteBuffer frames = ByteBuffer.wrap(slow.untilClosed().getBytes(StandardCharsets.ISO_8859_1));
            StringBuilder text = new StringBuilder();
            while (frames.get() == (byte) 0x82) {
                text.append(TestingFrames.payload(frames));
            }
            assertThat(Traffic.afterMessages(text.toString(), "flood", 20_000)).isEqualTo(SLOW);
            assertThat(TestingFrames.payload(frames)).endsWith("Slow Consumer (Pending Bytes)");
        }
    }
}
