package io.penstock.storage.file;

import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The files that a store no longer needs. Each is deleted once a checkpoint without it is durable and no frozen state
 * reads it. Owned by the loop, but where a method says otherwise.
 */
final class ObsoleteFiles {
    /** For the next checkpoint to delete. */
    private final List<Path> gone = new ArrayList<>();

    /** Gone but for those who read a frozen state. */
    private final List<Path> kept = new ArrayList<>();

    /** Sequences erased while frozen states are read. */
    private final Set<Long> erasedWhileRead = ConcurrentHashMap.newKeySet();

    /** Compressed files to be overwritten before they go: they held what was erased. */
    private final Set<Path> shredding = ConcurrentHashMap.newKeySet();

    /** How many frozen states are being read. */
    private int readers;

    void dropped(FileBlock block) {
        if (block.erasing) {
            shredding.add(block.path);
        }
        (readers > 0 ? kept : gone).addAll(List.of(block.path, block.indexPath));
    }

    /** Files that no frozen state reads. */
    void add(List<Path> files) {
        gone.addAll(files);
    }

    /** Hands the files to a checkpoint, which adds them again when it fails. */
    List<Path> take() {
        List<Path> taken = List.copyOf(gone);
        gone.clear();
        return taken;
    }

    void addReader() {
        readers++;
    }

    /** Answers whether files can go now. */
    boolean removeReader() {
        if (--readers > 0) {
            return false;
        }
        erasedWhileRead.clear();
        boolean any = gone.addAll(kept);
        kept.clear();
        return any;
    }

    /** A message was erased: whoever reads a frozen state leaves it out, whichever file the state has it in. */
    void noteErased(long sequence) {
        if (readers > 0) {
            erasedWhileRead.add(sequence);
        }
    }

    /** Any thread. */
    boolean wasErased(long sequence) {
        return erasedWhileRead.contains(sequence);
    }

    /** The checkpoint's thread: deletes files that it took. */
    void delete(Disk disk, List<Path> files) throws IOException {
        for (Path path : files) {
            if (disk.exists(path)) {
                if (shredding.contains(path)) {
                    shred(disk, path);
                }
                disk.delete(path);
            }
            shredding.remove(path);
        }
    }

    /** Overwrites a compressed segment that held what was erased. */
    private static void shred(Disk disk, Path path) throws IOException {
        try (DiskFile file = disk.open(path)) {
            byte[] zeros = new byte[64 << 10];
            long size = file.size();
            for (long at = 0; at < size; at += zeros.length) {
                file.writeFully(ByteBuffer.wrap(zeros, 0, (int) Math.min(zeros.length, size - at)), at);
            }
            file.force();
        }
    }
}
