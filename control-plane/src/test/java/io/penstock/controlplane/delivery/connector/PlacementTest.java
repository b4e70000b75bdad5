package io.penstock.controlplane.delivery.connector;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PlacementTest {
    @Test
    void anAccountSharesItsRunnerAndOthersGoToTheLeastLoadedWorker() {
        Placement placement = new Placement();
        placement.add("a", 2, List.of("one"));
        placement.add("b", 2, List.of());
        assertThat(placement.place("one", "b")).contains("a");
        assertThat(placement.place("two", "a")).contains("b");
        assertThat(placement.place("three", "b")).contains("b");
        assertThat(placement.place("four", "b")).contains("a");
        assertThat(placement.place("five", "b")).isEmpty();
        assertThat(placement.place("two", "a")).contains("b");
    }
}
