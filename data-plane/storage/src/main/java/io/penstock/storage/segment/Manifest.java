package io.penstock.storage.segment;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A checkpoint of a file store: which segments, how far each counts, what is deleted in them, and the state machine's
 * attachment. Two copies are kept, so that one damaged file loses nothing.
 *
 * <pre>
 * int "PMAN", int version, long generation, long incarnation, text account, text stream,
 * long applied index, bytes attachment,
 * long last sequence, long last time, long next segment, int segments,
 * segments x (long number, long first sequence, long last sequence, int records, int bytes of the file,
 *   int live records, long live bytes, long first time, long last time, int 1 if sealed + 2 if erasing + 4 if hollow,
 *   from version 2: int bytes of the compressed file or of the hollow files, 0 for a plain segment,
 *   int words and words x long of the bitmap of deleted records, bytes index or none),
 * int CRC32C
 * </pre>
 *
 * <p>Version 2 is written when a segment is compressed, so that a server that knows version 1 leaves such a stream alone.
 * Version 4 does the same for a hollow segment. A large manifest is stored in chunks; see {@link ChunkTable}.
 *
 * @param generation rises with each checkpoint
 * @param nextBlock number of the next segment
 */
public record Manifest(
        long generation,
        long incarnation,
        String account,
        String stream,
        long appliedIndex,
        byte[] attachment,
        long lastSequence,
        long lastTimestamp,
        long nextBlock,
        List<BlockEntry> blocks) {
    public static final String NAME = "manifest";
    public static final String COPY = "manifest.copy";
    public static final String TEMPORARY = ".new";
    static final int MAGIC = 0x4e414d50;
    private static final int VERSION = 1;
    private static final int VERSION_PACKED = 2;
    private static final int VERSION_HOLLOW = 4;
    private static final int SEALED = 1;
    private static final int ERASING = 2;
    private static final int HOLLOW = 4;

    /**
     * A segment.
     *
     * @param length plain bytes
     * @param packed bytes of the compressed file, or of all files of a hollow segment; 0 when the segment is plain
     * @param erasing whether a message was erased that the compressed file still has, so that it must be written anew
     * @param hollow whether the records are archived, and an {@link Outline} stands for them
     * @param deleted bitmap, null when nothing is deleted
     * @param index encoded {@link BlockIndex} of a segment that has no index file; empty otherwise
     */
    public record BlockEntry(
            long id,
            long base,
            long last,
            int count,
            int length,
            int live,
            long liveBytes,
            long firstTimestamp,
            long lastTimestamp,
            boolean sealed,
            int packed,
            boolean erasing,
            boolean hollow,
            long[] deleted,
            byte[] index) {
        public boolean isPacked() {
            return packed > 0 && !hollow;
        }

        public String segmentName() {
            return hollow ? SegmentFiles.name(id, SegmentFiles.OUTLINE) : SegmentFiles.name(id, isPacked());
        }

        /** The segment file, or both copies of the outline. */
        public List<String> dataNames() {
            return hollow ? SegmentFiles.outlineNames(id) : List.of(segmentName());
        }

        /** The same and the index. */
        public List<String> fileNames() {
            List<String> names = new ArrayList<>(dataNames());
            names.add(SegmentFiles.indexName(id));
            return names;
        }

        /** Bytes of the file. */
        public int fileBytes() {
            return packed > 0 ? packed : length;
        }

        public boolean isLive(int ordinal) {
            return deleted == null || (deleted[ordinal >>> 6] & (1L << ordinal)) == 0;
        }

        public BlockEntry with(byte[] newIndex) {
            return with(packed, newIndex);
        }

        private BlockEntry with(int newPacked, byte[] newIndex) {
            return new BlockEntry(
                    id,
                    base,
                    last,
                    count,
                    length,
                    live,
                    liveBytes,
                    firstTimestamp,
                    lastTimestamp,
                    sealed,
                    newPacked,
                    erasing,
                    hollow,
                    deleted,
                    newIndex);
        }
    }

    public Manifest with(List<BlockEntry> newBlocks) {
        return with(attachment, newBlocks);
    }

    public Manifest with(byte[] newAttachment, List<BlockEntry> newBlocks) {
        return new Manifest(
                generation,
                incarnation,
                account,
                stream,
                appliedIndex,
                newAttachment,
                lastSequence,
                lastTimestamp,
                nextBlock,
                newBlocks);
    }

    public byte[] encode() {
        byte[][] parts = encodeParts();
        ByteWriter out = new ByteWriter(
                Arrays.stream(parts).mapToInt(part -> part.length).sum());
        for (byte[] part : parts) {
            out.raw(part, 0, part.length);
        }
        return out.array();
    }

    /** The file's bytes in order. The attachment, which may be large, is a part by itself and is not copied. */
    public byte[][] encodeParts() {
        boolean hollow = blocks.stream().anyMatch(BlockEntry::hollow);
        boolean packed = hollow || blocks.stream().anyMatch(BlockEntry::isPacked);
        ByteWriter out = new ByteWriter(1024);
        out.int32(MAGIC)
                .int32(hollow ? VERSION_HOLLOW : packed ? VERSION_PACKED : VERSION)
                .int64(generation)
                .int64(incarnation);
        out.text32(account).text32(stream).int64(appliedIndex).int32(attachment.length);
        byte[] head = out.toBytes();
        out.clear();
        out.int64(lastSequence).int64(lastTimestamp).int64(nextBlock).int32(blocks.size());
        for (BlockEntry block : blocks) {
            out.int64(block.id).int64(block.base).int64(block.last);
            out.int32(block.count).int32(block.length).int32(block.live).int64(block.liveBytes);
            out.int64(block.firstTimestamp).int64(block.lastTimestamp);
            out.int32((block.sealed ? SEALED : 0) | (block.erasing ? ERASING : 0) | (block.hollow ? HOLLOW : 0));
            if (packed) {
                out.int32(block.packed);
            }
            // The bitmap may be longer than the records known when it was frozen.
            int words = block.deleted == null ? 0 : Math.min(block.deleted.length, (block.count + 63) >>> 6);
            out.int32(words);
            for (int i = 0; i < words; i++) {
                out.int64(block.deleted[i]);
            }
            out.block32(block.index);
        }
        CRC32C crc = new CRC32C();
        crc.update(head);
        crc.update(attachment);
        crc.update(out.array(), 0, out.length());
        return new byte[][] {head, attachment, out.int32((int) crc.getValue()).toBytes()};
    }

    /** Decodes; null when it is damaged. */
    public static Manifest decode(byte[] bytes) {
        if (bytes.length < 8 || !ByteReader.checksumMatches(bytes)) {
            return null;
        }
        ByteReader in = new ByteReader(bytes);
        if (in.int32() != MAGIC) {
            return null;
        }
        int version = in.int32();
        if (version != VERSION && version != VERSION_PACKED && version != VERSION_HOLLOW) {
            return null;
        }
        long generation = in.int64();
        long incarnation = in.int64();
        String account = in.text32();
        String stream = in.text32();
        long appliedIndex = in.int64();
        byte[] attachment = in.block32();
        long lastSequence = in.int64();
        long lastTimestamp = in.int64();
        long nextBlock = in.int64();
        int count = in.int32();
        List<BlockEntry> blocks = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            blocks.add(decodeBlock(in, version));
        }
        return new Manifest(
                generation,
                incarnation,
                account,
                stream,
                appliedIndex,
                attachment,
                lastSequence,
                lastTimestamp,
                nextBlock,
                blocks);
    }

    private static BlockEntry decodeBlock(ByteReader in, int version) {
        long id = in.int64();
        long base = in.int64();
        long last = in.int64();
        int count = in.int32();
        int length = in.int32();
        int live = in.int32();
        long liveBytes = in.int64();
        long firstTimestamp = in.int64();
        long lastTimestamp = in.int64();
        int flags = in.int32();
        int packed = version >= VERSION_PACKED ? in.int32() : 0;
        int words = in.int32();
        long[] deleted = words == 0 ? null : new long[(count + 63) >>> 6];
        for (int i = 0; i < words; i++) {
            deleted[i] = in.int64();
        }
        return new BlockEntry(
                id,
                base,
                last,
                count,
                length,
                live,
                liveBytes,
                firstTimestamp,
                lastTimestamp,
                (flags & SEALED) != 0,
                packed,
                (flags & ERASING) != 0,
                (flags & HOLLOW) != 0,
                deleted,
                in.block32());
    }
}
