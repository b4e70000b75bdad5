package io.penstock.storage.store;

import io.penstock.storage.CorruptRecordException;
import io.penstock.storage.DamagedCopyException;
import io.penstock.storage.codec.Bytes;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.disk.DiskStreams;
import io.penstock.storage.file.CopiedSubjects;
import io.penstock.storage.file.StoreContext;
import io.penstock.storage.segment.Manifest;
import io.penstock.storage.segment.SegmentFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Brings the files of one stream from another node into a directory, and verifies every message in them. Of a segment
 * that is damaged the source is asked, so that it finds the damage too. Not on the loop.
 */
final class StreamFetch {
    private static final int PIECE = 256 << 10;

    /** Damage that came with a copy, in a file of this name among the streams. */
    record Damage(String file, SegmentCheck.Flaw flaw) {}

    private final StoreContext context;
    private final StoreTransfer.Source source;
    private final StoreTransfer.Purpose purpose;
    private final String name;
    private final Manifest manifest;
    private final Path own;
    private final Path target;
    private final Map<Long, Manifest.BlockEntry> ownBlocks = new TreeMap<>();
    private final List<Damage> damage = new ArrayList<>();

    /**
     * @param name where the stream lies among the streams
     * @param own where this node has it, if it does
     */
    StreamFetch(
            StoreContext context,
            StoreTransfer.Source source,
            StoreTransfer.Purpose purpose,
            String name,
            Manifest manifest,
            Path own,
            Path target) {
        this.context = context;
        this.source = source;
        this.purpose = purpose;
        this.name = name;
        this.manifest = manifest;
        this.own = own;
        this.target = target;
    }

    /** Fetches; durable when it returns, with the manifest of the copy. */
    byte[] run() throws IOException {
        context.disk.createDirectories(target);
        readOwnBlocks();
        List<Manifest.BlockEntry> blocks = new ArrayList<>();
        for (Manifest.BlockEntry block : manifest.blocks()) {
            blocks.add(segment(block));
        }
        Manifest copied = manifest.with(blocks);
        CopiedSubjects.build(context, target, copied);
        byte[] bytes = copied.encode();
        context.disk.writeForced(target.resolve(Manifest.COPY), bytes);
        context.disk.writeForced(target.resolve(Manifest.NAME), bytes);
        context.disk.forceDirectory(target);
        return bytes;
    }

    /** What was taken though it is damaged, since no replica at hand has it sound. */
    List<Damage> damage() {
        return damage;
    }

    private void readOwnBlocks() {
        try {
            ManifestFile file = context.disk.isDirectory(own) ? ManifestFile.read(context, own) : null;
            if (file != null) {
                file.manifest().blocks().forEach(block -> ownBlocks.put(block.id(), block));
            }
        } catch (IOException | CorruptRecordException e) {
            context.events.damaged(own.toString(), 0, "nothing of it is used for a copy: " + e.getMessage());
        }
    }

    /** Brings a segment and its index; answers what the copy's manifest says of it. */
    private Manifest.BlockEntry segment(Manifest.BlockEntry block) throws IOException {
        String segment = block.segmentName();
        boolean reuse = same(block, ownBlocks.get(block.id())) && sameBytes(segment, block.fileBytes());
        IOException unread = null;
        try {
            fetchFile(segment, block.fileBytes(), reuse);
        } catch (IOException e) {
            // Gone in good order, or lost: only the source can tell.
            unread = e;
        }
        if (block.sealed()) {
            fetchIndex(SegmentFiles.indexName(block.id()), reuse);
        }
        SegmentCheck check = SegmentCheck.of(context, target, manifest.incarnation(), block);
        if (check.flaw() == null && unread == null) {
            return block;
        }
        int verdict = verdict(segment);
        if (verdict == StoreTransfer.SOUND || check.flaw() == null) {
            throw unread != null
                    ? unread
                    : new IOException(name + "/" + segment + " did not arrive as it is at its source: "
                            + check.flaw().detail());
        }
        return mend(block, check, verdict == StoreTransfer.UNMENDABLE);
    }

