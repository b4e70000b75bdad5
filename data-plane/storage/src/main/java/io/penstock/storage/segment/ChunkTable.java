package io.penstock.storage.segment;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.DiskFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Version 3 of a manifest file: a list of chunks that, joined, are an encoded {@link Manifest} with its own checksum. The
 * chunks of {@code manifest} are in {@code manifest.<number>}, and those of its copy in {@code manifest.copy.<number>}.
 *
 * <pre>
 * int "PMAN", int 3, long number of the chunk file, long its length, int chunks,
 * chunks x (16 bytes of SHA-256, long offset, int length), int CRC32C
 * </pre>
 */
public record ChunkTable(long fileNumber, long fileBytes, List<Chunk> chunks) {
    private static final int VERSION = 3;

    record Digest(long high, long low) {}

    record Chunk(Digest digest, long offset, int length) {}

    /** Whether a file of this name holds chunks. */
    public static boolean isChunkFile(String name) {
        return hasNumber(name, Manifest.NAME + ".") || hasNumber(name, Manifest.COPY + ".");
    }

    private static boolean hasNumber(String name, String prefix) {
        return name.startsWith(prefix) && SegmentFiles.numberOf(name.substring(prefix.length()), "") > 0;
    }

    /** The chunk file that belongs to one of the two manifest files. */
    public Path chunkFile(Path manifest) {
        return manifest.resolveSibling(manifest.getFileName() + "." + SegmentFiles.name(fileNumber, ""));
    }

    /** Reads the manifest from its chunks; null when their file is missing, short or damaged. */
    public Manifest read(Disk disk, Path manifest) throws IOException {
        byte[] bytes = new byte[chunks.stream().mapToInt(Chunk::length).sum()];
        try (DiskFile file = disk.openRead(chunkFile(manifest))) {
            int at = 0;
            for (Chunk chunk : chunks) {
                file.readFully(ByteBuffer.wrap(bytes, at, chunk.length).slice(), chunk.offset);
                at += chunk.length;
            }
        } catch (NoSuchFileException | EOFException e) {
            return null;
        }
        return Manifest.decode(bytes);
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter(1024).int32(Manifest.MAGIC).int32(VERSION);
        out.int64(fileNumber).int64(fileBytes).int32(chunks.size());
        for (Chunk chunk : chunks) {
            out.int64(chunk.digest.high).int64(chunk.digest.low);
            out.int64(chunk.offset).int32(chunk.length);
        }
        return out.toBytesWithChecksum();
    }

    /** Decodes a manifest file; null when it is damaged or of another version. */
    public static ChunkTable decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        if (bytes.length < 12
                || in.int32() != Manifest.MAGIC
                || in.int32() != VERSION
                || !ByteReader.checksumMatches(bytes)) {
            return null;
        }
        long fileNumber = in.int64();
        long fileBytes = in.int64();
        List<Chunk> chunks = new ArrayList<>();
        for (int left = in.int32(); left > 0; left--) {
            chunks.add(new Chunk(new Digest(in.int64(), in.int64()), in.int64(), in.int32()));
        }
        return new ChunkTable(fileNumber, fileBytes, chunks);
    }
}
