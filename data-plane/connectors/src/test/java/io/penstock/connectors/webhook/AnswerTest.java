package io.penstock.connectors.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AnswerTest {
    @Test
    void readsRetryAfterAsSecondsOrADateUpToAnHour() {
        assertThat(Stream.of(
                                " 7 ",
                                "Thu, 01 Jan 1970 00:02:00 GMT",
                                "3601",
                                "Wed, 31 Dec 1969 00:00:00 GMT",
                                "-1",
                                "soon",
                                null)
                        .map(text -> new Answer(429, text).pause(Instant.EPOCH).toSeconds()))
                .containsExactly(7L, 120L, 3600L, 0L, 0L, 0L, 0L);
    }
}
