package io.penstock.jetstream.node;

import io.penstock.consensus.Checkpointed;
import io.penstock.consensus.Checkpointer;
import io.penstock.jetstream.group.CheckpointParts;
import io.penstock.jetstream.group.DiskSpace;
import java.util.concurrent.CompletableFuture;

/** Makes the streams of a group known to its checkpointer. */
record CheckpointedStreams(Checkpointer checkpointer, DiskSpace room) implements CheckpointParts {
    @Override
    public void add(Checkpointed part) {
        checkpointer.add(part);
    }

    @Override
    public void remove(Checkpointed part) {
        checkpointer.remove(part);
    }

    @Override
    public CompletableFuture<Boolean> round() {
        return checkpointer.round();
    }
}
