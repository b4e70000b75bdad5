package io.penstock.storage.store;

import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.file.StoreContext;
import io.penstock.storage.segment.ChunkTable;
import io.penstock.storage.segment.Manifest;
import io.penstock.storage.segment.SegmentFiles;
import io.penstock.storage.subject.RunFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.zip.CRC32C;

/** Knows which files in a store's directory are its own. */
final class StoreFiles {
    private static final int PIECE = 256 << 10;

    private StoreFiles() {}

    /** Removes segments and temporary files that the manifest does not speak of; others are left alone. */
    static void removeLeftovers(StoreContext context, Path directory, Manifest manifest) throws IOException {
        Set<String> known = new HashSet<>();
        known.add(Manifest.NAME);
        known.add(Manifest.COPY);
        known.add(SegmentFiles.ERASED);
        known.add(SegmentFiles.DIVERGED);
        for (Manifest.BlockEntry block : manifest.blocks()) {
            known.addAll(block.fileNames());
        }
        for (String name : context.disk.list(directory)) {
            // The subject index and the manifest writer decide about their own files.
            if (!known.contains(name) && !RunFiles.isOne(name) && !ChunkTable.isChunkFile(name)) {
                removeLeftover(context, directory.resolve(name));
            }
        }
    }

    /** Removes a file that only a checkpoint that never came about would have made known. */
    static void removeLeftover(StoreContext context, Path path) throws IOException {
        String name = path.getFileName().toString();
        boolean ours = SegmentFiles.isOne(name)
                || RunFiles.isOne(name)
                || ChunkTable.isChunkFile(name)
                || name.equals(Manifest.NAME + Manifest.TEMPORARY)
                || name.equals(Manifest.COPY + Manifest.TEMPORARY)
                || name.equals(SegmentFiles.ERASED)
                || name.equals(SegmentFiles.DIVERGED);
        if (ours && !context.disk.isDirectory(path)) {
            context.disk.delete(path);
        } else {
            context.events.unknown(path.toString(), "not a file of the store; left alone");
        }
    }

    /** Checksum of the first bytes of a file; -1 when it is shorter. */
    static long checksum(StoreContext context, Path path, long length) throws IOException {
        if (!context.disk.exists(path)) {
            throw new NoSuchFileException(path.toString());
        }
        CRC32C crc = new CRC32C();
        try (DiskFile file = context.disk.openRead(path)) {
            ByteBuffer piece = ByteBuffer.allocate(PIECE);
            for (long at = 0; at < length; ) {
                piece.clear().limit((int) Math.min(PIECE, length - at));
                int read = file.readUpTo(piece, at);
                if (read == 0) {
                    return -1;
                }
                crc.update(piece.flip());
                at += read;
            }
        }
        return crc.getValue();
    }

    static void deleteTree(StoreContext context, Path directory) throws IOException {
        if (!context.disk.isDirectory(directory)) {
            return;
        }
        for (String name : context.disk.list(directory)) {
            Path path = directory.resolve(name);
            if (context.disk.isDirectory(path)) {
                deleteTree(context, path);
            } else {
                context.disk.delete(path);
            }
        }
        context.disk.delete(directory);
    }
}
