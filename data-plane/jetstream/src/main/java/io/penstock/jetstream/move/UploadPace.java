package io.penstock.jetstream.move;

import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.jetstream.ArchivePolicy;
import io.penstock.storage.StreamStore;

/** Holds a move or restore to the pace of its uploads, since the stream may be larger than the disk. */
public final class UploadPace {
    private UploadPace() {}

    /** Whether the importing stream must upload before it takes more messages. Called on the group's loop. */
    public static boolean mustWait(GroupContext group, StreamMachine stream) {
        if (group.options().archive() == null
                || (group.clustered() && !group.assignments().clusterArchives())) {
            return false;
        }
        StreamStore store = stream.store();
        return store.bytes() - store.archivedBytes()
                >= ArchivePolicy.of(stream.config()).whileArriving().maxUnarchivedBytes();
    }
}
