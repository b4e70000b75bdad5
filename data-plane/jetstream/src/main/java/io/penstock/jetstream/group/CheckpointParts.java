package io.penstock.jetstream.group;

import io.penstock.consensus.Checkpointed;
import java.util.concurrent.CompletableFuture;

/** Where the streams that need checkpoints are made known. Called on the loop. */
public interface CheckpointParts {
    /** Nobody takes checkpoints: tests, logs in memory. */
    CheckpointParts NONE = new CheckpointParts() {
        @Override
        public void add(Checkpointed part) {}

        @Override
        public void remove(Checkpointed part) {}
    };

    void add(Checkpointed part);

    void remove(Checkpointed part);

    /** Whether the disk has room for more. */
    default DiskSpace room() {
        return DiskSpace.ENOUGH;
    }

    /** A round of checkpoints that begins now; completes with whether all is durable. */
    default CompletableFuture<Boolean> round() {
        return CompletableFuture.completedFuture(false);
    }
}
