package io.penstock.broker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class MoveMarkTest {
    private static int decode(String name) {
        return MoveMark.decode(("x " + name + " y").getBytes(StandardCharsets.US_ASCII), 2, name.length());
    }

    @Test
    void travelsAsAQueueNameOfEightDigits() {
        assertThat(new String(MoveMark.encode(0x89abcdef), StandardCharsets.US_ASCII))
                .isEqualTo("_sys_penstock_move_=89abcdef");
        assertThat(decode("_sys_penstock_move_=89abcdef")).isEqualTo(0x89abcdef);
        assertThat(decode("_sys_penstock_move_x89abcdef")).isEqualTo(MoveMark.NONE);
        assertThat(decode("_sys_penstock_move_=89abcde")).isEqualTo(MoveMark.NONE);
    }

    @Test
    void dependsOnTheTargetsButNotOnTheirOrder() {
        int one = MoveMark.with(MoveMark.NONE, "a");
        int other = MoveMark.with(MoveMark.NONE, "b");
        assertThat(MoveMark.with(one, "b")).isEqualTo(MoveMark.with(other, "a")).isNotIn(one, other, MoveMark.NONE);
        assertThat(MoveMark.with(MoveMark.NONE, "")).isNotEqualTo(MoveMark.NONE);
    }
}
