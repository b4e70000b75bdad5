package io.penstock.jetstream.archive;

import io.penstock.jetstream.group.CheckpointParts;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.storage.archive.ObjectArchive;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * What the archivers of one group's streams share.
 *
 * @param mayUpload whether the stream's account has room for more in the archive
 * @param maySweep whether the stream's released objects may be deleted
 * @param grace how long the stream's released objects stay, in nanoseconds
 */
record ArchiveContext(
        GroupContext group,
        CheckpointParts checkpoints,
        ArchiveJobs jobs,
        Probe probe,
        Predicate<StreamMachine> mayUpload,
        Predicate<StreamMachine> maySweep,
        ToLongFunction<StreamMachine> grace) {
    static final long SECOND = 1_000_000_000L;

    ObjectArchive archive() {
        return group.options().archive();
    }

    long steady() {
        return group.loop().steady();
    }
}
