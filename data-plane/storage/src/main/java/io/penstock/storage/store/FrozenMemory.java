package io.penstock.storage.store;

import io.penstock.storage.FrozenMessages;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamState;
import io.penstock.storage.block.Block;
import java.lang.invoke.VarHandle;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The messages of a memory stream as they were. It shares the blocks' arrays, which change only by erasure. */
final class FrozenMemory implements FrozenMessages {
    private final StreamState state;
    private final ArrayDeque<MemoryBlock.Records> left = new ArrayDeque<>();
    private final Set<Long> erased = ConcurrentHashMap.newKeySet();
    private final Consumer<FrozenMemory> closed;
    private int ordinal;

    FrozenMemory(StreamState state, List<Block> blocks, Consumer<FrozenMemory> closed) {
        this.state = state;
        this.closed = closed;
        blocks.forEach(block -> left.add(((MemoryBlock) block).freeze()));
    }

    /** Loop: a message is about to be overwritten. */
    void erasing(long sequence) {
        erased.add(sequence);
        VarHandle.storeStoreFence();
    }

    @Override
    public StreamState state() {
        return state;
    }

    @Override
    public StoredMessage next() {
        while (!left.isEmpty()) {
            MemoryBlock.Records records = left.getFirst();
            if (ordinal == records.count()) {
                left.removeFirst();
                ordinal = 0;
                continue;
            }
            long sequence = records.sequence(ordinal);
            boolean inRange = sequence >= state.firstSequence() && sequence <= state.lastSequence();
            StoredMessage message = inRange && records.isLive(ordinal) ? records.message(ordinal) : null;
            ordinal++;
            // A copy that saw any of the overwriting also sees the note made before it.
            VarHandle.loadLoadFence();
            if (message != null && !erased.contains(message.sequence())) {
                return message;
            }
        }
        return null;
    }

    @Override
    public void close() {
        closed.accept(this);
    }
}
