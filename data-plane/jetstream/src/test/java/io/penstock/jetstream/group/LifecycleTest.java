package io.penstock.jetstream.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Set;
import org.junit.jupiter.api.Test;

class LifecycleTest {

    private enum Door implements Lifecycle.State<Door> {
        OPEN,
        CLOSED,
        LOCKED;

        @Override
        public Set<Door> successors() {
            return this == CLOSED ? Set.of(OPEN, LOCKED) : Set.of(CLOSED);
        }
    }

    @Test
    void aTransitionThatIsNotListedThrowsAndChangesNothing() {
        Lifecycle<Door> door = new Lifecycle<>(Door.OPEN);
        assertThatThrownBy(() -> door.transitionTo(Door.LOCKED)).hasMessageContaining("from OPEN to LOCKED");
        assertThat(door.state()).isEqualTo(Door.OPEN);
        door.transitionTo(Door.CLOSED);
        door.transitionTo(Door.LOCKED);
        assertThat(door.state()).isEqualTo(Door.LOCKED);
    }
}
