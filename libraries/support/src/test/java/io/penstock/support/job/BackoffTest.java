package io.penstock.support.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    @Test
    void doublesUpToTheBoundAndStaysThere() {
        Backoff backoff = new Backoff(Duration.ofSeconds(2), Duration.ofMinutes(30));

        assertThat(Stream.of(0, 1, 9, 10, 64).map(backoff::pause).map(Duration::toSeconds))
                .containsExactly(2L, 4L, 1024L, 1800L, 1800L);
    }
}
