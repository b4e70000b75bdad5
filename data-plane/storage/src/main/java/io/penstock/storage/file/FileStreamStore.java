package io.penstock.storage.file;

import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.ArchivedRanges;
import io.penstock.storage.FrozenMessages;
import io.penstock.storage.ReadFailedException;
import io.penstock.storage.StorageException;
import io.penstock.storage.block.Block;
import io.penstock.storage.block.BlockStore;
import io.penstock.storage.segment.ChunkTable;
import io.penstock.storage.segment.Manifest;
import io.penstock.storage.segment.ManifestWriter;
import io.penstock.storage.segment.RecordFormat;
import io.penstock.storage.subject.FrozenSubjects;
import io.penstock.storage.subject.RunFiles;
import io.penstock.storage.subject.RunList;
import io.penstock.storage.subject.SubjectLevels;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The messages of a stream in segment files of one directory: {@code <number>.seg} with the records, {@code <number>.idx}
 * beside each sealed one, {@code manifest}, {@code manifest.copy} and the {@link RunFiles} of a large subject index. Owned by the loop.
 */
public final class FileStreamStore extends BlockStore {
    /** Bytes the disk may refuse before appending fails; the log should have stopped long before. */
    private static final int MAX_UNFLUSHED = 64 << 20;

    private static final int LARGE_INDEX_BYTES = 128 << 10;

    /** With this many new bytes, a checkpoint is worth its syncs. */
    private static final int WORTH_A_CHECKPOINT_BYTES = 256 << 10;

    /** Heap of a file store beyond that of any store, roughly. */
    private static final int OBJECT_BYTES = 1024;

    /** Where the store's directory is kept. */
    public interface Home {
        /** The store has a checkpoint on disk. Any thread. */
        void checkpointed(FileStreamStore store);

        /** The attachment in the store's manifest; empty when it has none. */
        byte[] attachment(FileStreamStore store) throws IOException;

        /** The store gives up its directory, which stays. */
        void closed(FileStreamStore store);

        /** The store gives up its directory, which goes. */
        void discard(FileStreamStore store) throws IOException;
    }

    final StoreContext context;
    public final Path directory;
    final String account;
    final String stream;
    final long incarnation;
    final Home home;
    final ReadFailures readFailures = new ReadFailures();
    final ObsoleteFiles obsolete = new ObsoleteFiles();
    final ManifestWriter manifests;
    final ArchivedPart archived;

    /** The segment written to, null before the first record. */
    private FileBlock active;

    private long nextBlock = 1;
    private long generation;
    private boolean closed;

    /** Whether segments are compressed once they are sealed. */
    private boolean compresses;

    /** More segments are to be compressed or hollowed than the checkpoint under way could take. */
    private boolean packingLeft;

    private FileCheckpoint checkpoint;

    /** Null once it was handed out or a checkpoint has begun: it may be large. */
    private byte[] attachment = {};

    /** Bytes of the active segment that the node's budget knows of. */
    private long chargedActive;

    /** Written by the thread that writes checkpoints. */
    volatile long checkpointIndex;

    /** Set by {@link #delete} and {@link #close}, seen by a checkpoint on its way. */
    public volatile boolean deleted;

    /** Held while a checkpoint is written. */
    final Object writing = new Object();

    public FileStreamStore(
            StoreContext context, Path directory, String account, String stream, long incarnation, Home home) {
        super(
                context.options.listedMessages(),
                new SubjectLevels(
                        new RunFiles(context.disk, directory, context.memory, context.events), context.handles));
        this.context = context;
        this.directory = directory;
        this.account = account;
        this.stream = stream;
        this.incarnation = incarnation;
        this.home = home;
        this.archived = new ArchivedPart(context.archive, account);
        this.manifests = new ManifestWriter(context.disk, directory, context.options.chunkBytes());
    }

    /**
     * Takes over what a manifest says; the files behind it are opened when they are asked for.
     *
     * @param chunks where the manifest's chunks are; null when it has none or they must be written again
     */
    public void restore(Manifest manifest, ChunkTable chunks, boolean heal) throws IOException {
        Set<String> files = new HashSet<>(context.disk.list(directory));
        manifests.restore(chunks, files);
        generation = manifest.generation();
        nextBlock = manifest.nextBlock();
        attachment = manifest.attachment();
        checkpointIndex = manifest.appliedIndex();
        last = manifest.lastSequence();
        lastTimestamp = manifest.lastTimestamp();
        if (heal) {
            touch();
        }
        try {
            BlockLoader.restoreAll(this, manifest.blocks(), files);
            first = messages == 0 ? last + 1 : blocks.nextLive(0);
            subjects.restore(stamp(checkpointIndex));
        } catch (IOException | RuntimeException e) {
            releaseBlocks();
            throw e;
        }
    }

