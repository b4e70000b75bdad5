package io.penstock.storage.store;

import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.FrozenMessages;
import io.penstock.storage.StreamState;
import io.penstock.storage.block.Block;
import io.penstock.storage.block.BlockStore;
import java.util.ArrayList;
import java.util.List;

/** The messages of a stream in memory. A checkpoint writes nothing: after a restart the stream is empty. */
public final class MemoryStreamStore extends BlockStore {
    private final List<FrozenMemory> readers = new ArrayList<>(0);
    private long checkpointIndex;
    private byte[] attachment = {};

    public MemoryStreamStore() {
        this(StoreOptions.DEFAULT.listedMessages());
    }

    public MemoryStreamStore(int listedMessages) {
        super(listedMessages, null);
    }

    @Override
    public long sizeOf(int subjectLength, int headersLength, int payloadLength) {
        return (long) MemoryBlock.RECORD_HEADER + subjectLength + headersLength + payloadLength;
    }

    @Override
    protected Block blockFor(long sequence, int subjectLength, int bodyLength) {
        int size = Math.toIntExact(sizeOf(subjectLength, 0, bodyLength));
        MemoryBlock newest = blocks.isEmpty() ? null : (MemoryBlock) blocks.getLast();
        if (newest != null && newest.takes(sequence, size)) {
            return newest;
        }
        MemoryBlock next = new MemoryBlock(sequence, lastTimestamp, newest == null ? size : newest.nextCapacity(size));
        if (newest != null && newest.live == 0) {
            blocks.removeLast();
        } else if (newest != null) {
            newest.close();
        }
        blocks.add(next);
        return next;
    }

    @Override
    protected boolean takesMore(Block block) {
        return ((MemoryBlock) block).isOpen();
    }

    @Override
    public boolean remove(long sequence, boolean erase) {
        if (erase && !readers.isEmpty() && storedSize(sequence) > 0) {
            readers.forEach(reader -> reader.erasing(sequence));
        }
        return super.remove(sequence, erase);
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
        ((MemoryBlock) block)
                .put(
                        sequence,
                        timestampNanos,
                        subject,
                        source,
                        headersOffset,
                        headersLength,
                        payloadOffset,
                        payloadLength);
    }

    @Override
    protected void dropped(Block block) {}

    @Override
    public long checkpointIndex() {
        return checkpointIndex;
    }

    @Override
    public byte[] checkpointAttachment() {
        return attachment;
    }

    @Override
    public Checkpoint beginCheckpoint(long appliedIndex, byte[] newAttachment) {
        clean();
        checkpointIndex = appliedIndex;
        attachment = newAttachment;
        return () -> {};
    }

    @Override
    public FrozenMessages freeze() {
        return freeze(state());
    }

    @Override
    public FrozenMessages freeze(long from, long to) {
        long count = pending(SubjectFilter.ALL, from, to, false);
        return freeze(new StreamState(count, bytesBetween(from, to), from, 0, to, 0, 0, 0));
    }

    private FrozenMessages freeze(StreamState range) {
        List<Block> holding = range.messages() == 0
                ? List.of()
                : blocks.subList(blocks.placeFrom(range.firstSequence()), blocks.placeOf(range.lastSequence()) + 1);
        FrozenMemory frozen = new FrozenMemory(range, holding, readers::remove);
        readers.add(frozen);
        return frozen;
    }

    @Override
    public void delete() {
        blocks.clear();
        subjects.clear();
    }

    @Override
    public void close() {}
}
