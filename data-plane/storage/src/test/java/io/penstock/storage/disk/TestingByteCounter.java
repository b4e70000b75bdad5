package io.penstock.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/** A disk that counts the bytes read and written. */
public class TestingByteCounter extends ForwardingDisk {
    public final AtomicLong read = new AtomicLong();
    public final AtomicLong written = new AtomicLong();

    public TestingByteCounter(Disk disk) {
        super(disk);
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
            int bytes = file.read(target, position);
            read.addAndGet(Math.max(0, bytes));
            return bytes;
        }

        @Override
        public int write(ByteBuffer source, long position) throws IOException {
            int bytes = file.write(source, position);
            written.addAndGet(bytes);
            return bytes;
        }
    }
}
