package io.penstock.jetstream.stream;

import io.penstock.jetstream.group.Lifecycle;
import io.penstock.jetstream.state.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Whether a leader still owns its stream, and what becomes of the publishes that it cannot store: they wait, follow the
 * stream to another group, or are given up. Owned by the loop.
 */
final class Ownership {

    enum State implements Lifecycle.State<State> {
        /** The stream takes writes here. */
        OWNED,
        /** Another group is copying the rest: nothing is delivered and publishes wait. */
        FENCED,
        /** Still fenced, and the other group may have begun to hear publishes too. */
        OVERLAPPING,
        /** The other group has the stream, and publishes are passed on. */
        FORWARDING,
        /** The stream was removed here while it was moving. */
        MOVED,
        DELETED,
        /** Another node leads. */
        DEPOSED;

        @Override
        public Set<State> successors() {
            return switch (this) {
                case OWNED -> Set.of(FENCED, DELETED, DEPOSED);
                case FENCED -> Set.of(OWNED, OVERLAPPING, FORWARDING, MOVED, DEPOSED);
                case OVERLAPPING -> Set.of(OWNED, FORWARDING, MOVED, DEPOSED);
                // A forwarder that has ended may be replaced.
                case FORWARDING -> Set.of(FORWARDING, MOVED, DEPOSED);
                case MOVED, DELETED, DEPOSED -> Set.of();
            };
        }
    }

    private final Lifecycle<State> life;

    /** Publishes that wait for the stream to arrive, or to stay after all. */
    private final List<Incoming> parked = new ArrayList<>();

    /** Null until another group has the stream. */
    private Forwarder forwarder;

    /** Whether the other group got so far that it may hear publishes itself. It outlasts {@link State#OVERLAPPING}. */
    private boolean heardElsewhere;

    Ownership(Phase phase) {
        this.life = new Lifecycle<>(phase == Phase.FENCED ? State.FENCED : State.OWNED);
        // A new leader does not know how far the move got under its predecessor.
        this.heardElsewhere = phase == Phase.FENCED;
    }

    State state() {
        return life.state();
    }

    /** Whether the stream is leaving for another group, or has left. */
    boolean moving() {
        return switch (life.state()) {
            case FENCED, OVERLAPPING, FORWARDING, MOVED -> true;
            case OWNED, DELETED, DEPOSED -> false;
        };
    }

    boolean heardElsewhere() {
        return heardElsewhere;
    }

    /** The other group may ask more than once, here and in {@link #overlap}. */
    void fence() {
        if (!moving()) {
            life.transitionTo(State.FENCED);
        }
    }

    void overlap() {
        heardElsewhere = true;
        if (life.is(State.FENCED)) {
            life.transitionTo(State.OVERLAPPING);
        }
    }

    /** The move was called off; answers the publishes that waited. */
    List<Incoming> unfence() {
        life.transitionTo(State.OWNED);
        heardElsewhere = false;
        return unpark();
    }

    void forward(Forwarder to) {
        life.transitionTo(State.FORWARDING);
        forwarder = to;
        unpark().forEach(to::take);
    }

    void deleted() {
        life.transitionTo(moving() ? State.MOVED : State.DELETED);
        unpark().forEach(Incoming::missed);
        if (forwarder != null) {
            forwarder.gone();
        }
    }

    void deposed() {
        life.transitionTo(State.DEPOSED);
        unpark().forEach(heardElsewhere ? Incoming::drop : Incoming::missed);
    }

    /** Takes a publish that cannot be stored now. */
    void park(Incoming command) {
        switch (life.state()) {
            case OWNED, FENCED, OVERLAPPING -> parked.add(command);
            case FORWARDING, MOVED, DELETED -> {
                if (forwarder == null) {
                    command.missed();
                } else {
                    forwarder.take(command);
                }
            }
            // The publisher hears from the new leader, or nothing.
            case DEPOSED -> command.drop();
        }
    }

    private List<Incoming> unpark() {
        List<Incoming> waiting = List.copyOf(parked);
        parked.clear();
        return waiting;
    }
}
