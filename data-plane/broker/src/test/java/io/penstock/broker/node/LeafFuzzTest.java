package io.penstock.broker.node;

import static io.penstock.broker.node.TestingHub.messages;
import static io.penstock.broker.node.TestingHub.sendAndEnd;
import static io.penstock.broker.testing.TestingSide.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.internal.ThreadExecutorMap;
import io.penstock.broker.route.CompressionMode;
import io.penstock.broker.route.FrameEncoder;
import io.penstock.broker.route.RouteSnapshot;
import java.io.ByteArrayOutputStream;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Seeded garbage at the leaf node port, before the login (LEA-06) and after it. {@code -Dleaf.seed=N} runs another. */
class LeafFuzzTest {
    private static final long SEED = Long.getLong("leaf.seed", 1);
    private static final String COMPRESS = "INFO {\"compression\":\"s2_fast\"}\r\n";
    private static final List<String> GREETINGS = List.of(
            COMPRESS,
            "INFO {\"compression\":\"accept\"}\r\n",
            "INFO {\"compression\":7}\r\n",
            "INFO {}\r\n",
            "INFO null\r\n",
            "CONNECT {}\r\n",
            "CONNECT {\"user\":\"a\",\"lang\":\"go\"}\r\n",
            "CONNECT {\"user\":\"a\",\"deny_pub\":[\"\",{}],\"cluster\":\"a b\"}\r\n",
            "CONNECT " + "[".repeat(500) + "\r\n",
            TestingHub.connect("a", "e", "E"));
    private static final List<String> OPERATIONS = List.of(
            "LS+ x.*\r\n",
            "LS+ x.1 q 7\r\n",
            "LS- x.1 q\r\n",
            "LS+ > \0n1 1\r\n",
            "LMSG x.1 2\r\nab\r\n",
            "LMSG x.1 + = q \0n0 2\r\nab\r\n",
            "LMSG x.1 $JS.ACK.S.c.1.2.3.4.0@= 0\r\n\r\n",
            "LMSG x.1 $JS.ACK.S.c.1.2.3.4.0@ 0\r\n\r\n",
            "HMSG x.1 r 0 2\r\nab\r\n",
            "HMSG x.1 | q 34 34\r\nNATS/1.0\r\nNats-Request-Info: [\r\n\r\n\r\n",
            "PING\r\n",
            "PONG\r\n",
            "-ERR '\r\n",
            "INFO {}\r\n");

    private final Random random = new Random(SEED);

    @Test
    void noInputHarmsTheNodeItsRoutesOrAnotherTenant() throws Exception {
        try (TestingHub hub = new TestingHub(2, UnaryOperator.identity())) {
            RawClient neighbour = hub.client(1, "b", "*.*");
            RawClient tenant = hub.client(1, "a", "*.*", "x.1 q");
            List<Long> routes = routeIds(hub);
            for (int round = 0; round < 2000; round++) {
                try (RawClient peer = hub.dial(0)) {
                    peer.send(input(round));
                    peer.socket.shutdownOutput();
                    peer.untilClosed();
                } catch (SocketException _) {
                    // The node has closed the link first.
                }
            }

            tenant.close();
            await(
                    "all links to end",
                    () -> hub.account(0, "A").memory().subscriptions().charged() == 0
                            && hub.node(0).leaves().links().isEmpty());
            assertThat(hub.account(0, "A").leafTraffic().inMessages())
                    .as("messages that were understood")
                    .isGreaterThan(500);
            assertThat(routeIds(hub)).containsAll(routes);
            sendAndEnd(hub.leaf(0, "b", "e", "E"), "");
            assertThat(messages(neighbour)).as("seed " + SEED).isEmpty();
        }
    }

    private static List<Long> routeIds(TestingHub hub) {
        return hub.node(0).routes(false).stream().map(RouteSnapshot::id).toList();
    }

    private byte[] input(int round) {
        String operations = pick(OPERATIONS, 12);
        String login = TestingHub.connect("a", "e", "E");
        return switch (round % 4) {
            case 0 -> damage(bytes(pick(GREETINGS, 3) + operations));
            case 1 -> join(bytes(login), damage(bytes(operations)));
            case 2 -> join(bytes(login), bytes(operations));
            default -> join(bytes(COMPRESS), damage(framed(bytes(login + operations))));
        };
    }

    private String pick(List<String> from, int most) {
        return random.ints(1 + random.nextInt(most), 0, from.size())
                .mapToObj(from::get)
                .collect(Collectors.joining());
    }

    private byte[] damage(byte[] bytes) {
        byte[] likely = bytes(" \r\n\t0129+|=@.*>");
        for (int i = random.nextInt(3); i > 0; i--) {
            bytes[random.nextInt(bytes.length)] =
                    random.nextBoolean() ? likely[random.nextInt(likely.length)] : (byte) random.nextInt(256);
        }
        return bytes;
    }

    @Test
    void aLargeFrameBeforeTheLoginIsNotAwaited() throws Exception {
        try (TestingHub hub = new TestingHub(1, UnaryOperator.identity())) {
            RawClient peer = hub.dial(0);
            peer.send(COMPRESS);
            peer.until("INFO ");
            // The header of a compressed frame of 1 MiB.
            peer.send(new byte[] {0, 0, 0, 0x10});

            assertThat(peer.untilClosed()).doesNotContain("Timeout");
        }
    }

    @Test
    void compressedInputWaitsForASubscriberThatIsBehind() throws Exception {
        int count = 1200;
        String payload = "0".repeat(64_000);
        byte[] message = framed(bytes("LMSG x 64000\r\n" + payload + "\r\n"));
        ByteArrayOutputStream flood = new ByteArrayOutputStream();
        flood.writeBytes(bytes(COMPRESS));
        flood.writeBytes(framed(bytes(TestingHub.connect("a", "e", "E"))));
        for (int i = 0; i < count; i++) {
            flood.writeBytes(message);
        }
        try (TestingHub hub = new TestingHub(1, UnaryOperator.identity())) {
            // This subscriber never reads. After 950 messages it has over three quarters of max_pending waiting.
            var _ = hub.client(0, "a", "x");
            AtomicInteger seen = new AtomicInteger();
            CompletableFuture<Integer> later = new CompletableFuture<>();
            var _ = hub.account(0, "A").subscribe("x", null, _ -> {
                if (seen.incrementAndGet() == 950) {
                    var _ = ThreadExecutorMap.currentExecutor()
                            .schedule(() -> later.complete(seen.get()), 100, TimeUnit.MILLISECONDS);
                }
                return 1;
            });

            hub.dial(0).send(flood.toByteArray());

            // Each message is followed by a stall of 10 ms, on the timers of the same loop.
            assertThat(later.get(1, TimeUnit.MINUTES)).isLessThanOrEqualTo(950 + 11);
        }
    }

    private static byte[] framed(byte[] plain) {
        EmbeddedChannel channel = new EmbeddedChannel(new FrameEncoder(() -> CompressionMode.FAST));
        channel.writeOutbound(Unpooled.wrappedBuffer(plain));
        ByteBuf frames = channel.readOutbound();
        try {
            return ByteBufUtil.getBytes(frames);
        } finally {
            frames.release();
        }
    }

    private static byte[] join(byte[] first, byte[] second) {
        return ByteBufUtil.getBytes(Unpooled.wrappedBuffer(first, second));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
