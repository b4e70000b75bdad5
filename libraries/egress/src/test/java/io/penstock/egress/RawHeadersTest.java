package io.penstock.egress;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class RawHeadersTest {
    private static final String HEADERS = "NATS/1.0\r\nA: ö\r\n\r\n";

    @Test
    void marksEveryMessageAndNoPayloadHoweverTheBytesAreCut() {
        byte[] sent = ("PING\r\nMSG a 1 11\r\nMSG b 1 0\r\n\r\nHMSG ü 2 to:me 19 20\r\n" + HEADERS
                        + "x\r\nHMSG c 3 19 19\r\n" + HEADERS + "\r\nMSG d 4 r 0\r\n\r\n")
                .getBytes(UTF_8);
        for (int piece = 1; piece <= sent.length; piece++) {
            RawHeaders headers = new RawHeaders();
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            for (int at = 0; at < sent.length; at += piece) {
                byte[] bytes = Arrays.copyOfRange(sent, at, Math.min(sent.length, at + piece));
                headers.rewrite(bytes, bytes.length, out);
            }
            assertThat(out.toString(UTF_8))
                    .isEqualTo("PING\r\nMSG a 1 0: 11\r\nMSG b 1 0\r\n\r\nMSG ü 2 19:to:me 20\r\n" + HEADERS
                            + "x\r\nMSG c 3 19: 19\r\n" + HEADERS + "\r\nMSG d 4 0:r 0\r\n\r\n");
        }
    }

    @Test
    void theMarkGivesBackLengthAndReply() {
        assertThat(RawHeaders.headerBytes("19:to:me")).isEqualTo(19);
        assertThat(RawHeaders.reply("19:to:me")).isEqualTo("to:me");
        assertThat(RawHeaders.reply("0:")).isNull();
    }
}
