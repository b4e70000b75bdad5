package io.penstock.jetstream.archive;

import io.penstock.jetstream.group.CheckpointParts;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.storage.archive.ObjectArchive;
import java.util.function.Predicate;

/**
 * What the archivers of one group's streams share.
 *
 * @param mayUpload whether the stream's account has room for more in the archive
 */
record ArchiveContext(
        GroupContext group,
        CheckpointParts checkpoints,
        ArchiveJobs jobs,
        Probe probe,
        Predicate<StreamMachine> mayUpload) {
    static final long SECOND = 1_000_000_000L;

    ObjectArchive archive() {
        return group.options().archive();
    }

    long steady() {
        return group.loop().steady();
    }
}
