package io.penstock.broker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.Restriction.Level;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestrictionTest {
    @ParameterizedTest
    @CsvSource({
        "penstock-restriction:block_growth:payment_overdue, BLOCK_GROWTH, payment_overdue",
        "Penstock-Restriction: STOP_PUBLISH : Allowance_Used, STOP_PUBLISH, allowance_used",
        "penstock-restriction:stop_all:abuse, STOP_ALL, abuse",
        "penstock-restriction:throttle:budget_exceeded, STOP_ALL, budget_exceeded",
        "penstock-restriction:block_growth, BLOCK_GROWTH, other",
        "penstock-restriction, STOP_ALL, other",
        "penstock-restriction:none:other, NONE, ''",
        "penstock-restrictions:stop_all:abuse, NONE, ''"
    })
    void readsATag(String tag, Level level, String reason) {
        assertThat(Restriction.of(List.of("plan:free", tag))).isEqualTo(new Restriction(level, reason));
    }

    @Test
    void theStrongestOfSeveralCounts() {
        List<String> tags = List.of(
                "penstock-restriction:block_growth:a",
                "penstock-restriction:stop_all:b",
                "penstock-restriction:none:c");

        assertThat(Restriction.of(tags)).isEqualTo(new Restriction(Level.STOP_ALL, "b"));
    }

    @Test
    void aReasonCannotBreakAProtocolLine() {
        assertThat(Restriction.of(List.of("penstock-restriction:stop_all:x'\r\nPING"))
                        .reason())
                .isEqualTo("other");
    }
}
