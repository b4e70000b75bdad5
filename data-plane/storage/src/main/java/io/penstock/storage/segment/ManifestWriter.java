package io.penstock.storage.segment;

import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.segment.ChunkTable.Chunk;
import io.penstock.storage.segment.ChunkTable.Digest;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes both manifests of one store. Of a large manifest it appends only the chunks that the previous one lacks, and it
 * starts new chunk files when they are mostly garbage. Used by one checkpoint at a time.
 */
public final class ManifestWriter {
    /** A manifest smaller than this many average chunks is written whole, which saves two syncs. */
    private static final int MIN_CHUNKS = 16;

    /** A chunk file is at most this many times as large as its manifest. */
    private static final int MAX_GROWTH = 3;

    private record Content(Digest digest, ByteBuffer bytes) {}

    /** A table, and the chunks that its files lack from {@code offset} on. */
    private record Append(ChunkTable table, long offset, List<ByteBuffer> chunks) {}

    private final Disk disk;
    private final Path directory;
    private final int chunkBytes;

    /** Chunk files that may exist. */
    private final List<Path> chunkFiles = new ArrayList<>();

    /** The chunks that were synced last; null when none may be used again. */
    private volatile ChunkTable durable;

    public ManifestWriter(Disk disk, Path directory, int chunkBytes) {
        this.disk = disk;
        this.directory = directory;
        this.chunkBytes = chunkBytes;
    }

    /** Continues from the table, which may be null, and the files that the store was opened with. */
    public void restore(ChunkTable table, Collection<String> files) {
        durable = table;
        files.stream().filter(ChunkTable::isChunkFile).map(directory::resolve).forEach(chunkFiles::add);
    }

    /** Makes the next write independent of what is on disk. */
    public void rewriteAll() {
        durable = null;
    }

    /** Makes a manifest durable. After a failure or a crash, each file holds this manifest or the one it held before. */
    public void write(Manifest manifest) throws IOException {
        ChunkTable previous = durable;
        durable = null;
        byte[][] parts = manifest.encodeParts();
        long size = Arrays.stream(parts).mapToLong(part -> part.length).sum();
        ChunkTable table = null;
        if (size >= (long) MIN_CHUNKS * chunkBytes) {
            List<Content> contents = split(parts);
            Append append = previous != null && endsAsWritten(previous) ? plan(previous, contents) : null;
            if (append == null || append.table.fileBytes() > MAX_GROWTH * size) {
                append = plan(new ChunkTable(manifest.generation(), 0, List.of()), contents);
                create(append);
            } else {
                append(append);
            }
            table = append.table;
            durable = table;
            parts = new byte[][] {table.encode()};
        }
        for (Path path : manifests()) {
            disk.writeForced(temporary(path), parts);
        }
        for (Path path : manifests()) {
            disk.rename(temporary(path), path);
        }
        disk.forceDirectory(directory);
        List<Path> used = table == null ? List.of() : filesOf(table);
        delete(chunkFiles.stream().filter(path -> !used.contains(path)).toList());
    }

    private List<Path> manifests() {
        return List.of(directory.resolve(Manifest.COPY), directory.resolve(Manifest.NAME));
    }

    private List<Path> filesOf(ChunkTable table) {
        return manifests().stream().map(table::chunkFile).toList();
    }

    private static Path temporary(Path manifest) {
        return manifest.resolveSibling(manifest.getFileName() + Manifest.TEMPORARY);
    }

    private List<Content> split(byte[][] parts) {
        MessageDigest sha256;
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
        List<Content> contents = new ArrayList<>();
        for (byte[] part : parts) {
            int from = 0;
            while (from < part.length) {
                int length = Chunker.end(part, from, chunkBytes) - from;
                sha256.update(part, from, length);
                ByteBuffer hash = ByteBuffer.wrap(sha256.digest());
                Digest digest = new Digest(hash.getLong(), hash.getLong());
                contents.add(new Content(digest, ByteBuffer.wrap(part, from, length)));
                from += length;
            }
        }
        return contents;
    }

    /** False when a file was cut or removed, or has the tail of a checkpoint that a crash interrupted. */
    private boolean endsAsWritten(ChunkTable table) throws IOException {
        for (Path path : filesOf(table)) {
            try (DiskFile file = disk.openRead(path)) {
                if (file.size() != table.fileBytes()) {
                    return false;
                }
            } catch (NoSuchFileException | EOFException e) {
                return false;
            }
        }
        return true;
    }

    private static Append plan(ChunkTable previous, List<Content> contents) {
        Map<Digest, Chunk> stored = new HashMap<>();
        previous.chunks().forEach(chunk -> stored.put(chunk.digest(), chunk));
        List<Chunk> chunks = new ArrayList<>(contents.size());
        List<ByteBuffer> added = new ArrayList<>();
        long end = previous.fileBytes();
        for (Content content : contents) {
            Chunk chunk = stored.get(content.digest);
            if (chunk == null) {
                chunk = new Chunk(content.digest, end, content.bytes.remaining());
                added.add(content.bytes);
                end += chunk.length();
            }
            chunks.add(chunk);
        }
        return new Append(new ChunkTable(previous.fileNumber(), end, chunks), previous.fileBytes(), added);
    }

    private void create(Append append) throws IOException {
        List<Path> files = filesOf(append.table);
        delete(files);
        chunkFiles.addAll(files);
        try {
            append(append);
            disk.forceDirectory(directory);
        } catch (IOException e) {
            // On a full disk, each attempt would otherwise keep the room that the next one needs.
            delete(files);
            throw e;
        }
    }

    private void append(Append append) throws IOException {
        for (Path path : filesOf(append.table)) {
            try (DiskFile file = disk.open(path)) {
                long offset = append.offset;
                for (ByteBuffer chunk : append.chunks) {
                    file.writeFully(chunk.slice(), offset);
                    offset += chunk.remaining();
                }
                file.force();
            }
        }
    }

    private void delete(List<Path> files) throws IOException {
        for (Path path : files) {
            if (disk.exists(path)) {
                disk.delete(path);
            }
            chunkFiles.remove(path);
        }
    }
}
