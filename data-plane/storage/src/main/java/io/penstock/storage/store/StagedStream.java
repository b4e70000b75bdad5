package io.penstock.storage.store;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.NoRoomException;
import io.penstock.storage.StorageMetrics;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.file.CopiedSubjects;
import io.penstock.storage.file.StoreContext;
import io.penstock.storage.segment.BlockIndex;
import io.penstock.storage.segment.Manifest;
import io.penstock.storage.segment.Outline;
import io.penstock.storage.segment.PackedOutput;
import io.penstock.storage.segment.RecordFormat;
import io.penstock.storage.segment.SegmentFiles;
import io.penstock.storage.segment.SegmentOutput;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The segments gathered so far for the copy of one stream: hard links to this replica's own, and fetched ones. They
 * are sealed, do not overlap, and have local numbers. Dropping one is always safe, since its range is then fetched.
 *
 * <p>A progress file in the format of a manifest lists them, so that a copy resumes after a restart or with another
 * source. For one thread, not the loop.
 */
final class StagedStream {
    private static final String PROGRESS = ".progress";

    /** Fetched bytes that a crash may cost, in segments. A large stream adds a thousandth of its size. */
    private static final int MAX_UNSAVED_SEGMENTS = 4;

    /** A copy leaves more free than the reserve below which the node refuses publishes. */
    private static final long MAX_RESERVE_BYTES = 512L << 20;

    private final StoreContext context;
    private final Path own;
    private final Path directory;
    private final Path progress;
    private final long incarnation;
    private final NavigableMap<Long, Manifest.BlockEntry> byLast = new TreeMap<>();
    private StoreTransfer.Purpose purpose;

    /** Segments with lower numbers are links. */
    private long firstFetched;

    private long nextNumber;
    private long liveBytes;
    private long unsavedBytes;

    StagedStream(StoreContext context, Path root, Path staging, String name) throws IOException {
        this.context = context;
        this.own = root.resolve(name).normalize();
        this.directory = staging.resolve(name).normalize();
        this.incarnation = StoreNames.incarnation(directory);
        this.progress = staging.resolve(PROGRESS).resolve(StoreNames.suffix(incarnation));
        if (!own.startsWith(root) || !directory.startsWith(staging) || incarnation < 0) {
            throw new IOException(name + " is not the directory of a stream");
        }
    }

    Path own() {
        return own;
    }

    Path directory() {
        return directory;
    }

    Path scratch() {
        return progress.getParent();
    }

    /** Takes up an earlier copy of the same purpose; false when there is none. */
    boolean resume(StoreTransfer.Purpose wanted) throws IOException {
        purpose = wanted;
        Manifest saved = readProgress();
        if (saved == null || !context.disk.isDirectory(directory)) {
            return false;
        }
        ByteReader in = new ByteReader(saved.attachment());
        if (!in.text32().equals(purpose.name())) {
            return false;
        }
        firstFetched = in.int64();
        nextNumber = saved.nextBlock();
        for (Manifest.BlockEntry block : saved.blocks()) {
            // The store may overwrite a file before it deletes it, which the link would show.
            if (isWhole(directory, block) && (!isLink(block) || isWhole(own, block))) {
                put(block);
            }
        }
        StoreFiles.removeLeftovers(context, directory, saved.with(blocks()));
        return true;
    }

    private Manifest readProgress() throws IOException {
        try {
            byte[] bytes = context.disk.readAll(progress);
            return bytes == null ? null : Manifest.decode(bytes);
        } catch (EOFException e) {
            return null;
        }
    }

    /** Starts with no segments. Fetched ones are numbered from {@code firstFree}. */
    void reset(long firstFree) throws IOException {
        delete();
        context.disk.createDirectories(directory);
        context.disk.createDirectories(scratch());
        byLast.clear();
        liveBytes = 0;
        firstFetched = firstFree;
        nextNumber = firstFree;
    }

    void delete() throws IOException {
        if (context.disk.exists(progress)) {
            context.disk.delete(progress);
            context.disk.forceDirectory(scratch());
        }
        StoreFiles.deleteTree(context, directory);
    }

    boolean isLink(Manifest.BlockEntry block) {
        return block.id() < firstFetched;
    }

    private boolean isWhole(Path in, Manifest.BlockEntry block) throws IOException {
        if (block.hollow()) {
            return block.fileNames().stream().map(in::resolve).allMatch(context.disk::exists);
        }
        try (DiskFile file = context.disk.openRead(in.resolve(block.segmentName()))) {
            return file.size() >= block.fileBytes();
        } catch (NoSuchFileException | EOFException e) {
            return false;
        }
    }

    /** Keeps one of this replica's segments, unless its files are incomplete or cannot be linked. */
    void link(Manifest.BlockEntry block) throws IOException {
        if (!isWhole(own, block)) {
            return;
        }
        String index = SegmentFiles.indexName(block.id());
        try {
            for (String name : block.dataNames()) {
                context.disk.link(own.resolve(name), directory.resolve(name));
            }
            if (block.index().length > 0) {
                context.disk.writeForced(directory.resolve(index), block.index());
            } else {
                context.disk.link(own.resolve(index), directory.resolve(index));
            }
            put(SegmentLayout.sealed(block, block.id(), block.packed()));
            unsavedBytes++;
        } catch (FileSystemException | UnsupportedOperationException e) {
            deleteFiles(block);
        }
    }

