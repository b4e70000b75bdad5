package io.penstock.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

/** A disk that counts the reads of the thread that made it. */
public final class TestingReadCounter extends ForwardingDisk {
    private final Thread owner = Thread.currentThread();
    private final AtomicInteger reads;

    public TestingReadCounter(Disk disk, AtomicInteger reads) {
        super(disk);
        this.reads = reads;
    }

    @Override
    public DiskFile open(Path path) throws IOException {
        return new Counting(disk.open(path));
    }

    @Override
    public DiskFile openRead(Path path) throws IOException {
        return new Counting(disk.openRead(path));
    }

    private final class Counting extends ForwardingFile {
        Counting(DiskFile file) {
            super(file);
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            if (Thread.currentThread().equals(owner)) {
                reads.incrementAndGet();
            }
            return file.read(target, position);
        }
    }
}
