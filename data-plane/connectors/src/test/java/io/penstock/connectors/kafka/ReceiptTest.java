package io.penstock.connectors.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.connectors.stream.MessageKey;
import io.penstock.connectors.stream.SentBatch;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReceiptTest {
    private static final Instant CREATED = Instant.parse("2026-01-02T03:04:05.000000006Z");

    @Test
    void keepsItsStoredForm() {
        List<MessageKey> keys = List.of(new MessageKey(36, 0), new MessageKey(37, 0), new MessageKey(2, 71));
        String text = "2026-01-02T03:04:05.000000006Z;20;10*2,-y@1z,";
        assertThat(Receipt.of(CREATED, 72, keys)).isEqualTo(new Receipt(text, 3));
        assertThat(Receipt.parse(text, CREATED)).isEqualTo(new SentBatch(Set.copyOf(keys), 72));
        assertThat(Receipt.parse(text, CREATED.plusNanos(1))).isEqualTo(SentBatch.NONE);
        assertThatThrownBy(() -> Receipt.parse(text + "1*zzzzz,", CREATED)).hasMessageContaining("Reset the connector");
        assertThatThrownBy(() -> Receipt.parse(text + "?", CREATED)).hasMessageContaining("Reset the connector");
    }

    @Test
    void listsOnlyTheMessagesThatFitKafkasLimit() {
        List<MessageKey> keys = new Random(1)
                .longs(1_000, 1, Long.MAX_VALUE)
                .mapToObj(n -> new MessageKey(n, n % 2 * n))
                .toList();
        Receipt receipt = Receipt.of(CREATED, 72, keys);
        assertThat(receipt.text()).hasSizeBetween(Receipt.MAX_BYTES - 30, Receipt.MAX_BYTES);
        assertThat(Receipt.parse(receipt.text(), CREATED).keys())
                .isEqualTo(Set.copyOf(keys.subList(0, receipt.messages())));
    }
}
