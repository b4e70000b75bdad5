package io.penstock.broker.transport;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Netty's pooled allocator with a reserve. When direct memory runs out, the reserve is freed for the allocation that
 * failed, and the account with most pending output has to give way instead of whoever asked last. Any thread.
 */
final class ReserveAllocator extends AbstractByteBufAllocator {
    private static final Logger LOG = LoggerFactory.getLogger(ReserveAllocator.class);
    private static final int RESERVE_BYTES = 2 * 1024 * 1024;

    /** How long after a failure the reserve stays free. */
    private static final long EXHAUSTED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ByteBufAllocator pooled;
    private final ByteBufAllocator exact;
    private final Runnable onFailure;
    private final AtomicReference<ByteBuf> reserve = new AtomicReference<>();

    private volatile long failedAt = System.nanoTime() - 2 * EXHAUSTED_NANOS;

    /** @param exact allocates no more than it is asked for */
    ReserveAllocator(ByteBufAllocator pooled, ByteBufAllocator exact, Runnable onFailure) {
        super(true);
        this.pooled = pooled;
        this.exact = exact;
        this.onFailure = onFailure;
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
        try {
            return pooled.directBuffer(initialCapacity, maxCapacity);
        } catch (OutOfMemoryError e) {
            failedAt = System.nanoTime();
            if (freeReserve()) {
                LOG.error(
                        "Direct memory is used up; lower the limit on pending output or give the node more: {}",
                        e.getMessage());
            }
            onFailure.run();
            return exact.directBuffer(initialCapacity, maxCapacity);
        }
    }

    /** Takes the reserve, at the start and after a failure has passed; called now and then by one thread. */
    void refill() {
        if (reserve.get() == null && System.nanoTime() - failedAt > EXHAUSTED_NANOS) {
            try {
                reserve.set(exact.directBuffer(RESERVE_BYTES));
            } catch (OutOfMemoryError _) {
                failedAt = System.nanoTime();
            }
        }
    }

    /** Whether there was a reserve to free. */
    boolean freeReserve() {
        ByteBuf held = reserve.getAndSet(null);
        return held != null && held.release();
    }

    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
        return pooled.heapBuffer(initialCapacity, maxCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return true;
    }
}
