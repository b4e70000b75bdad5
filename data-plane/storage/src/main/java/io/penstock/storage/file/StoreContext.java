package io.penstock.storage.file;

import io.penstock.storage.StorageListener;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.segment.FileHandles;
import io.penstock.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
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
    final IndexCache indexes;
    public final LongAdder usedBytes = new LongAdder();

    /** Bytes of segments chosen to be compressed since the last round of checkpoints ended. Any thread. */
    public final AtomicLong packedInRound = new AtomicLong();

    public StoreContext(Disk disk, FileOptions options, long indexBytes, StorageListener events) {
        this.disk = disk;
        this.options = options;
        this.events = events;
        this.handles = new FileHandles(disk, events, options.openFiles());
        this.windows = new ReadWindows(handles);
        this.indexes = new IndexCache(indexBytes);
    }

    /** Opens a segment for one thread to read. */
    DiskFile openSegment(Path path) throws IOException {
        return SegmentFiles.openRead(disk, path, events);
    }

    /** Reads a whole file; null when it is missing. */
    public byte[] readFile(Path path) throws IOException {
        if (!disk.exists(path)) {
            return null;
        }
        try (var file = disk.openRead(path)) {
            byte[] bytes = new byte[Math.toIntExact(file.size())];
            file.readFully(ByteBuffer.wrap(bytes), 0);
            return bytes;
        }
    }
}
