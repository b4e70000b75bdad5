package io.penstock.controlplane.streams.message;

import static io.penstock.controlplane.streams.message.MessageFilterTest.message;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TailBufferTest {
    private static final long QUARTER_SECOND = 250_000_000;

    private final AtomicLong now = new AtomicLong();

    private TailBuffer buffer(int rate, String text) {
        return new TailBuffer(rate, new MessageFilter(text, null), now::get);
    }

    @Test
    void showsItsRateAndCountsTheRest() {
        TailBuffer buffer = buffer(10, null);
        TailBuffer.Drained last = null;
        for (int line = 0; line < 41; line++) {
            for (int i = 0; i < 1_000; i++) {
                buffer.offer(() -> message("x"));
            }
            now.addAndGet(QUARTER_SECOND);
            last = buffer.drain();
        }
        assertThat(last.shown()).isEqualTo(10 + 100);
        assertThat(last.dropped()).isEqualTo(41_000 - 110);
    }

    @Test
    void silenceSavesUpOneSecondAtMost() {
        TailBuffer buffer = buffer(10, null);
        now.addAndGet(400 * QUARTER_SECOND);
        buffer.drain();
        assertThat(buffer.room()).isEqualTo(10);
    }

    @Test
    void whatTheFilterRulesOutIsNeitherShownNorDropped() {
        TailBuffer buffer = buffer(1, "wanted");
        buffer.offer(() -> message("other"));
        buffer.offer(() -> message("wanted"));
        TailBuffer.Drained drained = buffer.drain();
        assertThat(drained.shown()).isEqualTo(1);
        assertThat(drained.dropped()).isZero();
    }

    @Test
    void largeMessagesAndASlowFilterEndALineEarly() {
        TailBuffer large = buffer(100, null);
        large.offer(() -> message("x".repeat(TailBuffer.MAX_BYTES)));
        assertThat(large.room()).isZero();

        TailBuffer slow = buffer(100, "wanted");
        slow.offer(() -> {
            now.addAndGet(TailBuffer.MAX_FILTER_TIME.toNanos());
            return message("other");
        });
        slow.offer(() -> message("wanted"));
        assertThat(slow.drain().dropped()).isEqualTo(1);
        assertThat(slow.room()).isEqualTo(100);
    }
}