    long takeNumber() {
        return nextNumber++;
    }

    /** Stores a fetched segment and its index durably. */
    Manifest.BlockEntry write(SegmentLayout layout, byte[] bytes, boolean compress) throws IOException {
        requireRoom(bytes.length);
        long id = layout.entry().id();
        int fileBytes;
        try (DiskFile file = context.disk.open(directory.resolve(SegmentFiles.name(id, compress)))) {
            SegmentOutput out = compress
                    ? new PackedOutput(file, incarnation, id, context.options.blockBytes())
                    : SegmentOutput.plain(file);
            out.write(bytes, bytes.length);
            fileBytes = out.finish();
        }
        context.disk.writeForced(
                directory.resolve(SegmentFiles.indexName(id)), layout.index().encode(incarnation, id));
        return written(SegmentLayout.sealed(layout.entry(), id, compress ? fileBytes : 0));
    }

    /** Stores a hollow segment durably. */
    Manifest.BlockEntry write(Outline outline, long countedBytes) throws IOException {
        requireRoom(outline.index().encodedBytes());
        return written(outline.write(context.disk, directory, incarnation, takeNumber(), countedBytes));
    }

    private void requireRoom(int bytes) throws IOException {
        if (room(context, directory) < bytes) {
            throw new NoRoomException("no room for the copy of " + own);
        }
    }

    /** The bytes that copies may still write to the disk of a directory; negative when it is too full already. */
    static long room(StoreContext context, Path directory) throws IOException {
        long reserve = Math.min(MAX_RESERVE_BYTES, context.disk.totalSpace(directory) / 16);
        return context.disk.usableSpace(directory) - reserve;
    }

    private Manifest.BlockEntry written(Manifest.BlockEntry entry) throws IOException {
        put(entry);
        unsavedBytes += entry.length();
        if (unsavedBytes >= (long) MAX_UNSAVED_SEGMENTS * context.options.segmentBytes() + liveBytes / 1000) {
            save();
        }
        return entry;
    }

    /** Adds an entry, or replaces that of the same segment. */
    void put(Manifest.BlockEntry block) {
        Manifest.BlockEntry before = byLast.put(block.last(), block);
        liveBytes += block.liveBytes() - (before == null ? 0 : before.liveBytes());
    }

    void drop(Manifest.BlockEntry block) throws IOException {
        liveBytes -= byLast.remove(block.last()).liveBytes();
        deleteFiles(block);
    }

    private void deleteFiles(Manifest.BlockEntry block) throws IOException {
        for (String file : block.fileNames()) {
            if (context.disk.exists(directory.resolve(file))) {
                context.disk.delete(directory.resolve(file));
            }
        }
    }

    List<Manifest.BlockEntry> blocks() {
        return List.copyOf(byLast.values());
    }

    /** The first segment that ends at or after a sequence, or null. */
    Manifest.BlockEntry blockFrom(long sequence) {
        Map.Entry<Long, Manifest.BlockEntry> found = byLast.ceilingEntry(sequence);
        return found == null ? null : found.getValue();
    }

    /** Null when the index is damaged. */
    SegmentLayout layout(Manifest.BlockEntry block) throws IOException {
        BlockIndex index = SegmentCheck.index(context, directory, incarnation, block);
        return index == null ? null : new SegmentLayout(block, index);
    }

    /** The time of a record; -1 when it is damaged. */
    long time(SegmentLayout layout, int ordinal) throws IOException {
        Manifest.BlockEntry block = layout.entry();
        if (block.hollow()) {
            byte[] encoded = Outline.read(context.disk, directory, incarnation, block.id(), block.count(), _ -> {});
            return encoded == null ? -1 : Outline.times(encoded)[ordinal];
        }
        Path segment = directory.resolve(layout.entry().segmentName());
        DiskFile file = SegmentFiles.openRead(context.disk, segment, new StorageMetrics());
        try (InputStream in = CheckpointServer.range(file, layout.position(ordinal), layout.position(ordinal + 1))) {
            return SegmentLayout.time(in.readAllBytes(), RecordFormat.FILE_HEADER, -1);
        }
    }

    long liveBytes() {
        return liveBytes;
    }

    /** Writes the progress file if segments were added. */
    void save() throws IOException {
        if (unsavedBytes == 0) {
            return;
        }
        byte[] notes =
                new ByteWriter(32).text32(purpose.name()).int64(firstFetched).toBytes();
        Path temporary = scratch().resolve(progress.getFileName() + Manifest.TEMPORARY);
        context.disk.writeForced(
                temporary, new Manifest(0, incarnation, "", "", 0, notes, 0, 0, nextNumber, blocks()).encode());
        context.disk.rename(temporary, progress);
        unsavedBytes = 0;
    }

    /** Makes the directory a durable store with the state of the source's checkpoint. */
    void finish(Manifest source) throws IOException {
        Manifest copied = new Manifest(
                source.generation(),
                incarnation,
                source.account(),
                source.stream(),
                source.appliedIndex(),
                source.attachment(),
                source.lastSequence(),
                source.lastTimestamp(),
                nextNumber,
                blocks());
        CopiedSubjects.build(context, directory, copied);
        byte[] bytes = copied.encode();
        context.disk.writeForced(directory.resolve(Manifest.COPY), bytes);
        context.disk.writeForced(directory.resolve(Manifest.NAME), bytes);
        context.disk.forceDirectory(directory);
    }
}
