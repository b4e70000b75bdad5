package io.penstock.storage.store;

import io.penstock.storage.DamagedCopyException;
import io.penstock.storage.codec.Bytes;
import io.penstock.storage.file.StoreContext;
import io.penstock.storage.segment.BlockIndex;
import io.penstock.storage.segment.Manifest;
import io.penstock.storage.segment.Outline;
import io.penstock.storage.segment.RecordFormat;
import io.penstock.storage.segment.SegmentFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * One checkpoint of a stream on another replica, addressed by sequence. A method that meets a segment which the source
 * has since dropped throws {@link NoSuchFileException}. For one thread, not the loop.
 */
final class RemoteStream {
    private final StoreContext context;
    private final CheckpointClient client;
    private final String name;
    private final Manifest manifest;
    private final NavigableMap<Long, Manifest.BlockEntry> byLast = new TreeMap<>();
    private final Map<Long, Integer> verdicts = new HashMap<>();
    private SegmentLayout cached;

    /** The outline of the cached segment, if that is hollow. */
    private Outline cachedOutline;

    RemoteStream(StoreContext context, CheckpointClient client, String name, Manifest manifest) {
        this.context = context;
        this.client = client;
        this.name = name;
        this.manifest = manifest;
        manifest.blocks().stream().filter(block -> block.live() > 0).forEach(block -> byLast.put(block.last(), block));
    }

    Manifest manifest() {
        return manifest;
    }

    /** The segments with live messages, in order. */
    Collection<Manifest.BlockEntry> blocks() {
        return byLast.values();
    }

    /** The first segment that ends at or after a sequence, or null. */
    Manifest.BlockEntry blockFrom(long sequence) {
        Map.Entry<Long, Manifest.BlockEntry> found = byLast.ceilingEntry(sequence);
        return found == null ? null : found.getValue();
    }

    /** The ordinal of the first record at or after a sequence. Only a segment with gaps needs its index for that. */
    int ceiling(Manifest.BlockEntry block, long sequence) throws IOException {
        if (sequence <= block.base() || sequence > block.last()) {
            return sequence <= block.base() ? 0 : block.count();
        }
        int delta = (int) (sequence - block.base());
        return block.last() - block.base() + 1 == block.count()
                ? delta
                : layout(block).index().ceiling(delta);
    }

    boolean isLive(long sequence) throws IOException {
        Manifest.BlockEntry block = blockFrom(sequence);
        if (block == null) {
            return false;
        }
        int ordinal = ceiling(block, sequence);
        return ceiling(block, sequence + 1) > ordinal && block.isLive(ordinal);
    }

    /** Counts the live messages between two sequences, both included. */
    long countLive(long first, long last) throws IOException {
        long live = 0;
        for (Manifest.BlockEntry block : byLast.tailMap(first, true).values()) {
            if (block.base() > last) {
                break;
            }
            int from = ceiling(block, first);
            int to = ceiling(block, last + 1);
            live += to - from - SegmentLayout.deleted(block).get(from, to).cardinality();
        }
        return live;
    }

    /** Estimates the bytes that a copy takes for the live messages between two sequences; 0 only if there are none. */
    long fileBytes(long first, long last) throws IOException {
        long bytes = 0;
        for (Manifest.BlockEntry block : byLast.tailMap(first, true).values()) {
            if (block.base() > last) {
                break;
            }
            int from = ceiling(block, first);
            int to = ceiling(block, last + 1);
            if (SegmentLayout.deleted(block).nextClearBit(from) < to) {
                bytes += Math.max(1, (long) block.fileBytes() * (to - from) / block.count());
            }
        }
        return bytes;
    }

    /** The newest live message up to a sequence; 0 when there is none. */
    long lastLive(long sequence) throws IOException {
        for (Manifest.BlockEntry block : byLast.descendingMap().values()) {
            int end = ceiling(block, sequence + 1);
            int ordinal = end == 0 ? -1 : SegmentLayout.deleted(block).previousClearBit(end - 1);
            if (ordinal >= 0) {
                return layout(block).sequence(ordinal);
            }
        }
        return 0;
    }

    SegmentLayout layout(Manifest.BlockEntry block) throws IOException {
        if (cached != null && cached.entry().id() == block.id()) {
            return cached;
        }
        if (block.hollow()) {
            cachedOutline = fetchOutline(block);
            cached = new SegmentLayout(block, cachedOutline.index());
        } else {
            BlockIndex index = fetchIndex(block);
            cached = new SegmentLayout(block, index != null ? index : indexFromRecords(block));
        }
        return cached;
    }

    /** Null when it is missing or damaged. */
    private BlockIndex fetchIndex(Manifest.BlockEntry block) throws IOException {
        byte[] encoded = block.index().length > 0
                ? block.index()
                : client.readIfPresent(name + "/" + SegmentFiles.indexName(block.id()));
        return BlockIndex.decode(encoded, manifest.incarnation(), block.id(), block.count());
    }

