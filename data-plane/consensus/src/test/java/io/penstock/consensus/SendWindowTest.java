package io.penstock.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SendWindowTest {
    /** A round trip takes the distance, plus the time that the link needs for the window. */
    @ParameterizedTest
    @CsvSource({"1,100,8,17", "7000,100,70,90", "70000,1,1000,1000", "3000000000,1,8,8"})
    void settlesNearWhatTheLinkHolds(long distanceNanos, long nanosPerUnit, long least, long most) {
        SendWindow window = new SendWindow(8, 1_000);
        for (int trip = 0; trip < 50; trip++) {
            window.answered(window.size(), distanceNanos + window.size() * nanosPerUnit);
        }
        assertThat(window.size()).isBetween(least, most);
    }

    @Test
    void shrinksWhenTheReceiverSlowsDown() {
        SendWindow window = new SendWindow(8, 32);
        window.answered(32, 70);
        assertThat(window.size()).isEqualTo(32);
        window.answered(32, 700);
        assertThat(window.size()).isEqualTo(8);
    }
}
