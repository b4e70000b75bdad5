package io.penstock.broker.websocket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WebSocketReaderTest {
    /** Reads masked frames in pieces of this size, and describes what the sink got. */
    private static String read(String frames, boolean compression, int piece) {
        TestingSink sink = new TestingSink();
        WebSocketReader reader = new WebSocketReader(sink, true, compression);
        byte[] bytes = HexFormat.of().parseHex(frames.replace(" ", "").replace("M", "00000000"));
        for (int at = 0; at < bytes.length; at += piece) {
            reader.read(Unpooled.wrappedBuffer(bytes, at, Math.min(piece, bytes.length - at)));
        }
        return sink.heard.toString();
    }

    /** {@code M} stands for a mask of zeros. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            8185 37fa213d 7f9f4d5158             | Hello;
            828a 01020304 60636265606362656063   | aaaaaaaaaa;
            0181 M 61  8981 M 70  8081 M 62      | a(ping p)b;
            82fe 0001 M 61                       | a;
            82ff 0000000000000001 M 61           | a;
            4281 M 61  8081 M 62  8281 M 63      | ab compressed;c;
            8a81 M 70  8281 M 61                 | a;
            8982 01010101 7171                   | (ping pp)
            8880 M  8281 M 61                    | close 1005
            8884 M 03e8 6f6b                     | close 1000 ok
            8883 M 03e8 ff                       | close 1007 invalid utf8 body in close frame
            8881 M 03                            | close frame payload cannot be 1 byte
            a280 M  8281 M 61                    | RSV2 and RSV3 must be clear
            9280 M                               | RSV2 and RSV3 must be clear
            8201 61                              | mask bit missing
            8380 M                               | unknown opcode 3
            8080 M                               | invalid continuation frame
            0280 M  c080 M                       | invalid continuation frame
            0280 M  8280 M                       | new message started before final frame for previous message was received
            0980 M                               | control frame does not have final bit set
            c980 M                               | control frame must not be compressed
            89fe                                 | control frame length bigger than maximum allowed of 125 bytes
            82ff 8000000000000000 M              | invalid 64-bit payload length
            """)
    void readsFramesWholeOrByteByByte(String frames, String expected) {
        assertThat(read(frames, true, 1000)).isEqualToIgnoringWhitespace(expected);
        assertThat(read(frames, true, 1)).isEqualToIgnoringWhitespace(expected);
    }

    @Test
    void takesTheLongestPingAndNoCompressionThatWasNotAgreed() {
        assertThat(read("89fd M" + "70".repeat(125), false, 50)).isEqualTo("(ping " + "p".repeat(125) + ")");
        assertThat(read("c280 M", false, 6)).startsWith("compressed frame received without");
    }

    @ParameterizedTest
    @CsvSource({
        "999, false", "1000, true", "1003, true", "1004, false", "1006, false", "1007, true",
        "1014, true", "1015, false", "2999, false", "3000, true", "4999, true", "5000, false"
    })
    void takesOnlyTheCloseCodesThatAnEndpointMaySend(int status, boolean valid) {
        assertThat(read("8882 M %04x".formatted(status), false, 8).strip())
                .isEqualTo((valid ? "close " : "invalid close status code ") + status);
    }

    private static final class TestingSink implements WebSocketReader.Sink {
        final StringBuilder heard = new StringBuilder();

        @Override
        public void data(ByteBuf bytes, boolean compressed, boolean last) {
            heard.append(bytes.toString(UTF_8));
            if (last) {
                heard.append(compressed ? " compressed;" : ";");
            }
        }

        @Override
        public void ping(byte[] payload) {
            heard.append("(ping ").append(new String(payload, UTF_8)).append(')');
        }

        @Override
        public void close(int status, String reason) {
            heard.append("close ").append(status).append(' ').append(reason);
        }

        @Override
        public void violation(String text) {
            heard.append(text);
        }
    }
}
