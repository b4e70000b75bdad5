package io.penstock.storage.store;

import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.file.StoreContext;
import io.penstock.storage.segment.BlockIndex;
import io.penstock.storage.segment.Manifest;
import io.penstock.storage.segment.Manifest.BlockEntry;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Makes room for a copy by removing this replica's segments whose messages the group has deleted. Installing the copy
 * would remove them too, but the copy may not fit beside them. This writes nothing, so it works on a disk with no free
 * byte. For one thread, not the loop.
 *
 * <p>The replica's checkpoint still names the segments. If the node restarts before the copy is installed, it reports
 * them as missing and fetches the stream.
 */
final class DeletedSegments {
    private final StoreContext context;
    private final Path directory;
    private final Manifest own;

    /** @param own the checkpoint in the stream's directory */
    DeletedSegments(StoreContext context, Path directory, Manifest own) {
        this.context = context;
        this.directory = directory;
        this.own = own;
    }

    /** Removes the segments of a stream that was deleted. */
    void removeAll() throws IOException {
        for (BlockEntry block : own.blocks()) {
            remove(block);
        }
    }

    /** Removes the segments whose messages a later checkpoint of the same log has all deleted or archived. */
    void removeDeletedIn(RemoteStream remote) throws IOException {
        Manifest later = remote.manifest();
        if (later.appliedIndex() <= own.appliedIndex()
                || later.lastSequence() < own.lastSequence()
                || !sharesHistory(remote)) {
            return;
        }
        long hollowEnd = remote.hollowEnd();
        for (BlockEntry block : own.blocks()) {
            if (block.last() <= hollowEnd || remote.countLive(block.base(), block.last()) == 0) {
                remove(block);
            }
        }
    }

    /** Compares the time of the newest message that both sides have. A replica that has diverged keeps all its files. */
    private boolean sharesHistory(RemoteStream remote) throws IOException {
        for (BlockEntry block : own.blocks().reversed()) {
            long live = remote.countLive(block.base(), block.last());
            if (live > block.live()) {
                return false;
            }
            boolean readable = live > 0 && !block.hollow() && context.disk.exists(fileOf(block));
            BlockIndex index = readable ? SegmentCheck.index(context, directory, own.incarnation(), block) : null;
            SegmentLayout here = index == null ? null : new SegmentLayout(block, index);
            for (int ordinal = block.count() - 1; here != null && ordinal >= 0; ordinal--) {
                if (block.isLive(ordinal) && remote.isLive(here.sequence(ordinal))) {
                    long ours = StagedStream.time(context, directory, here, ordinal);
                    long theirs = remote.time(here.sequence(ordinal));
                    return ours == -1 || theirs == -1 || ours == theirs;
                }
            }
        }
        return true;
    }

    private Path fileOf(BlockEntry block) {
        return directory.resolve(block.segmentName());
    }

    /** The open store still writes to a segment that is not sealed, or that has an erasure to finish. */
    private void remove(BlockEntry block) throws IOException {
        if (block.sealed() && !block.erasing() && !block.hollow() && context.disk.exists(fileOf(block))) {
            // An open handle or a staged link would keep the blocks of a file that is only deleted.
            try (DiskFile file = context.disk.open(fileOf(block))) {
                context.disk.delete(fileOf(block));
                file.truncate(0);
            }
        }
    }
}
