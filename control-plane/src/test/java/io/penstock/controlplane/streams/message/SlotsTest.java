package io.penstock.controlplane.streams.message;

import static io.penstock.controlplane.streams.message.Slots.Kind.EXPORT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class SlotsTest {
    private final Slots slots = new Slots();

    /** Holds a slot for each organisation at the same time. */
    private int nested(List<String> organizations) {
        return organizations.isEmpty()
                ? 0
                : slots.in(
                        EXPORT,
                        organizations.getFirst(),
                        () -> 1 + nested(organizations.subList(1, organizations.size())));
    }

    @Test
    void boundsEachOrganizationAndAllOfThemAndFreesSlotsAfterAFailure() {
        assertThatThrownBy(() -> nested(List.of("a", "a"))).hasMessageContaining("Your organisation");
        assertThatThrownBy(() -> nested(List.of("a", "b", "c", "d", "e"))).hasMessageContaining("busy");
        assertThat(nested(List.of("a", "b", "c", "d"))).isEqualTo(4);
    }
}