    /** The end of the last hollow segment, or 0. The checkpoint knows the objects of all messages up to there. */
    long hollowEnd() {
        return blocks().stream()
                .filter(Manifest.BlockEntry::hollow)
                .mapToLong(Manifest.BlockEntry::last)
                .max()
                .orElse(0);
    }

    Outline outline(Manifest.BlockEntry hollow) throws IOException {
        layout(hollow);
        return cachedOutline;
    }

    private Outline fetchOutline(Manifest.BlockEntry block) throws IOException {
        IOException failure = new IOException(fileOf(block) + " did not arrive as it is at its source");
        for (String copy : block.dataNames()) {
            try {
                byte[] encoded = client.read(name + "/" + copy);
                if (Outline.isOutlineOf(encoded, manifest.incarnation(), block.id(), block.count())) {
                    return Outline.decode(encoded, block.base());
                }
            } catch (IOException e) {
                failure = e;
            }
        }
        int verdict = verdict(block);
        if (verdict == CheckpointServer.SOUND) {
            throw failure;
        }
        BlockIndex index = verdict == CheckpointServer.UNMENDABLE ? fetchIndex(block) : null;
        if (index == null) {
            throw new DamagedCopyException(fileOf(block), "neither copy of the outline can be read");
        }
        return Outline.withoutTimes(block.base(), index, block.length(), block.lastTimestamp());
    }

    /** The time of a live message; -1 when it is damaged. */
    long time(long sequence) throws IOException {
        Manifest.BlockEntry block = blockFrom(sequence);
        SegmentLayout layout = layout(block);
        int ordinal = ceiling(block, sequence);
        if (block.hollow()) {
            return outline(block).time(ordinal);
        }
        byte[] bytes = read(block, layout.position(ordinal), layout.position(ordinal + 1));
        return SegmentLayout.time(bytes, RecordFormat.FILE_HEADER, -1);
    }

    private BlockIndex indexFromRecords(Manifest.BlockEntry block) throws IOException {
        byte[] bytes = read(block, RecordFormat.FILE_HEADER, block.length());
        BlockIndex index = new BlockIndex();
        for (int at = RecordFormat.FILE_HEADER;
                SegmentLayout.isIntact(bytes, at);
                at += RecordFormat.length(bytes, at)) {
            index.add(
                    (int) (RecordFormat.sequence(bytes, at) - block.base()),
                    at << 1 | (RecordFormat.headersLength(bytes, at) > 0 ? 1 : 0),
                    RecordFormat.erased(bytes, at) ? null : RecordFormat.subject(bytes, at));
        }
        if (index.count() != block.count()) {
            verdict(block);
            throw new DamagedCopyException(fileOf(block), "neither its index nor all its records can be read");
        }
        return index;
    }

    /** A segment's header and its bytes between two positions. What is damaged at the source may come as zeros. */
    byte[] read(Manifest.BlockEntry block, int from, int to) throws IOException {
        byte[] bytes = new byte[RecordFormat.FILE_HEADER + to - from];
        try (InputStream in = client.open(fileOf(block) + ":" + from + ":" + to + CheckpointServer.RANGE)) {
            in.readNBytes(bytes, 0, bytes.length);
        } catch (IOException e) {
            if (verdict(block) == CheckpointServer.SOUND) {
                throw e;
            }
        }
        if (RecordFormat.isOtherFileHeader(bytes, RecordFormat.fileHeader(manifest.incarnation(), block.id()))) {
            Arrays.fill(bytes, (byte) 0);
        }
        return bytes;
    }

    /** Has the source verify a segment, so that it finds damage too. */
    int verdict(Manifest.BlockEntry block) throws IOException {
        return client.read(fileOf(block) + CheckpointServer.VERDICT)[0];
    }

    /** Whether the source can read all its messages between two sequences. It verifies each of its segments once. */
    boolean isSound(long first, long last) throws IOException {
        try {
            for (Manifest.BlockEntry block : byLast.tailMap(first, true).values()) {
                if (block.base() > last) {
                    break;
                }
                if (!verdicts.containsKey(block.id())) {
                    verdicts.put(block.id(), verdict(block));
                }
                if (verdicts.get(block.id()) != CheckpointServer.SOUND) {
                    return false;
                }
            }
            return true;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** Whether the source has a segment of the same number and the same bytes. */
    boolean hasEqualFile(Manifest.BlockEntry own, Path file) throws IOException {
        Manifest.BlockEntry block = byLast.get(own.last());
        if (block == null
                || block.id() != own.id()
                || block.fileBytes() != own.fileBytes()
                || !SegmentLayout.deleted(block).equals(SegmentLayout.deleted(own))) {
            return false;
        }
        byte[] there = client.readIfPresent(fileOf(block) + ":" + block.fileBytes() + CheckpointServer.CHECKSUM);
        return there != null && Bytes.getLong(there, 0) == StoreFiles.checksum(context, file, own.fileBytes());
    }

    String fileOf(Manifest.BlockEntry block) {
        return name + "/" + block.segmentName();
    }
}
