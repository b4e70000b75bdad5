package io.penstock.storage.file;

import io.penstock.storage.CorruptRecordException;
import io.penstock.storage.block.Block;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The segment files of an open store, whether or not a checkpoint names them, for a replica that must free them without
 * writing. The store goes on listing the messages of a segment that it has given up, and its checkpoints succeed without the
 * file. Called on the loop, but where a method says otherwise.
 */
public final class LocalSegments {
    /** A file with the records from one sequence to another, of which so many are live. */
    public record Segment(Path file, long base, long last, int live, long bytes) {
        static Segment of(FileBlock block) {
            return new Segment(block.path, block.base, block.last, block.live, block.fileBytes());
        }
    }

    /**
     * @param held in the order of their sequences
     * @param dropped those that wait for a checkpoint to delete them
     */
    public record Listing(long lastSequence, List<Segment> held, List<Segment> dropped) {}

    private final FileStreamStore store;

    public LocalSegments(FileStreamStore store) {
        this.store = store;
    }

    /** Hollow segments take little room, and one with an erasure to finish has to be overwritten first. */
    static boolean mayGiveUp(FileBlock block) {
        return !block.erasing && !(block instanceof HollowBlock);
    }

    public Listing list() {
        List<Segment> held = new ArrayList<>();
        for (Block block : store.blocks) {
            if (block.count > 0 && mayGiveUp((FileBlock) block)) {
                held.add(Segment.of((FileBlock) block));
            }
        }
        return new Listing(store.state().lastSequence(), held, store.obsolete.droppedSegments());
    }

    /** The time of a message in a segment; -1 when the store lacks the message, and empty when it cannot be read. */
    public OptionalLong time(Segment segment, long sequence) {
        try {
            return store.deleted || store.obsolete.isGivenUp(segment.file)
                    ? OptionalLong.empty()
                    : OptionalLong.of(store.timestampOf(sequence));
        } catch (CorruptRecordException e) {
            return OptionalLong.empty();
        }
    }

    /**
     * Ends all writes to these segments, and returns the files for {@link #delete}. A segment stays if it has taken a
     * message or an erasure since it was listed.
     */
    public Set<Path> giveUp(List<Segment> unwanted) {
        Map<Path, Segment> listed = new HashMap<>();
        unwanted.forEach(segment -> listed.put(segment.file, segment));
        Set<Path> files = new HashSet<>();
        for (Block each : store.deleted ? List.<Block>of() : List.copyOf(store.blocks)) {
            FileBlock block = (FileBlock) each;
            Segment segment = listed.get(block.path);
            if (segment != null && segment.last == block.last && mayGiveUp(block)) {
                files.add(block.path);
                store.obsolete.giveUp(block.path);
                block.flushed = block.length;
                block.tail = null;
                store.context.windows.invalidate(block);
                store.context.handles.close(block.path);
                if (!block.sealed) {
                    store.seal();
                }
            }
        }
        for (Segment dropped : store.obsolete.droppedSegments()) {
            Segment segment = listed.get(dropped.file);
            if (segment != null && segment.last == dropped.last) {
                files.add(dropped.file);
            }
        }
        return files;
    }

    /** Not on the loop. Does nothing once the store is closed, since another one may then have a file of this name. */
    public void delete(Path path) throws IOException {
        Disk disk = store.context.disk;
        synchronized (store.writing) {
            if (!store.deleted && disk.exists(path)) {
                // An open handle or a staged link would keep the blocks of a file that is only deleted.
                try (DiskFile file = disk.open(path)) {
                    disk.delete(path);
                    // A loss of power must not bring back an empty file, which a compaction would copy as zeros.
                    disk.forceDirectory(store.directory);
                    file.truncate(0);
                }
            }
        }
    }

    /** Reports the messages of given-up segments as damaged, so that they are fetched. */
    public void reportGivenUp() {
        for (Block each : List.copyOf(store.blocks)) {
            FileBlock block = (FileBlock) each;
            if (store.obsolete.isGivenUp(block.path) && !store.archived.covers(block)) {
                store.context.events.damaged(
                        block.path.toString(), 0, "the file is missing; " + block.live + " messages");
            }
        }
    }
}
