package io.penstock.storage.file;

import io.penstock.storage.block.Block;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The files that a store no longer needs. Each is deleted once a checkpoint without it is durable and no frozen state
 * reads it. Owned by the loop, but where a method says otherwise.
 */
final class ObsoleteFiles {
    /** What one frozen state reads. */
    static final class Reader {
        private final Set<Block> blocks;
        private final boolean wholeStream;
        private final Set<Long> erased = ConcurrentHashMap.newKeySet();

        private Reader(List<Block> blocks, boolean wholeStream) {
            this.blocks = new HashSet<>(blocks);
            this.wholeStream = wholeStream;
        }

        /** Whether a message was erased since the freeze. Any thread. */
        boolean wasErased(long sequence) {
            return !erased.isEmpty() && erased.contains(sequence);
        }
    }

    /** For the next checkpoint to delete. */
    private final List<Path> gone = new ArrayList<>();

    /** Gone but for those who read a frozen state. */
    private final List<FileBlock> kept = new ArrayList<>();

    /** Compressed files to be overwritten before they go: they held what was erased. */
    private final Set<Path> shredding = ConcurrentHashMap.newKeySet();

    /** The segments among the files that wait for a checkpoint, also while one has taken them. */
    private final Map<Path, LocalSegments.Segment> dropped = new ConcurrentHashMap<>();

    /** Files that made room for a copy, although the store may still list their messages. */
    private final Set<Path> givenUp = ConcurrentHashMap.newKeySet();

    private final List<Reader> readers = new ArrayList<>();

    void dropped(FileBlock block) {
        if (block.erasing && !(block instanceof HollowBlock)) {
            shredding.add(block.path);
        }
        if (!letGo(block)) {
            kept.add(block);
        }
    }

    private boolean letGo(FileBlock block) {
        if (readers.stream().anyMatch(reader -> reader.blocks.contains(block))) {
            return false;
        }
        if (LocalSegments.mayGiveUp(block)) {
            dropped.put(block.path, LocalSegments.Segment.of(block));
        }
        return gone.addAll(block.files());
    }

    List<LocalSegments.Segment> droppedSegments() {
        return List.copyOf(dropped.values());
    }

    void giveUp(Path segment) {
        givenUp.add(segment);
    }

    boolean isGivenUp(Path segment) {
        return givenUp.contains(segment);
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

    Reader addReader(List<Block> blocks, boolean wholeStream) {
        readers.add(new Reader(blocks, wholeStream));
        return readers.getLast();
    }

    /** Answers whether files can go now. */
    boolean removeReader(Reader reader) {
        return readers.remove(reader) && kept.removeIf(this::letGo);
    }

    boolean hasReaderOfWholeStream() {
        return readers.stream().anyMatch(reader -> reader.wholeStream);
    }

    /** A message was erased: whoever reads a frozen state leaves it out, whichever file the state has it in. */
    void noteErased(long sequence) {
        readers.forEach(reader -> reader.erased.add(sequence));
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
            dropped.remove(path);
            givenUp.remove(path);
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
