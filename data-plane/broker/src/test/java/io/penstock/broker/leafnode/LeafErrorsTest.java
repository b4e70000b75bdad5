package io.penstock.broker.leafnode;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeafErrorsTest {
    @ParameterizedTest
    @CsvSource({
        "Loop detected for leafnode account=A, 30",
        "remote leafnode has same cluster name, 30",
        "Permissions Violation for Publish to x, 30",
        "connection rejected since minimum version required is 2.11.0, 5",
        "Authorization Violation, 0"
    })
    void anErrorThatWouldRecurDelaysTheNextAttempt(String error, long seconds) {
        assertThat(LeafErrors.delayAfter(error)).hasSeconds(seconds);
    }
}
