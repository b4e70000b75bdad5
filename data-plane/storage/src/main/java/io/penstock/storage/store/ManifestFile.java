package io.penstock.storage.store;

import io.penstock.storage.CorruptRecordException;
import io.penstock.storage.file.StoreContext;
import io.penstock.storage.segment.ChunkTable;
import io.penstock.storage.segment.Manifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;

/**
 * The newest sound manifest of a directory.
 *
 * @param copyDamaged whether one of the two files must be written again
 * @param chunks the table that both files hold; null when they are whole manifests, differ or are damaged
 */
record ManifestFile(Manifest manifest, boolean copyDamaged, ChunkTable chunks) {
    /** One of the two files. The manifest is null when it is damaged. */
    private record Copy(Manifest manifest, ChunkTable chunks) {}

    /**
     * Reads both copies; null when there is neither. Any thread, also while a checkpoint is written.
     *
     * @throws CorruptRecordException when there is one and none can be read
     */
    static ManifestFile read(StoreContext context, Path directory) throws IOException {
        return read(context, directory, null);
    }

    /** The same, without reading the chunks of {@code known} again, which may be null. */
    static ManifestFile read(StoreContext context, Path directory, ManifestFile known) throws IOException {
        Copy first = readCopy(context, directory.resolve(Manifest.NAME), known);
        Copy second = readCopy(context, directory.resolve(Manifest.COPY), known);
        if (first == null && second == null) {
            return null;
        }
        Manifest main = first == null ? null : first.manifest;
        Manifest copy = second == null ? null : second.manifest;
        if (main == null && copy == null) {
            throw new CorruptRecordException(
                    directory.resolve(Manifest.NAME).toString(),
                    0,
                    "neither the manifest nor its copy can be read; nothing was changed, restore one of them");
        }
        if (main == null || copy == null) {
            return new ManifestFile(main == null ? copy : main, true, null);
        }
        ChunkTable chunks = Objects.equals(first.chunks, second.chunks) ? first.chunks : null;
        return new ManifestFile(copy.generation() > main.generation() ? copy : main, false, chunks);
    }

    /** Null when the file is missing. */
    private static Copy readCopy(StoreContext context, Path path, ManifestFile known) throws IOException {
        byte[] bytes = context.disk.readAll(path);
        while (bytes != null) {
            ChunkTable chunks = ChunkTable.decode(bytes);
            if (chunks != null && known != null && chunks.equals(known.chunks)) {
                return new Copy(known.manifest, chunks);
            }
            Manifest manifest = chunks == null ? Manifest.decode(bytes) : chunks.read(context.disk, path);
            if (manifest != null) {
                return new Copy(manifest, chunks);
            }
            // A checkpoint may have replaced the table and deleted its chunks meanwhile.
            byte[] now = chunks == null ? bytes : context.disk.readAll(path);
            if (Arrays.equals(now, bytes)) {
                report(context, path, chunks);
                return new Copy(null, null);
            }
            bytes = now;
        }
        return null;
    }

    private static void report(StoreContext context, Path path, ChunkTable chunks) {
        if (chunks == null) {
            context.events.damaged(path.toString(), 0, "the manifest's checksum does not match");
        } else {
            context.events.damaged(
                    chunks.chunkFile(path).toString(), 0, "the manifest's chunks are missing or damaged");
        }
        context.damagedFiles.add(path);
    }
}
