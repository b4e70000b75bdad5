package io.penstock.connectors.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.connectors.stream.MessageKey;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AttemptsTest {
    private static final MessageKey GOOD = new MessageKey(0, 0);

    private Instant now = Instant.EPOCH;
    private final Attempts attempts = new Attempts(3, () -> now);

    private boolean fail(int sequence) {
        return attempts.failed(new MessageKey(sequence, 0), attempts.begin());
    }

    private void succeed() {
        attempts.succeeded(GOOD, attempts.begin());
    }

    /** Fails the first messages in turn, many times. Returns those that had their last attempt. */
    private List<Integer> outage(int backlog) {
        return IntStream.range(0, 20 * backlog)
                .map(call -> 1 + call % backlog)
                .filter(this::fail)
                .boxed()
                .toList();
    }

    @Test
    void aMessageThatFailedAmidSuccessesRunsOutAlsoInAnIdleQueue() {
        fail(1);
        succeed();
        assertThat(List.of(fail(1), fail(1))).containsExactly(false, true);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5, 10, 500})
    void anOutageEndsNoMessageEvenIfTheEndpointIsBackForAMoment(int backlog) {
        succeed();
        assertThat(outage(backlog)).isEmpty();
        succeed();
        assertThat(outage(backlog)).isEmpty();
    }

    @Test
    void aCallThatBeganBeforeTheOutageProvesNothing() {
        long slow = attempts.begin();
        fail(1);
        attempts.succeeded(GOOD, slow);
        assertThat(outage(1)).isEmpty();
    }

    @Test
    void aCallThatBeganInTheOutageDoesNotCountAfterIt() {
        fail(1);
        long slow = attempts.begin();
        succeed();
        attempts.failed(new MessageKey(1, 0), slow);
        assertThat(List.of(fail(1), fail(1))).containsExactly(false, true);
    }

    @Test
    void anOutageStopsTheCountOfMessagesThatHadFailedBefore() {
        for (int sequence = 1; sequence <= 50; sequence++) {
            fail(sequence);
            succeed();
        }
        assertThat(outage(50)).isEmpty();
    }

    @Test
    void aLoneBadMessageRunsOutOnceOthersPassBetweenItsAttempts() {
        for (int round = 0; round < 3; round++) {
            assertThat(outage(1)).isEmpty();
            succeed();
        }
        assertThat(fail(1)).isTrue();
    }

    @Test
    void theCountsAreBoundedAndThoseOfVanishedMessagesMakeRoom() {
        int extra = Attempts.MAX_COUNTED + 1;
        for (int sequence = 1; sequence <= extra; sequence++) {
            fail(sequence);
            succeed();
        }
        assertThat(List.of(fail(extra), fail(extra))).containsOnly(false);
        now = now.plus(Duration.ofDays(1));
        for (int round = 0; round < 2; round++) {
            succeed();
            fail(extra);
        }
        succeed();
        assertThat(fail(extra)).isTrue();
    }
}
