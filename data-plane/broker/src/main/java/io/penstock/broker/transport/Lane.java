package io.penstock.broker.transport;

import io.netty.buffer.ByteBufAllocator;
import io.penstock.broker.memory.NodeMemory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * A thread that routes messages, with the outboxes and memory that it needs to do so without locks. Each event loop is
 * one, and each other thread of the server that publishes gets one.
 */
public abstract sealed class Lane permits LoopLane, ThreadLane {
    static final int SMALL_BLOCK = 2 * 1024;
    static final int LARGE_BLOCK = 64 * 1024;

    /** Large blocks of one lane. In a wider batch the other receivers get small ones. */
    private static final int LARGE_BLOCKS = 32;

    private static final int KEPT_SMALL_BLOCKS = 256;
    private static final long SMALLEST_BATCH = 1024 * 1024;
    private static final long LARGEST_BATCH = 16 * 1024 * 1024;

    /** Units of work between two looks at the clock; a delivery is one. */
    public static final int WORK_BETWEEN_CHECKS = 256;

    public final int index;

    private final ByteBufAllocator allocator;
    private final NodeMemory memory;
    private final List<Outbox> touched = new ArrayList<>();
    private final ArrayDeque<byte[]> small = new ArrayDeque<>();
    private final ArrayDeque<byte[]> large = new ArrayDeque<>();
    private int largeMade;

    /** Loops that were left transfers in this batch. */
    private final List<LoopLane> toWake = new ArrayList<>();

    /** Memory that this batch may still take before it is flushed early. */
    private long batchRoom = SMALLEST_BATCH;

    private boolean flushing;
    private int credit = WORK_BETWEEN_CHECKS;
    private long random;

    Lane(int index, long seed, ByteBufAllocator allocator, NodeMemory memory) {
        this.index = index;
        this.random = seed | 1;
        this.allocator = allocator;
        this.memory = memory;
    }

    final ByteBufAllocator allocator() {
        return allocator;
    }

    /** A number from 0 to {@code bound}, exclusive: quick, not secret. */
    public final int random(int bound) {
        long x = random;
        x ^= x << 13;
        x ^= x >>> 7;
        x ^= x << 17;
        random = x;
        return (int) ((x >>> 33) % bound);
    }

    /** Leaves a transfer for another loop; it is woken when the batch is complete. */
    final void leave(LoopLane target, Transfer transfer) {
        target.offer(transfer);
        if (!toWake.contains(target)) {
            toWake.add(target);
        }
    }

    /** Counts work, so that a connection that has had the loop for long enough loses its turn. */
    public final void spend(int units) {
        credit -= units;
        if (credit <= 0) {
            credit = WORK_BETWEEN_CHECKS;
            checkTurn();
        }
    }

    /** The outbox for one more operation. */
    public final Outbox outbox(SocketConnection receiver) {
        return touch(receiver.outbox(this));
    }

    /** The outbox for one more message of a flow. */
    public final Outbox outbox(AccountFlow flow) {
        return touch(flow.outbox(this));
    }

    private Outbox touch(Outbox outbox) {
        spend(1);
        if (batchRoom < 0) {
            flush();
        }

        if (!outbox.touched) {
            outbox.touched = true;
            touched.add(outbox);
            onTouched();
        }
        return outbox;
    }

    /** An outbox took memory. */
    final void gathered(int bytes) {
        batchRoom -= bytes;
    }

    /** Hands on everything gathered. */
    final void flush() {
        if (flushing) {
            return;
        }
        flushing = true;
        try {
            // A socket that fails publishes events, which touch further outboxes.
            do {
                handOverAll();
                onFlushed();
            } while (!touched.isEmpty());
        } finally {
            flushing = false;
            batchRoom = Math.clamp(memory.outputLimit() / 8, SMALLEST_BATCH, LARGEST_BATCH);
        }
    }

    private void handOverAll() {
        for (int i = 0; i < touched.size(); i++) {
            Outbox outbox = touched.get(i);
            outbox.touched = false;
            outbox.handOver();
        }
        touched.clear();
        for (int i = 0; i < toWake.size(); i++) {
            toWake.get(i).wake();
        }
        toWake.clear();
    }

    final byte[] takeBlock(int atLeast, int wanted) {
        if (atLeast <= LARGE_BLOCK && Math.max(atLeast, wanted) > SMALL_BLOCK) {
            if (!large.isEmpty()) {
                return large.pollLast();
            }
            if (largeMade < LARGE_BLOCKS) {
                largeMade++;
                return new byte[LARGE_BLOCK];
            }
        }
        gathered(Math.max(atLeast, SMALL_BLOCK));
        if (atLeast > SMALL_BLOCK) {
            return new byte[atLeast];
        }
        return small.isEmpty() ? new byte[SMALL_BLOCK] : small.pollLast();
    }

    final void giveBlock(byte[] block) {
        if (block.length == LARGE_BLOCK && large.size() < LARGE_BLOCKS) {
            large.addLast(block);
        } else if (block.length == SMALL_BLOCK && small.size() < KEPT_SMALL_BLOCKS) {
            small.addLast(block);
        }
    }

    /** Something waits for {@link #flush}. */
    abstract void onTouched();

    /** Everything was handed on. */
    abstract void onFlushed();

    /** Some work was done. */
    abstract void checkTurn();
}
