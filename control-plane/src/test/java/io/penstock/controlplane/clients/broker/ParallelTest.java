package io.penstock.controlplane.clients.broker;

import static io.penstock.controlplane.testing.Refusals.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.support.problem.ProblemException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ParallelTest {
    private static int unlessTwo(int number) {
        if (number == 2) {
            throw ProblemException.notFound();
        }
        return -number;
    }

    @Test
    void aRefusalFailsAllOrLeavesItsOwnPlaceEmpty() {
        assertThat(refusal(() -> Parallel.all(List.of(1, 2, 3), ParallelTest::unlessTwo)))
                .isEqualTo("NOT_FOUND");
        assertThat(Parallel.asFarAsPossible(List.of(1, 2, 3), ParallelTest::unlessTwo, Duration.ofMinutes(1)))
                .containsExactly(Optional.of(-1), Optional.empty(), Optional.of(-3));
    }
}
