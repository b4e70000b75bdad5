package io.penstock.connectors.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TallyTest {
    @Test
    void findsLossRepeatsAndDisorderWithinAKey() {
        assertThat(Tally.of(7, List.of("a 3", "b 0", "a 1", "a 3", "b 0", "b 4  ")))
                .isEqualTo(new Tally(7, 3, 2, 1));
    }
}
