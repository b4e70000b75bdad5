package io.penstock.storage.store;

import io.penstock.storage.CorruptRecordException;
import io.penstock.storage.file.StoreContext;
import io.penstock.storage.segment.BlockIndex;
import io.penstock.storage.segment.Manifest;
import io.penstock.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Reads the files that the last checkpoints speak of and verifies every message, beside the loop: what is damaged is
 * found before somebody asks for it.
 */
final class StoreScrub {
    private final StoreContext context;
    private final LongConsumer read;
    private long damaged;

    /** @param read hears of the bytes of each segment, with 0 of each manifest, and may wait */
    StoreScrub(StoreContext context, LongConsumer read) {
        this.context = context;
        this.read = read;
    }

    /** Verifies the streams in these directories; answers how many records and files are damaged. */
    long run(Iterable<Path> directories) throws IOException {
        for (Path directory : directories) {
            try {
                ManifestFile file = ManifestFile.read(context, directory);
                read.accept(0);
                if (file != null) {
                    stream(directory, file.manifest());
                }
            } catch (CorruptRecordException e) {
                // Told by whoever read it.
                damaged++;
            }
        }
        return damaged;
    }

    private void stream(Path directory, Manifest manifest) throws IOException {
        for (Manifest.BlockEntry block : manifest.blocks()) {
            verify(directory, manifest, block);
            verifyIndex(directory, manifest, block);
            read.accept(block.hollow() ? block.fileBytes() : block.length());
        }
    }

    /** A store reads an index only when it needs it, which may be never. */
    private void verifyIndex(Path directory, Manifest manifest, Manifest.BlockEntry block) throws IOException {
        if (block.index().length > 0) {
            return;
        }
        Path path = directory.resolve(SegmentFiles.indexName(block.id()));
        byte[] bytes = SegmentFiles.readOrNull(context.disk, path);
        if (!BlockIndex.isIndexOf(bytes, manifest.incarnation(), block.id(), block.count())
                && context.disk.exists(directory.resolve(block.segmentName()))) {
            damaged++;
            context.events.damaged(path.toString(), 0, "the index cannot be read, found by a scrub");
            context.damagedFiles.add(path);
        }
    }

    /**
     * Verifies one segment.
     *
     * @throws NoSuchFileException when the last checkpoint does not speak of it
     */
    boolean sound(Path segment) throws IOException {
        Path directory = segment.getParent();
        Manifest manifest = manifest(directory);
        for (Manifest.BlockEntry block : manifest == null ? List.<Manifest.BlockEntry>of() : manifest.blocks()) {
            if (directory.resolve(block.segmentName()).equals(segment)) {
                return verify(directory, manifest, block);
            }
        }
        throw new NoSuchFileException(segment.toString());
    }

    /** Reports damage and answers false, unless the block has been compacted or deleted since. */
    private boolean verify(Path directory, Manifest manifest, Manifest.BlockEntry block) throws IOException {
        if (block.hollow()) {
            return verifyOutline(directory, manifest, block);
        }
        SegmentCheck.Flaw flaw = SegmentCheck.of(context, directory, manifest.incarnation(), block)
                .flaw();
        if (flaw == null || isGone(directory, block)) {
            return true;
        }
        damaged++;
        context.events.damaged(
                directory.resolve(block.segmentName()).toString(), flaw.offset(), flaw.detail() + ", found by a scrub");
        return false;
    }

    private boolean verifyOutline(Path directory, Manifest manifest, Manifest.BlockEntry block) throws IOException {
        List<Path> copies = SegmentCheck.damagedOutlines(context, directory, manifest.incarnation(), block);
        if (copies.isEmpty() || isGone(directory, block)) {
            return true;
        }
        for (Path copy : copies) {
            damaged++;
            context.events.damaged(copy.toString(), 0, "the outline cannot be read, found by a scrub");
            context.damagedFiles.add(copy);
        }
        return false;
    }

    private boolean isGone(Path directory, Manifest.BlockEntry block) throws IOException {
        Manifest now = manifest(directory);
        return now == null || now.blocks().stream().noneMatch(b -> b.id() == block.id());
    }

    private Manifest manifest(Path directory) throws IOException {
        ManifestFile file = context.disk.isDirectory(directory) ? ManifestFile.read(context, directory) : null;
        return file == null ? null : file.manifest();
    }
}
