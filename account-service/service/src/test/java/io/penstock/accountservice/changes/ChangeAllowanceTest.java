package io.penstock.accountservice.changes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ChangeAllowanceTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private final ChangeAllowance allowance = new ChangeAllowance();

    private static ClientChange change(String action, Instant time) {
        return ClientChange.of(
                JsonNodeFactory.instance
                        .objectNode()
                        .put("id", UUID.randomUUID().toString())
                        .put("action", action),
                time);
    }

    private long admitted(String action, int count, Instant time) {
        return IntStream.range(0, count)
                .filter(i -> allowance.admit(change(action, time)))
                .count();
    }

    @Test
    void aFloodIsCutAndCountedAndHidesNoDeletion() {
        assertThat(admitted("stream.create", ChangeAllowance.PER_HOUR + 7, START))
                .isEqualTo(ChangeAllowance.PER_HOUR);
        assertThat(admitted("stream.purge", ChangeAllowance.PER_HOUR + 3, START))
                .isEqualTo(ChangeAllowance.PER_HOUR);
        assertThat(admitted("stream.delete", 1, START)).isOne();
        assertThat(allowance.report(START).orElseThrow().dropped()).isEqualTo(10);

        assertThat(admitted("consumer.create", 2, START.plusSeconds(1))).isZero();
        assertThat(allowance.report(START.plusSeconds(59))).isEmpty();
        assertThat(allowance.isIdle(START.plusSeconds(3600))).isFalse();
        assertThat(allowance.report(START.plusSeconds(60)).orElseThrow().dropped())
                .isEqualTo(2);
        assertThat(allowance.isIdle(START.plusSeconds(3600))).isTrue();
        assertThat(admitted("consumer.create", 2, START.plusSeconds(3600))).isEqualTo(2);
    }

    @Test
    void anEventThatANodeRepeatsCountsOnce() {
        ClientChange repeated = change("stream.create", START);
        assertThat(allowance.admit(repeated)).isTrue();
        var _ = allowance.admit(repeated);

        assertThat(admitted("stream.create", ChangeAllowance.PER_HOUR - 1, START))
                .isEqualTo(ChangeAllowance.PER_HOUR - 1);
        var _ = allowance.admit(repeated);
        assertThat(allowance.report(START)).isEmpty();
    }

    @Test
    void aDroppedEventThatSeveralNodesSendIsCountedOnceUntilItsIdIsDisplaced() {
        var _ = admitted("stream.create", ChangeAllowance.PER_HOUR, START);
        ClientChange repeated = change("stream.create", START);
        var _ = allowance.admit(repeated);
        var _ = admitted("stream.create", ChangeAllowance.MAX_COUNTED_IDS - 1, START);
        var _ = allowance.admit(repeated);
        assertThat(allowance.report(START).orElseThrow().dropped()).isEqualTo(ChangeAllowance.MAX_COUNTED_IDS);

        var _ = admitted("stream.create", 1, START);
        var _ = allowance.admit(repeated);
        assertThat(allowance.report(START.plusSeconds(60)).orElseThrow().dropped())
                .isEqualTo(2);
    }

    @Test
    void textsOfAClientAreCutAndStorable() {
        ObjectNode event = JsonNodeFactory.instance.objectNode().put("stream", "a\0b\ud800");
        event.putObject("client").put("name", "\ud83d\ude00".repeat(300));
        ClientChange change = ClientChange.of(event, START);
        assertThat(change.stream()).isEqualTo("a\ufffdb\ufffd");
        assertThat(change.clientName()).isEqualTo("\ud83d\ude00".repeat(255));
    }
}
