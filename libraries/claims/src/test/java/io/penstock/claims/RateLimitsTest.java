package io.penstock.claims;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RateLimitsTest {
    @Test
    void writesATagForEachLimitedRate() {
        RateLimits limits = new RateLimits(100, -1, 5, Long.MAX_VALUE);

        assertThat(limits.toTags())
                .containsExactly(
                        "penstock-rate:messages:100",
                        "penstock-rate:api_calls:5",
                        "penstock-rate:connects:9223372036854775807");
        assertThat(RateLimits.fromTags(limits.toTags())).isEqualTo(limits);
        assertThat(RateLimits.NONE.toTags()).isEmpty();
    }

    @Test
    void ignoresOtherTagsAndUnknownRates() {
        assertThat(RateLimits.fromTags(List.of("", ":", "team:a", "penstock-rates:bytes:1", "penstock-rate:leaves:x")))
                .isEqualTo(RateLimits.NONE);
    }

    @Test
    void theLowestOfRepeatedRatesHolds() {
        List<String> tags = List.of("penstock-rate:bytes:9", " Penstock-Rate : BYTES : 7 ", "penstock-rate:bytes:-1");

        assertThat(RateLimits.fromTags(tags)).isEqualTo(new RateLimits(-1, 7, -1, -1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ":", ":0", ":-2", ":1.5", ":1,000", ":10mb", ":99999999999999999999"})
    void refusesARateWithoutAValidNumber(String value) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RateLimits.fromTags(List.of("penstock-rate:bytes" + value)))
                .withMessageContaining("bytes");
    }
}