    /** Makes the subject index durable for the checkpoint that the store was opened from; nothing has changed since. */
    void writeSubjects() throws IOException {
        if (subjects.needsCheckpoint(true)) {
            subjects.freeze(stamp(checkpointIndex), true).write();
        }
    }

    private RunList.Stamp stamp(long appliedIndex) {
        return new RunList.Stamp(incarnation, generation, appliedIndex, last, messages);
    }

    private boolean storesSubjects() {
        return context.options.storesSubjects(blocks.size(), messages);
    }

    /** Adds a block of the manifest that the store is opened from. */
    void restored(FileBlock block) {
        blocks.add(block);
        messages += block.live;
        bytes += block.liveBytes;
        context.usedBytes.add(block.fileBytes());
        archived.added(block);
        if (block.erasing) {
            touch();
        }
        if (!block.sealed) {
            active = block;
        }
    }

    void invalidateSubjects() {
        subjects.invalidate();
    }

    @Override
    public Runnable prefetch(long sequence) {
        Block block = blockOf(sequence);
        if (block instanceof HollowBlock hollow) {
            return hollow.prefetch(sequence);
        }
        return block == null ? null : Prefetch.of(context, (FileBlock) block, sequence);
    }

    @Override
    public void archive(ArchivedRanges ranges) {
        if (archived.update(ranges, this, last)) {
            touch();
        }
    }

    @Override
    public long archivedBytes() {
        return archived.liveBytes();
    }

    @Override
    public long localBytes() {
        return bytes - archived.liveBytes() + archived.hollowFileBytes();
    }

    @Override
    public boolean remove(long sequence, boolean erase) {
        long before = bytes;
        boolean held = super.remove(sequence, erase);
        archived.removed(sequence, before - bytes, erase && held);
        if (erase && held) {
            touch();
        }
        return held;
    }

    @Override
    public long purge(SubjectFilter filter, long belowSequence, long keep) {
        long removed = super.purge(filter, belowSequence, keep);
        if (messages == 0) {
            archived.removedAll();
        }
        return removed;
    }

    @Override
    public long memoryBytes() {
        return OBJECT_BYTES + super.memoryBytes();
    }

    @Override
    public String readFailure() {
        return readFailures.first();
    }

    @Override
    public void retryFailedReads() {
        readFailures.retry();
    }

    /** The bytes that a record of this length counts for. */
    public static long countedBytes(int recordLength, boolean headers) {
        return FileBlock.sizeOf(recordLength, headers);
    }

    @Override
    public long sizeOf(int subjectLength, int headersLength, int payloadLength) {
        return (long) FileBlock.MESSAGE_OVERHEAD
                + subjectLength
                + payloadLength
                + (headersLength > 0 ? FileBlock.HEADERS_OVERHEAD + headersLength : 0);
    }

    @Override
    protected Block blockFor(long sequence, int subjectLength, int bodyLength) {
        if (subjectLength > RecordFormat.MAX_SUBJECT) {
            throw new IllegalArgumentException(
                    "subject of " + subjectLength + " bytes; the most is " + RecordFormat.MAX_SUBJECT);
        }
        int size = RecordFormat.length(subjectLength, 0, bodyLength);
        if (active != null
                && active.count > 0
                && (active.length + (long) size > context.options.segmentBytes()
                        || active.index().encodedBytes() >= FileBlock.MOST_INDEX_BYTES
                        || sequence - active.base >= Block.MAX_SPAN)) {
            FileBlock sealed = seal();
            if (sealed != null && sealed.unflushed() == 0) {
                sealed.writeIndex();
            }
        }
        if (active == null) {
            active = new FileBlock(this, nextBlock++, sequence, false);
            active.begin(incarnation);
            active.lastTimestamp = lastTimestamp;
            context.usedBytes.add(active.length);
            blocks.add(active);
        }
        return active;
    }

