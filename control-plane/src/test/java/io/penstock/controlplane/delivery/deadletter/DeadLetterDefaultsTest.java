package io.penstock.controlplane.delivery.deadletter;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DeadLetterDefaultsTest {
    @Test
    void anotherRegionGetsItsOwnStreamWithoutAskingTheHome() {
        assertThat(DeadLetterDefaults.of("eu-west", "east", () -> {
                    throw new AssertionError("the home region is away");
                }))
                .isEqualTo(new DeadLetterDefaults("DEAD_LETTERS_EU-WEST", "dead-eu-west.", "eu-west"));
    }

    @Test
    void theHomeKeepsThePlainNamesUnlessAFormerHomeHasThem() {
        assertThat(DeadLetterDefaults.of("east", "east", () -> false))
                .isEqualTo(new DeadLetterDefaults("DEAD_LETTERS", "dead.", "east"));
        assertThat(DeadLetterDefaults.of("east", "east", () -> true).stream()).isEqualTo("DEAD_LETTERS_EAST");
    }
}
