package io.penstock.controlplane.platform.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.penstock.controlplane.delivery.consumer.ConsumerResource.ResetRequest;
import io.penstock.support.problem.ProblemException;
import jakarta.validation.Validation;
import java.time.Instant;
import org.hibernate.validator.messageinterpolation.ParameterMessageInterpolator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestTimesTest {
    record Timed(Instant time) {}

    private final Bodies bodies = new Bodies(
            new ObjectMapper().registerModule(new JavaTimeModule()),
            Validation.byDefaultProvider()
                    .configure()
                    .messageInterpolator(new ParameterMessageInterpolator())
                    .buildValidatorFactory()
                    .getValidator());

    private <T> T read(String time, Class<T> type) {
        return bodies.read(("{\"time\":" + time.replace('\'', '"') + "}").getBytes(UTF_8), type);
    }

    private void assertRefused(String time, Class<?> type) {
        assertThatThrownBy(() -> read(time, type))
                .isInstanceOf(ProblemException.class)
                .hasMessageContaining("a time with its zone");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'2026-11-30T09:00:00Z'",
                "' 2026-11-30T14:30:00+05:30 '",
                "'2026-11-30 09:00:00Z'",
                "'2026-11-30 10:00:00+01'",
                "'2026-11-30 04:00:00.000 -0500'",
                "'2026-11-30 09:00 UTC'",
                "'2026-11-30t09:00:00z'",
                "'2026-11-30 09:00:00 +0000 UTC'",
                "1796029200",
                "'1796029200'",
                "1.7960292e9",
                "1796029200000",
                "'1796029200000000'",
                "1796029200000000000"
            })
    void readsTimesWithAZoneAndUnixTimestampsOfAnyUnit(String time) {
        Instant expected = Instant.parse("2026-11-30T09:00:00Z");
        assertThat(read(time, Timed.class).time()).isEqualTo(expected);
        assertThat(read(time, ResetRequest.class).time()).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'20261130'",
                "'2026'",
                "-3600",
                "179602920",
                "17960292000",
                "179602920000",
                "'20261130090000'",
                "1e30",
                "1e-999999999",
                "'2026-11-30 09:00:00'",
                "'2026-11-30 09:00 10:00'",
                "'2026-02-30 09:00:00Z'",
                "'2026-11-30T09:00:00'",
                "'2026-11-30'",
                "true",
                "{}"
            })
    void refusesWhatItWouldMisread(String time) {
        assertRefused(time, Timed.class);
        assertRefused(time, ResetRequest.class);
    }

    @Test
    void keepsEveryDigitOfATimestamp() {
        assertThat(read("1796029200123456789", Timed.class).time()).isEqualTo("2026-11-30T09:00:00.123456789Z");
        assertThat(read("1796029200.123456789", Timed.class).time()).isEqualTo("2026-11-30T09:00:00.123456789Z");
        assertThat(read("1796029200123", Timed.class).time()).isEqualTo("2026-11-30T09:00:00.123Z");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2026-11-30 10:00:00 01:00", "2026-11-30 10:00:00.000  0100", "2026-11-30 09:00:00Z"})
    void aQueryMayHaveLostThePlusOfItsOffset(String time) {
        assertThat(TimeText.inQuery(time)).contains(Instant.parse("2026-11-30T09:00:00Z"));
    }

    @Test
    void aBlankIsNoTimeAndMovesNoConsumer() {
        assertThat(read("''", Timed.class).time()).isNull();
        assertThat(read("null", ResetRequest.class).time()).isNull();
        assertRefused("''", ResetRequest.class);
        assertRefused("' '", ResetRequest.class);
    }
}
