package io.penstock.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.ReadPause;
import io.penstock.broker.options.WebSocketOptions;
import io.penstock.broker.testing.TestingSide;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.Deflater;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One event loop, and a handler that makes each message of a busy connection take its time. */
class TurnsTest {
    private static final int MESSAGES = 1000;
    private static final String FLOOD = "PUB busy 0\r\n\r\n".repeat(MESSAGES);

    private final AtomicInteger handled = new AtomicInteger();

    @AutoClose
    private TestingServer server;

    private InternalClient internal;

    @BeforeEach
    void start() throws Exception {
        server = TestingServer.start(TestingServer.options()
                .eventLoops(1)
                .maxPayload(256 * 1024)
                .maxInputMemory(1024 * 1024)
                .webSocket(WebSocketOptions.plain("127.0.0.1", 0).withCompression())
                .build());
        internal = server.broker.accounts().find("$G").internalClient(ConnectionKind.SYSTEM);
        internal.subscribe("busy", message -> {
            long until = System.nanoTime() + 50_000;
            while (System.nanoTime() - until < 0) {
                Thread.onSpinWait();
            }
            handled.incrementAndGet();
        });
    }

    @Test
    void anotherConnectionIsReadInTheMiddleOfABurst() throws Exception {
        try (RawClient busy = server.connect();
                RawClient quiet = server.connect()) {
            // Makes the reads of this connection large enough for the whole flood.
            busy.exchange(Traffic.publish("none", 0, 200_000));
            quiet.exchange("");
            CompletableFuture<Integer> handledBefore = new CompletableFuture<>();
            internal.subscribe("quiet", message -> handledBefore.complete(handled.get()));
            internal.subscribe("first", message -> {
                try {
                    quiet.publish("quiet", "");
                } catch (IOException e) {
                    handledBefore.completeExceptionally(e);
                }
            });

            busy.exchange("PUB first 0\r\n\r\n" + FLOOD);

            assertThat(handledBefore.get(60, TimeUnit.SECONDS)).isLessThan(MESSAGES / 5);
            assertThat(handled).hasValue(MESSAGES);
        }
    }

    @Test
    void whatWasSentBeforeACloseIsProcessedAndAnswered() throws Exception {
        try (RawClient busy = server.connect()) {
            busy.send(FLOOD + "PING\r\n");
            busy.socket.shutdownOutput();

            assertThat(busy.untilClosed()).endsWith("PONG\r\n");
            assertThat(handled).hasValue(MESSAGES);
        }
    }

    @Test
    void whatWasReadBeforeAResetIsProcessed() throws Exception {
        CompletableFuture<ReadPause> paused = new CompletableFuture<>();
        internal.subscribe("first", message -> paused.complete(message.pausePublisher()));
        try (RawClient busy = server.connect()) {
            busy.exchange("");
            busy.send("PUB first 0\r\n\r\nPUB busy 0\r\n\r\n");
            paused.get(60, TimeUnit.SECONDS);
            busy.socket.setSoLinger(true, 0);
        }
        paused.get().resume();

        TestingSide.await(
                "an end of the connection", () -> server.broker.connections().isEmpty());
        assertThat(handled).hasValue(1);
    }

    @Test
    void compressedFramesWaitForTheirTurnWithoutBeingInflated() throws Exception {
        Deflater deflater = new Deflater(Deflater.BEST_COMPRESSION, true);
        deflater.setInput(("PUB busy 200000\r\n" + "0".repeat(200_000) + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
        byte[] packed = new byte[4096];
        int length = deflater.deflate(packed, 0, packed.length, Deflater.SYNC_FLUSH);
        deflater.end();
        String frame =
                new String(TestingFrames.frame(0xc2, Arrays.copyOf(packed, length - 4)), StandardCharsets.ISO_8859_1);
        try (RawClient busy = TestingFrames.open(server, "Sec-WebSocket-Extensions: permessage-deflate\r\n")) {
            busy.send(
                    TestingFrames.frame(0x82, "CONNECT {\"verbose\":false}\r\n".getBytes(StandardCharsets.ISO_8859_1)));

            busy.send(frame.repeat(300));
            busy.send(TestingFrames.frame(0x88, new byte[0]));

            assertThat(busy.untilClosed()).doesNotContain("-ERR");
            assertThat(handled).hasValue(300);
        }
    }
}
