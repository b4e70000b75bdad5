package io.penstock.storage.file;

import io.penstock.storage.StorageListener;
import io.penstock.storage.archive.ObjectArchive;
import io.penstock.storage.cache.IndexMemory;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.segment.FileHandles;
import io.penstock.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** What the file stores of one loop share. */
public final class StoreContext {
    public final Disk disk;
    public final FileOptions options;
    public final StorageListener events;
    public final FileHandles handles;
    final ReadWindows windows;
    final IndexMemory memory;
    public final LongAdder usedBytes = new LongAdder();
    public final DamagedFiles damagedFiles = new DamagedFiles();

    /** Whether checkpoints pause between their writes. Any thread. */
    public volatile boolean pacedCheckpoints;

    /** Null when the node has no archive. Set before a store is opened. */
    public ObjectArchive archive;

    /** Bytes of segments chosen to be compressed since the last round of checkpoints ended. Any thread. */
    public final AtomicLong packedInRound = new AtomicLong();

    public StoreContext(Disk disk, FileOptions options, IndexMemory memory, StorageListener events) {
        this.disk = disk;
        this.options = options;
        this.events = events;
        this.handles = new FileHandles(disk, events, options.openFiles());
        this.windows = new ReadWindows(handles, memory.windows());
        this.memory = memory;
    }

    /** Opens a segment for one thread to read. */
    DiskFile openSegment(Path path) throws IOException {
        return SegmentFiles.openRead(disk, path, events);
    }

    /** Closes the files and gives the buffers back. */
    public void close() {
        handles.closeAll();
        windows.release();
    }
}