    /** Ends the active segment; answers it, or null when nothing in it is held. */
    FileBlock seal() {
        FileBlock sealing = active;
        sealing.flush();
        sealing.sealed = true;
        touch();
        active = null;
        if (sealing.live == 0) {
            dropped(blocks.removeLast());
            return null;
        }
        if (sealing.unflushed() == 0) {
            sealing.tail = null;
        }
        return sealing;
    }

    @Override
    protected boolean takesMore(Block block) {
        return block == active;
    }

    @Override
    protected void keep(
            Block block,
            long sequence,
            long timestampNanos,
            String subject,
            byte[] source,
            int headersOffset,
            int headersLength,
            int payloadOffset,
            int payloadLength) {
        FileBlock target = (FileBlock) block;
        if (target.unflushed() > MAX_UNFLUSHED) {
            throw new StorageException("the disk has taken nothing of " + target.path + " for " + MAX_UNFLUSHED
                    + " bytes; make room or check it");
        }
        int before = target.length;
        target.put(
                sequence, timestampNanos, subject, source, headersOffset, headersLength, payloadOffset, payloadLength);
        context.usedBytes.add(target.length - before);
        // Aligned writes let Linux cache the file in large folios, which nearly halves their cost.
        int boundary = target.length - target.length % context.options.flushBytes();
        if (boundary > before) {
            target.flushTo(boundary, before);
        }
    }

    @Override
    protected void dropped(Block block) {
        FileBlock dropping = (FileBlock) block;
        if (dropping == active) {
            active = null;
        }
        readFailures.dropped(dropping);
        dropping.release();
        context.usedBytes.add(-dropping.fileBytes());
        obsolete.dropped(dropping);
        touch();
        archived.dropped(dropping);
    }

    @Override
    public FrozenMessages freeze() {
        return FrozenFiles.all(this);
    }

    @Override
    public FrozenMessages freeze(long from, long to) {
        return FrozenFiles.range(this, from, to);
    }

    @Override
    public boolean isFrozen() {
        return obsolete.hasReaderOfWholeStream();
    }

    @Override
    public void compress(boolean wanted) {
        if (compresses != wanted) {
            compresses = wanted;
            if (Packing.isDue(this)) {
                touch();
            }
        }
    }

    boolean compresses() {
        return compresses;
    }

    @Override
    public long checkpointIndex() {
        return checkpointIndex;
    }

    @Override
    public byte[] checkpointAttachment() {
        byte[] restored = attachment;
        attachment = null;
        try {
            return restored != null ? restored : home.attachment(this);
        } catch (IOException e) {
            throw new ReadFailedException(directory.resolve(Manifest.NAME).toString(), e);
        }
    }

    @Override
    public boolean dirty() {
        return super.dirty() || hasUpkeep();
    }

    @Override
    public boolean checkpointCanWait() {
        if (checkpointIndex == 0 || isTouched() || hasUpkeep()) {
            return false;
        }
        if (active != null && active.length - active.checkpointed >= WORTH_A_CHECKPOINT_BYTES) {
            return false;
        }
        if (active != null && active.tail.isLarge() && active.flush()) {
            active.tail = new TailBuffer(context.options.tailBytes(), active.length);
        }
        trimActive();
        return !isTouched();
    }

    private boolean hasUpkeep() {
        return packingLeft
                || subjects.needsCheckpoint(storesSubjects())
                || context.damagedFiles.anyIn(directory)
                || (checkpoint != null && (checkpoint.unfinished() || checkpoint.needsSettling()));
    }

    @Override
    public Checkpoint beginCheckpoint(long appliedIndex, byte[] newAttachment) {
        return beginCheckpoint(appliedIndex, () -> newAttachment);
    }

    @Override
    public Checkpoint beginCheckpoint(long appliedIndex, Supplier<byte[]> newAttachment) {
        settleCheckpoint();
        Set<Path> damaged = context.damagedFiles.take(directory);
        if (!damaged.isEmpty()) {
            touch();
            manifests.rewriteAll();
            BlockLoader.repairIndexes(this, damaged);
        }
        FileCheckpoint next = new FileCheckpoint(this);
        generation++;
        for (Block block : blocks) {
            FileBlock file = (FileBlock) block;
            if (!file.flush()) {
                throw new StorageException("cannot write " + file.path + " for a checkpoint");
            }
        }
        if (active != null && archived.covers(active)) {
            seal();
        }
        trimActive();
        for (Block block : blocks) {
            next.freeze((FileBlock) block);
            blocks.recount(block);
        }
        FrozenSubjects frozenSubjects = subjects.freeze(stamp(appliedIndex), storesSubjects());
        obsolete.add(frozenSubjects.obsolete());
        List<Compaction> compactions = Compaction.choose(this);
        Packing packing = Hollowing.choose(this, generation).and(Packing.choose(this, compactions));
        next.compactions(compactions);
        next.packings(packing.chosen());
        packingLeft = packing.more();
        next.begin(
                new Manifest(
                        generation,
                        incarnation,
                        account,
                        stream,
                        appliedIndex,
                        new byte[0],
                        last,
                        lastTimestamp,
                        nextBlock,
                        List.of()),
                newAttachment,
                frozenSubjects,
                obsolete.take());
        attachment = null;
        checkpoint = next;
        clean();
        return next;
    }

