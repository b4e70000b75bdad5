package io.penstock.jetstream.api.cluster;

import io.penstock.jetstream.cluster.meta.MetaMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Shares Raft read index requests among callers, so that a node has one under way at most. Owned by the control loop. */
final class MetadataReads {
    private final MetaMachine machine;

    /** These came after the current request began, so they need the next one. */
    private final List<Consumer<Boolean>> waiting = new ArrayList<>();

    private boolean reading;

    MetadataReads(MetaMachine machine) {
        this.machine = machine;
    }

    void catchUp(Consumer<Boolean> done) {
        if (machine.started()) {
            waiting.add(done);
            read();
        } else {
            done.accept(false);
        }
    }

    private void read() {
        if (reading || waiting.isEmpty()) {
            return;
        }
        reading = true;
        List<Consumer<Boolean>> served = List.copyOf(waiting);
        waiting.clear();
        var _ = machine.log().readIndex().whenComplete((_, failure) -> {
            reading = false;
            read();
            served.forEach(done -> done.accept(failure == null));
        });
    }
}
