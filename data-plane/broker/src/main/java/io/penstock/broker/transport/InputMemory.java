package io.penstock.broker.transport;

import io.penstock.broker.ClosedReason;
import io.penstock.broker.memory.MemoryHolder;
import io.penstock.broker.memory.MemoryShare;
import java.util.concurrent.TimeUnit;

/**
 * Charges one connection's partial message and deferred input to its account. While the account is under pressure, a
 * connection that begins a large message waits for the others to finish theirs. On the connection's loop.
 */
final class InputMemory implements MemoryHolder {

    /** What a parser keeps anyway, as a part of the connection's fixed cost. */
    private static final int FREE_BYTES = 4 * 1024;

    private static final int LARGE_BYTES = 64 * 1024;
    private static final long RETRY_MILLIS = 2;

    /** After this time the memory is taken anyway, so that connections that never finish are cut off. */
    private static final long LONGEST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final SocketConnection connection;
    private final ReadHolds holds;
    private MemoryShare share;

    /** Written by the loop. */
    private volatile long charged;

    /** What is charged when the wait ends; 0 while it does not wait. */
    private long awaited;

    private boolean closed;

    InputMemory(SocketConnection connection, ReadHolds holds) {
        this.connection = connection;
        this.holds = holds;
    }

    void bind(MemoryShare next) {
        if (closed) {
            return;
        }
        if (share != null) {
            share.remove(this);
            share.release(charged);
        }
        share = next;
        next.add(this);
        next.charge(charged);
    }

    /**
     * @param held bytes that the connection's input takes now
     * @param needed bytes that it will take when its partial message is complete
     */
    void update(long held, long needed) {
        if (closed) {
            return;
        }
        if (awaited > 0 || (needed - Math.max(held, charged) > LARGE_BYTES && share.isUnderPressure())) {
            set(held);
            if (awaited == 0) {
                holds.add(ReadHolds.MEMORY);
                retry(System.nanoTime());
            }
            awaited = Math.max(1, needed);
        } else {
            set(needed);
        }
    }

    private void retry(long since) {
        var _ = connection.lane.loop.schedule(() -> endWait(since), RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void endWait(long since) {
        if (closed) {
            return;
        }
        if (share.isUnderPressure() && System.nanoTime() - since < LONGEST_WAIT_NANOS) {
            retry(since);
            return;
        }
        set(awaited);
        awaited = 0;
        holds.remove(ReadHolds.MEMORY);
    }

    private void set(long bytes) {
        long wanted = bytes > FREE_BYTES ? bytes : 0;
        long more = wanted - charged;
        if (more > 0) {
            charged = wanted;
            share.charge(more);
        } else if (more < 0) {
            charged = wanted;
            share.release(-more);
        }
    }

    void close() {
        if (!closed) {
            set(0);
            closed = true;
            share.remove(this);
        }
    }

    @Override
    public long charged() {
        return charged;
    }

    @Override
    public void evict(Runnable done) {
        connection.lane.loop.execute(() -> {
            connection.closeWithReason(ClosedReason.INPUT_MEMORY_EXCEEDED);
            connection.input().trim();
            done.run();
        });
    }
}