    /**
     * Gives up the active segment's tail buffer and index when they are large and the node's budget is exceeded, since
     * the stream may be idle from now on.
     */
    private void trimActive() {
        if (active != null) {
            active.tail.beginRound();
        }
        long tailBytes = active != null && active.tail.isLarge() ? active.tail.memoryBytes() : 0;
        long indexBytes = active == null ? 0 : active.index().memoryBytes();
        boolean largeIndex = indexBytes > LARGE_INDEX_BYTES;
        chargeActive(tailBytes + (largeIndex ? indexBytes : 0));
        if (chargedActive == 0 || !context.memory.activeSegments().exceeded() || !active.flush()) {
            return;
        }
        if (largeIndex) {
            // The checkpoint's thread writes the index.
            seal();
        } else {
            active.tail = new TailBuffer(context.options.tailBytes(), active.length);
        }
        chargeActive(0);
    }

    private void chargeActive(long now) {
        context.memory.activeSegments().change(chargedActive, now);
        chargedActive = now;
    }

    /** Takes the outcome of the checkpoint before: what it made durable, or what is to be done again. */
    private void settleCheckpoint() {
        if (checkpoint == null) {
            return;
        }
        FileCheckpoint done = checkpoint;
        checkpoint = null;
        done.settle();
    }

    void replaceBlocks(List<FileBlock> old, FileBlock replacement) {
        int at = blocks.indexOf(old.getFirst());
        blocks.subList(at, at + old.size()).clear();
        context.usedBytes.add(replacement.fileBytes());
        archived.added(replacement);
        if (replacement.live > 0) {
            blocks.add(at, replacement);
        } else {
            dropped(replacement);
        }
        old.forEach(this::dropped);
        touch();
    }

    long takeBlockNumber() {
        return nextBlock++;
    }

    /** Reads every message and verifies it; damage is reported to the listener. Answers how many are damaged. */
    public long verify() {
        return DamageSearch.count(this);
    }

    @Override
    public boolean isDamaged(long sequence) {
        Block block = blockOf(sequence);
        int ordinal = block == null || archived.covers(block) ? -1 : block.liveOrdinal(sequence);
        if (ordinal < 0) {
            return false;
        }
        if (!((FileBlock) block).isDamaged(ordinal)) {
            DamageSearch.restoreFromMemory((FileBlock) block, ordinal);
            return false;
        }
        requireDirectory();
        return true;
    }

    @Override
    public long[] damagedIn(String segment, int most) {
        return DamageSearch.in(this, segment, most);
    }

    /** Files are not lost while their directory is only renamed or unmounted. */
    void requireDirectory() {
        if (!context.disk.isDirectory(directory)) {
            throw new StorageException(directory + " is gone, renamed or unmounted: put it back");
        }
    }

    @Override
    public void delete() {
        if (closed) {
            return;
        }
        deleted = true;
        releaseBlocks();
        try {
            home.discard(this);
        } catch (IOException e) {
            throw new StorageException("cannot delete " + directory + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        if (!closed) {
            for (Block block : blocks) {
                ((FileBlock) block).flush();
            }
            deleted = true;
            synchronized (writing) {
                // Whoever opens the directory next must not meet a checkpoint of before.
                releaseBlocks();
            }
            home.closed(this);
        }
    }

    private void releaseBlocks() {
        closed = true;
        context.damagedFiles.take(directory);
        subjects.close();
        chargeActive(0);
        for (Block block : blocks) {
            FileBlock file = (FileBlock) block;
            file.release();
            context.usedBytes.add(-file.fileBytes());
        }
    }
}
