package io.penstock.controlplane.provisioning.accountapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class RegionChoiceTest {
    private static final List<String> KNOWN = List.of("east", "west", "north");
    private static final RegionChoice EAST = RegionChoice.of(List.of("east"));

    @Test
    void namesAreReadAsTypedAndKeptInTheConfiguredOrder() {
        assertThat(EAST.with(null, List.of("North ", "west", "east", "west"), KNOWN)
                        .open())
                .containsExactly("east", "west", "north");
    }

    @Test
    void aNewHomeIsOpenedAndTheFormerOneStaysOpen() {
        RegionChoice moved = EAST.with("west", null, KNOWN);

        assertThat(moved.open()).containsExactly("west", "east");
        assertThat(EAST.closedBy(moved)).isEmpty();
        assertThat(EAST.closedBy(EAST.with("west", List.of("west"), KNOWN))).containsExactly("east");
    }

    @Test
    void theHomeCannotBeClosedAndUnknownRegionsAreRefused() {
        assertThatThrownBy(() -> EAST.with(null, List.of("west"), KNOWN)).hasMessageContaining("home region east");
        assertThatThrownBy(() -> EAST.with(null, List.of(), KNOWN)).hasMessageStartingWith("regions: ");
        assertThatThrownBy(() -> EAST.with(null, Arrays.asList("east", null), KNOWN))
                .hasMessageStartingWith("regions: ");
        assertThatThrownBy(() -> EAST.with("south", null, KNOWN))
                .hasMessage("home_region: there is no such region; there are east, west, north");
    }

    @Test
    void aNewAccountIsOpenOnlyWhereItWasAskedFor() {
        assertThat(RegionChoice.ofNew("east", null, null, KNOWN).open()).containsExactly("east");
        assertThat(RegionChoice.ofNew("east", "west", null, KNOWN).open()).containsExactly("west");
        assertThat(RegionChoice.ofNew("east", null, List.of("north", "west"), KNOWN)
                        .open())
                .containsExactly("north", "west");
    }
}
