package io.penstock.controlplane.tenants.access;

import static io.penstock.controlplane.testing.Refusals.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenLimitsTest {
    @ParameterizedTest
    @CsvSource({"59s, expires_in", "1m,", "8784h,", "8784h1s, expires_in", "soon, expires_in"})
    void aTokenLivesFromAMinuteToAYear(String life, String refused) {
        assertThat(refusal(() -> TokenLimits.life(life))).isEqualTo(refused);
    }

    @ParameterizedTest
    @CsvSource({"0s,", "72h,", "72h1s, overlap"})
    void anOldSecretLastsAtMostThreeDays(String overlap, String refused) {
        assertThat(refusal(() -> TokenLimits.overlap(overlap))).isEqualTo(refused);
    }

    @Test
    void theDefaultsAre90DaysWithoutOverlap() {
        assertThat(TokenLimits.life(null)).isEqualTo(Duration.ofDays(90));
        assertThat(TokenLimits.overlap(null)).isZero();
    }
}
