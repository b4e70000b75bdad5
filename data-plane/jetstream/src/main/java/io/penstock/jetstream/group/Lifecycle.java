package io.penstock.jetstream.group;

import java.util.Set;

/** The present one of a fixed set of states. A transition that the state does not list throws. Owned by one thread. */
public final class Lifecycle<S extends Enum<S> & Lifecycle.State<S>> {

    /** A state that lists its transitions. */
    public interface State<S> {
        /** The states that may follow this one. */
        Set<S> successors();
    }

    private S state;

    public Lifecycle(S initial) {
        this.state = initial;
    }

    public S state() {
        return state;
    }

    public boolean is(S other) {
        return state == other;
    }

    /** @throws IllegalStateException when the present state does not list {@code next} */
    public void transitionTo(S next) {
        if (!state.successors().contains(next)) {
            throw new IllegalStateException(
                    state.getDeclaringClass().getName() + " cannot go from " + state + " to " + next);
        }
        state = next;
    }
}
