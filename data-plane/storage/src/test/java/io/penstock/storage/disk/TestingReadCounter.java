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

    private final class Counting implements DiskFile {
        private final DiskFile file;

        Counting(DiskFile file) {
            this.file = file;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            if (Thread.currentThread().equals(owner)) {
                reads.incrementAndGet();
            }
            return file.read(target, position);
        }

        @Override
        public int write(ByteBuffer source, long position) throws IOException {
            return file.write(source, position);
        }

        @Override
        public void force() throws IOException {
            file.force();
        }

        @Override
        public void truncate(long size) throws IOException {
            file.truncate(size);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