    /** Fills in what this node has; refuses what stays damaged, unless nothing better is to be had. */
    private Manifest.BlockEntry mend(Manifest.BlockEntry block, SegmentCheck check, boolean unmendable)
            throws IOException {
        if (purpose != StoreTransfer.Purpose.REPLACE && check.knowsWhatIsLost()) {
            for (Manifest.BlockEntry here : ownBlocks.values()) {
                if (!check.complete() && here.base() <= block.last() && here.last() >= block.base()) {
                    check.takeFrom(SegmentCheck.of(context, own, manifest.incarnation(), here));
                }
            }
        }
        // What is compressed cannot be changed in place; the store compresses it again.
        Manifest.BlockEntry plain = block.plain();
        if (!check.complete()) {
            if (!unmendable || purpose == StoreTransfer.Purpose.MEND) {
                throw new DamagedCopyException(
                        name + "/" + block.segmentName(), check.flaw().detail());
            }
            damage.add(new Damage(name + "/" + plain.segmentName(), check.flaw()));
        }
        if (block.isPacked() && context.disk.exists(target.resolve(block.segmentName()))) {
            context.disk.delete(target.resolve(block.segmentName()));
        }
        context.disk.writeForced(target.resolve(plain.segmentName()), check.bytes());
        return plain;
    }

    /** Has the source verify its segment; fails as for a missing file when that is in no checkpoint any more. */
    private int verdict(String segment) throws IOException {
        try (InputStream in = source.open(name + "/" + segment + StoreTransfer.VERDICT)) {
            return in.read();
        }
    }

    private static boolean same(Manifest.BlockEntry a, Manifest.BlockEntry b) {
        return b != null
                && a.sealed()
                && b.sealed()
                && a.base() == b.base()
                && a.last() == b.last()
                && a.count() == b.count()
                && a.length() == b.length()
                && a.packed() == b.packed()
                && a.firstTimestamp() == b.firstTimestamp()
                && a.lastTimestamp() == b.lastTimestamp();
    }

    private boolean sameBytes(String segment, long length) {
        try {
            long here = StoreFiles.checksum(context, own.resolve(segment), length);
            try (InputStream in = source.open(name + "/" + segment + ":" + length + StoreTransfer.CHECKSUM)) {
                byte[] there = in.readNBytes(8);
                return there.length == 8 && here >= 0 && Bytes.getLong(there, 0) == here;
            }
        } catch (IOException e) {
            // It is fetched then, which tells what is wrong and where.
            return false;
        }
    }

    private void fetchIndex(String index, boolean reuse) throws IOException {
        try {
            fetchFile(index, -1, reuse);
        } catch (NoSuchFileException e) {
            // An index is made anew from the records.
        }
    }

    /** Brings a file, {@code length} bytes of it or all when that is -1; one that is here already stays. */
    private void fetchFile(String file, long length, boolean reuse) throws IOException {
        Path path = target.resolve(file);
        if (context.disk.exists(path) && hasLength(path, length)) {
            return;
        }
        try (InputStream in = reuse && context.disk.exists(own.resolve(file))
                ? DiskStreams.input(context.disk.openRead(own.resolve(file)))
                : source.open(name + "/" + file)) {
            write(path, in, length, name + "/" + file);
        }
    }

    private boolean hasLength(Path path, long length) throws IOException {
        if (length < 0) {
            return true;
        }
        try (DiskFile file = context.disk.openRead(path)) {
            return file.size() == length;
        }
    }

    private void write(Path target, InputStream in, long length, String name) throws IOException {
        byte[] piece = new byte[PIECE];
        long at = 0;
        try (DiskFile out = context.disk.open(target)) {
            out.truncate(0);
            while (length < 0 || at < length) {
                int wanted = length < 0 ? PIECE : (int) Math.min(PIECE, length - at);
                int read = in.readNBytes(piece, 0, wanted);
                if (read == 0) {
                    break;
                }
                out.writeFully(ByteBuffer.wrap(piece, 0, read), at);
                at += read;
            }
            out.force();
        }
        if (length >= 0 && at < length) {
            throw new IOException(name + " has " + at + " bytes at its source, and should have " + length);
        }
    }
}
