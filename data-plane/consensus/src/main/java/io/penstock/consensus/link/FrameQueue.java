package io.penstock.consensus.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Frames that wait to be sent, cut into batches. Urgent frames overtake the others, also in the middle of a large frame.
 * Frames of the same urgency keep their order.
 *
 * <p>Any thread adds; one thread at a time takes batches.
 */
final class FrameQueue {
    /** A batch ends at this size; so does a fragment. */
    static final int BATCH_BYTES = 256 << 10;

    /**
     * Bytes ready for the socket.
     *
     * @param frameBytes the sum of {@link LinkFrame#size} of the frames that end in this batch
     */
    record Batch(ByteBuf bytes, int frameBytes) {}

    private final ConcurrentLinkedQueue<LinkFrame> urgent = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<LinkFrame> ordinary = new ConcurrentLinkedQueue<>();

    /** Owned by the thread that takes batches, as all below. */
    private final List<LinkFrame> whole = new ArrayList<>();

    /** How much of the payload of the first ordinary frame was taken in fragments. */
    private int fragmentedBytes;

    void add(LinkFrame frame, boolean isUrgent) {
        (isUrgent ? urgent : ordinary).add(frame);
    }

    boolean isEmpty() {
        return urgent.isEmpty() && ordinary.isEmpty();
    }

    /** The next batch, or null when nothing waits. */
    Batch take(ByteBufAllocator allocator) {
        int size = 0;
        for (LinkFrame frame; size < BATCH_BYTES && (frame = urgent.poll()) != null; ) {
            whole.add(frame);
            size += frame.size();
        }
        LinkFrame large = null;
        for (LinkFrame frame; large == null && size < BATCH_BYTES && (frame = ordinary.peek()) != null; ) {
            if (frame.payloadLength() > BATCH_BYTES) {
                large = frame;
            } else {
                whole.add(ordinary.remove());
                size += frame.size();
            }
        }
        if (size == 0 && large == null) {
            return null;
        }
        int piece = large == null ? 0 : Math.min(BATCH_BYTES, large.payloadLength() - fragmentedBytes);
        ByteBuf bytes = allocator.directBuffer(size + (large == null ? 0 : large.fragmentSize(piece)));
        whole.forEach(frame -> frame.encode(bytes));
        whole.clear();
        if (large != null) {
            large.encodeFragment(bytes, fragmentedBytes, piece);
            fragmentedBytes += piece;
            if (fragmentedBytes == large.payloadLength()) {
                fragmentedBytes = 0;
                size += ordinary.remove().size();
            }
        }
        return new Batch(bytes, size);
    }
}
