package io.penstock.storage.disk;

import java.io.IOException;
import java.nio.file.Path;

/** A disk for data that is thrown away. It never syncs, so it does not delay the syncs of a real store. */
public final class ScratchDisk extends ForwardingDisk {
    public ScratchDisk(Disk disk) {
        super(disk);
    }

    @Override
    public DiskFile open(Path path) throws IOException {
        return new UnsyncedFile(disk.open(path));
    }

    @Override
    public DiskFile openRead(Path path) throws IOException {
        return new UnsyncedFile(disk.openRead(path));
    }

    @Override
    public void forceDirectory(Path directory) {}

    @Override
    public void writeBack(Path path, long from, Runnable afterStep) {}

    /** Keeps the journal from preallocating files. */
    @Override
    public boolean reusesSpace() {
        return false;
    }

    private static final class UnsyncedFile extends ForwardingFile {
        UnsyncedFile(DiskFile file) {
            super(file);
        }

        @Override
        public void force() {}
    }
}
