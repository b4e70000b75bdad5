package io.penstock.controlplane.platform.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class TurnsTest {
    private final Turns turns = new Turns(1, 2, 8, Duration.ZERO);

    @Test
    void anOrganizationLeavesTurnsForOthersAndARefusalHoldsNone() {
        assertThatThrownBy(() -> together(List.of("a", "a"))).hasMessageContaining("busy");
        assertThatThrownBy(() -> together(List.of("a", "b", "c"))).hasMessageContaining("busy");
        assertThat(together(List.of("a", "c"))).isEqualTo(2);
    }

    @Test
    void aCallerBeyondTheBoundIsRefused() {
        Turns few = new Turns(2, 2, 1, Duration.ZERO);
        assertThatThrownBy(() -> few.take("a", () -> few.take("a", () -> 1))).hasMessageContaining("busy");
    }

    private int together(List<String> organizations) {
        return organizations.isEmpty()
                ? 0
                : turns.take(
                        organizations.getFirst(), () -> 1 + together(organizations.subList(1, organizations.size())));
    }
}
