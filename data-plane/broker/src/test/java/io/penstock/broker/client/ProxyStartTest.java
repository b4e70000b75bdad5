package io.penstock.broker.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class ProxyStartTest {
    private static final String V2 = "\r\n\r\n\0\r\nQUIT\n";
    private static final String FOUR = "c0000201" + "c0000202" + "dc04" + "107e";
    private static final String SIX = "20010db8" + "0".repeat(23) + "1" + "20010db8" + "0".repeat(23) + "2dc04107e";
    private static final String PING = "PING\r\n";

    private final List<String> told = new ArrayList<>();
    private final EmbeddedChannel channel = new EmbeddedChannel() {
        @Override
        protected SocketAddress remoteAddress0() {
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        }
    };

    @BeforeEach
    void begin() {
        channel.freezeTime();
        ProxyStart.begin(channel, source -> told.add(NetUtil.toSocketAddressString(source)), () -> told.add("refused"));
    }

    private static String v2(String hex) {
        return V2 + new String(HexFormat.of().parseHex(hex), StandardCharsets.ISO_8859_1);
    }

    static Stream<Arguments> headers() {
        return Stream.of(
                arguments("", List.of()),
                arguments("PROXY TCP4 192.0.2.1 192.0.2.2 65535 4222\r\n", List.of("192.0.2.1:65535")),
                arguments("PROXY TCP6 2001:db8::1 2001:db8::2 7 4222\r\n", List.of("[2001:db8::1]:7")),
                arguments("PROXY UNKNOWN\r\n", List.of()),
                arguments("PROXY UNKNOWN " + "x".repeat(91) + "\r\n", List.of()),
                arguments(v2("2111000c" + FOUR), List.of("192.0.2.1:56324")),
                arguments(v2("2111000f" + FOUR + "040000"), List.of("192.0.2.1:56324")),
                arguments(v2("21210024" + SIX), List.of("[2001:db8::1]:56324")),
                arguments(v2("20000000"), List.of()),
                arguments(v2("2011000c" + FOUR), List.of()),
                arguments(v2("21010000"), List.of()));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("headers")
    void namesTheSourceAndPassesOnWhatFollows(String header, List<String> source) {
        write(header + PING);
        assertThat(told).isEqualTo(source);
        assertThat(passed()).isEqualTo(PING);
        assertThat(ProxyStart.isWaiting(channel.pipeline())).isFalse();
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("headers")
    void takesAHeaderByteByByte(String header, List<String> source) {
        (header + PING).chars().forEach(one -> write(Character.toString(one)));
        pass(60_000);
        assertThat(told).isEqualTo(source);
        assertThat(passed()).isEqualTo(PING);
    }

    static Stream<String> invalid() {
        return Stream.of(
                "PROXY UNKNOWN " + "x".repeat(92) + "\r",
                "PROXY UDP4 192.0.2.1 192.0.2.2 1 2\r\n",
                "PROXY TCP4 192.0.2.1 192.0.2.2 1\r\n",
                "PROXY TCP4 192.0.2.1 192.0.2.2 1 2 3\r\n",
                "PROXY TCP4 2001:db8::1 192.0.2.2 1 2\r\n",
                "PROXY TCP4 192.0.2.1 192.0.2.256 1 2\r\n",
                "PROXY TCP6 192.0.2.1 2001:db8::2 1 2\r\n",
                "PROXY TCP6 [2001:db8::1] 2001:db8::2 1 2\r\n",
                "PROXY TCP4 192.0.2.1 192.0.2.2 65536 2\r\n",
                "PROXY TCP4 192.0.2.1 192.0.2.2 1 -2\r\n",
                v2("2111000c" + FOUR).replace("QUIT", "QUIZ"),
                v2("1111000c" + FOUR),
                v2("2211000c" + FOUR),
                v2("2112000c" + FOUR),
                v2("2111000b" + FOUR),
                v2("21210023" + SIX));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("invalid")
    void refusesAnInvalidHeaderOnceAndPassesNothingOn(String header) {
        write(header);
        assertThat(told).containsExactly("refused");
        write(PING);
        assertThat(told).containsExactly("refused");
        assertThat(passed()).isEmpty();
    }

    @Test
    void aHeaderHasFiveSecondsFromItsFirstByte() {
        pass(60_000);
        write("PRO");
        pass(4_999);
        write("XY ");
        assertThat(told).isEmpty();
        pass(1);
        assertThat(told).containsExactly("refused");
    }

    @Test
    void aHandlerThatIsAddedMeanwhileStandsBehindIt() {
        ProxyStart.addBehind(channel.pipeline(), "tls", new ChannelInboundHandlerAdapter());
        assertThat(channel.pipeline().names()).startsWith("proxy-start", "tls");
    }

    private void write(String text) {
        channel.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.ISO_8859_1));
    }

    private void pass(long millis) {
        channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
    }

    private String passed() {
        StringBuilder text = new StringBuilder();
        for (ByteBuf bytes = channel.readInbound(); bytes != null; bytes = channel.readInbound()) {
            text.append(bytes.toString(StandardCharsets.ISO_8859_1));
            bytes.release();
        }
        return text.toString();
    }
}
