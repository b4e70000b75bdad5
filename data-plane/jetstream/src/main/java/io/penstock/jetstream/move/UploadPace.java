package io.penstock.jetstream.move;

import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.jetstream.ArchivePolicy;
import io.penstock.storage.StreamStore;

/** Holds a move or restore to the pace of its uploads, since the stream may be larger than the disk. */
public final class UploadPace {
    /** Bounds the messages on disk that the source of a move has in its archive. */
    private static final long MAX_TRAILING_BYTES = 256L << 20;

    private UploadPace() {}

    /** Whether the importing stream must upload before it takes more messages. Called on the group's loop. */
    public static boolean mustWait(GroupContext group, StreamMachine stream) {
        if (!group.canArchive()) {
            return false;
        }
        StreamStore store = stream.store();
        long unarchived = store.bytes() - store.archivedBytes();
        boolean trails = store.state().lastSequence() <= stream.archive().archivedAtSource();
        return (trails && unarchived >= MAX_TRAILING_BYTES)
                || unarchived
                        >= ArchivePolicy.of(stream.config()).whileArriving().maxUnarchivedBytes();
    }
}
