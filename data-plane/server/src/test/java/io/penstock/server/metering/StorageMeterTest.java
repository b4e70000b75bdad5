package io.penstock.server.metering;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.LedStream;
import io.penstock.server.metering.StorageMeter.Stored;
import java.math.BigInteger;
import java.util.List;
import org.junit.jupiter.api.Test;

class StorageMeterTest {
    private final StorageMeter meter = new StorageMeter();
    private final Object leadership = new Object();

    private Stored measure(Object led, long bytes, long nanos) {
        return meter.advance(List.of(new LedStream(led, "A", bytes, 0, nanos))).get("A");
    }

    private static Stored stored(long bytes, long byteNanos) {
        return new Stored(bytes, BigInteger.valueOf(byteNanos), BigInteger.ZERO);
    }

    @Test
    void countsASpanWithTheSmallerOfItsSizes() {
        assertThat(measure(leadership, 100, 10)).isEqualTo(stored(100, 0));
        assertThat(measure(leadership, 300, 15)).isEqualTo(stored(300, 500));
        assertThat(measure(leadership, 200, 20)).isEqualTo(stored(200, 1_000));
    }

    @Test
    void doesNotCountASpanInWhichAnotherNodeMayHaveLed() {
        measure(leadership, 100, 10);
        assertThat(measure(new Object(), 100, 20)).isEqualTo(stored(100, 0));

        meter.advance(List.of());
        assertThat(measure(leadership, 100, 30)).isEqualTo(stored(100, 0));
    }

    @Test
    void countsAcrossARoundWithoutAMeasurement() {
        measure(leadership, 100, 10);
        assertThat(meter.repeat().get("A")).isEqualTo(stored(100, 0));
        assertThat(measure(leadership, 100, 30)).isEqualTo(stored(100, 2_000));
    }

    @Test
    void addsUpStreamsBeyondSixtyFourBits() {
        Object other = new Object();
        long tebibyte = 1L << 40;
        meter.advance(
                List.of(new LedStream(leadership, "A", tebibyte, 0, 0), new LedStream(other, "A", tebibyte, 0, 0)));

        Stored sum = meter.advance(List.of(
                        new LedStream(leadership, "A", tebibyte, 0, 1L << 32),
                        new LedStream(other, "A", tebibyte, 0, 1L << 32)))
                .get("A");

        assertThat(sum).isEqualTo(new Stored(2 * tebibyte, BigInteger.TWO.pow(73), BigInteger.ZERO));
    }

    @Test
    void bytesThatMoveToTheArchiveNeverCountInBothMeters() {
        meter.advance(List.of(new LedStream(leadership, "A", 900, 100, 0)));

        assertThat(meter.advance(List.of(new LedStream(leadership, "A", 300, 300, 10))))
                .containsEntry("A", new Stored(300, BigInteger.valueOf(3_000), BigInteger.valueOf(1_000)));
    }
}
