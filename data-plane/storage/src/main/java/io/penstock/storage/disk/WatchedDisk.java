package io.penstock.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/**
 * Knows for how long calls have been waiting for the disk. Time is what the watcher last gave to {@link #sample}, so a
 * call reads no clock, and the watcher can leave out a pause of the process. Thread-safe.
 */
public final class WatchedDisk extends ForwardingDisk {
    /** While other syncs end, a long write or sync counts as a large one for at most this time. */
    static final long LARGE_CALL_MILLIS = 30_000;

    /** What a sync counts for in {@link Sample#work}. */
    private static final int SYNC_BYTES = 16 << 10;

    /**
     * @param writeMillis for how long a change has waited while no sync ended
     * @param readMillis for how long the oldest read has waited
     * @param work bytes read and written so far, and a fixed amount for each sync
     */
    public record Sample(long writeMillis, long readMillis, long work) {}

    private final Calls changes = new Calls();
    private final Calls reads = new Calls();
    private final LongAdder work = new LongAdder();
    private volatile long now;
    private volatile long syncedAt;

    public WatchedDisk(Disk disk) {
        super(disk);
    }

    /** @param millis the watcher's time, which starts at 0 */
    public Sample sample(long millis) {
        long change = changes.longestWait(millis);
        long write = change >= LARGE_CALL_MILLIS ? change : Math.min(change, millis - syncedAt);
        now = millis;
        return new Sample(write, reads.longestWait(millis), work.sum());
    }

    private void synced() {
        syncedAt = now;
        work.add(SYNC_BYTES);
    }

    private int counted(int bytes) {
        work.add(Math.max(0, bytes));
        return bytes;
    }

    @Override
    public DiskFile open(Path path) throws IOException {
        int slot = changes.begin(now);
        try {
            return new WatchedFile(disk.open(path));
        } finally {
            changes.end(slot);
        }
    }

    @Override
    public DiskFile openRead(Path path) throws IOException {
        int slot = changes.begin(now);
        try {
            return new WatchedFile(disk.openRead(path));
        } finally {
            changes.end(slot);
        }
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        int slot = changes.begin(now);
        try {
            disk.rename(from, to);
        } finally {
            changes.end(slot);
        }
    }

    @Override
    public void forceDirectory(Path directory) throws IOException {
        int slot = changes.begin(now);
        try {
            disk.forceDirectory(directory);
        } finally {
            changes.end(slot);
        }
    }

    /** The caller pauses between the steps, so they count only as progress. */
    @Override
    public void writeBack(Path path, long from, Runnable afterStep) throws IOException {
        disk.writeBack(path, from, () -> {
            synced();
            afterStep.run();
        });
    }

    private final class WatchedFile extends ForwardingFile {
        WatchedFile(DiskFile file) {
            super(file);
        }

        @Override
        public int write(ByteBuffer source, long position) throws IOException {
            int slot = changes.begin(now);
            try {
                return counted(file.write(source, position));
            } finally {
                changes.end(slot);
            }
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            int slot = reads.begin(now);
            try {
                return counted(file.read(target, position));
            } finally {
                reads.end(slot);
            }
        }

        @Override
        public void force() throws IOException {
            int slot = changes.begin(now);
            try {
                file.force();
            } finally {
                changes.end(slot);
                synced();
            }
        }
    }

    /** The calls under way. A slot holds the time at which its call began, plus one, or 0 when it is free. */
    private static final class Calls {
        private static final int SLOTS = 128;

        private final AtomicLongArray slots = new AtomicLongArray(SLOTS);

        /** Returns -1 when all slots hold older calls. */
        int begin(long now) {
            long first = Thread.currentThread().threadId();
            for (int i = 0; i < SLOTS; i++) {
                int slot = Math.floorMod(first + i, SLOTS);
                if (slots.compareAndSet(slot, 0, now + 1)) {
                    return slot;
                }
            }
            return -1;
        }

        void end(int slot) {
            if (slot >= 0) {
                slots.setRelease(slot, 0);
            }
        }

        long longestWait(long now) {
            long longest = 0;
            for (int slot = 0; slot < SLOTS; slot++) {
                long begun = slots.get(slot);
                longest = begun == 0 ? longest : Math.max(longest, now + 1 - begun);
            }
            return longest;
        }
    }
}
