package io.penstock.controlplane.people.secondfactor;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CodesTest {
    // The secret, time and code are a test vector of RFC 6238.
    private static final byte[] SECRET = "12345678901234567890".getBytes(StandardCharsets.US_ASCII);
    private static final Instant TIME = Instant.ofEpochSecond(1_111_111_109);
    private static final long STEP = 0x23523EC;
    private static final String CODE = "081804";

    @Test
    void aCodeHoldsForItsStepAndTheNeighbours() {
        for (int seconds : new int[] {-30, 0, 30}) {
            assertThat(Codes.step(SECRET, CODE, TIME.plusSeconds(seconds), 0)).hasValue(STEP);
        }
        assertThat(Codes.step(SECRET, CODE, TIME.plusSeconds(60), 0)).isEmpty();
        assertThat(Codes.step(SECRET, CODE, TIME.minusSeconds(60), 0)).isEmpty();
        assertThat(Codes.step(SECRET, "81804", TIME, 0)).isEmpty();
        assertThat(Codes.step(SECRET, CODE, TIME, STEP)).isEmpty();
    }

    @Test
    void readsCodesAsTheyArePasted() {
        assertThat(Codes.clean("\uFEFF081\u00A0804\r\n")).isEqualTo(CODE);
        assertThat(Codes.hash(" abcd\u2013efgh ")).isEqualTo(Codes.hash("ABCD-EFGH"));
    }

    @Test
    void theDelayDoublesUpToAnHour() {
        assertThat(IntStream.of(4, 5, 6, 10, 11, 5000)
                        .mapToObj(n -> Codes.delay(n).toMinutes()))
                .containsExactly(0L, 1L, 2L, 32L, 60L, 60L);
    }
}
