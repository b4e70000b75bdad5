package io.penstock.broker.transport;

import io.netty.buffer.ByteBuf;
import io.penstock.broker.memory.MemoryShare;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A direct buffer of which several transfers hold slices. Each account that holds one is charged once for the whole
 * buffer. Owned by the lane's thread; charges are released on any.
 */
final class SharedBuffer {
    private final ByteBuf bytes;
    private final List<Charge> charges = new ArrayList<>(1);

    /** One account's charge, which lasts while a transfer or the lane refers to it. */
    static final class Charge {
        private final MemoryShare share;
        private final long cost;
        private final AtomicInteger references = new AtomicInteger(1);

        private Charge(MemoryShare share, long cost) {
            this.share = share;
            this.cost = cost;
        }

        long cost() {
            return cost;
        }

        void retain() {
            references.incrementAndGet();
        }

        void release() {
            if (references.decrementAndGet() == 0) {
                share.release(cost);
            }
        }
    }

    /** Takes over one reference to the buffer. */
    SharedBuffer(ByteBuf bytes) {
        this.bytes = bytes;
    }

    ByteBuf slice(int index, int length) {
        return bytes.retainedSlice(index, length);
    }

    Charge chargeOf(MemoryShare share) {
        for (int i = charges.size() - 1; i >= 0; i--) {
            if (charges.get(i).share == share) {
                return charges.get(i);
            }
        }
        Charge charge = new Charge(share, Transfer.allocated(bytes.capacity()));
        charges.add(charge);
        share.charge(charge.cost);
        return charge;
    }

    /** No more slices are taken. */
    void close() {
        charges.forEach(Charge::release);
        bytes.release();
    }
}
