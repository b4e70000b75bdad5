package io.penstock.broker.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.penstock.broker.memory.MemoryShare;
import java.util.ArrayList;
import java.util.List;

/**
 * Whole protocol operations on their way to one socket, so a connection can be cut between any two transfers. One thread
 * holds it at a time: a lane fills it, and the connection's loop writes it.
 */
public final class Transfer {

    /** The heap objects of a transfer or of one of its parts, with the channel's entry for it. */
    private static final int OBJECT_BYTES = 160;

    /** The pool rounds smaller buffers up, at worst to a power of two. */
    private static final int POOLED_UP_TO = 1024 * 1024;

    final SocketConnection connection;
    final Backlog backlog;
    private final MemoryShare share;
    private final List<ByteBuf> parts = new ArrayList<>(2);
    private List<SharedBuffer.Charge> shared;
    private List<AllowedReply> replies;

    private int size;
    private int messages;
    private long messageBytes;

    /** Bytes charged to the account for this transfer alone. */
    private long cost;

    /** Bytes that it keeps alive, shared buffers included. */
    private long weight;

    /** Heap bytes that are not charged yet. */
    private long overhead = OBJECT_BYTES;

    Transfer(SocketConnection connection, Backlog backlog) {
        this.connection = connection;
        this.backlog = backlog;
        this.share = backlog.share();
    }

    /** A transfer of operations that are no message. */
    static Transfer of(SocketConnection connection, Backlog backlog, byte[] bytes) {
        Transfer transfer = new Transfer(connection, backlog);
        transfer.add(Unpooled.wrappedBuffer(bytes));
        transfer.charge(bytes.length);
        return transfer;
    }

    /** The memory behind a buffer of this capacity. */
    static int allocated(int capacity) {
        return capacity > POOLED_UP_TO ? capacity : Integer.highestOneBit(Math.max(capacity, 32) * 2 - 1);
    }

    /** Charges a buffer that will become a part, and what was added since the last charge. */
    void charge(long bytes) {
        long total = bytes + overhead;
        overhead = 0;
        cost += total;
        addWeight(total);
        share.charge(total);
    }

    private void addWeight(long bytes) {
        weight += bytes;
        backlog.addWeight(bytes);
    }

    /** Takes over a buffer whose memory is charged. */
    void add(ByteBuf part) {
        overhead += parts.isEmpty() ? 0 : OBJECT_BYTES;
        parts.add(part);
        size += part.readableBytes();
    }

    void addSlice(SharedBuffer buffer, int index, int length) {
        SharedBuffer.Charge charge = buffer.chargeOf(share);
        if (shared == null) {
            shared = new ArrayList<>(2);
        }
        if (shared.isEmpty() || shared.getLast() != charge) {
            charge.retain();
            shared.add(charge);
            addWeight(charge.cost());
        }
        add(buffer.slice(index, length));
    }

    /** Ends the filling. */
    void complete(int messageCount, long bytesOfMessages, List<AllowedReply> replySubjects) {
        messages = messageCount;
        messageBytes = bytesOfMessages;
        replies = replySubjects;
        for (int i = 0; replies != null && i < replies.size(); i++) {
            overhead += 72 + replies.get(i).subject().length();
        }
        if (overhead > 0) {
            charge(0);
        }
        if (backlog instanceof AccountFlow flow) {
            flow.count(size);
        }
    }

    int size() {
        return size;
    }

    int messages() {
        return messages;
    }

    long messageBytes() {
        return messageBytes;
    }

    /** Reply subjects that the receiver may answer by its response permission; null for none. */
    public List<AllowedReply> replies() {
        return replies;
    }

    /** Hands the buffers to the channel. The memory stays charged until {@link #release}. */
    void writeTo(ChannelHandlerContext context) {
        for (int i = 0; i < parts.size(); i++) {
            var _ = context.write(parts.get(i), context.voidPromise());
        }
        parts.clear();
        if (backlog instanceof AccountFlow) {
            // Evicting a flow cannot free what the channel has.
            addWeight(-weight);
        }
    }

    /** Frees the buffers that were not written, and ends all charges. */
    void release() {
        parts.forEach(ByteBuf::release);
        if (shared != null) {
            shared.forEach(SharedBuffer.Charge::release);
        }
        backlog.addWeight(-weight);
        share.release(cost);
        if (backlog instanceof AccountFlow flow) {
            flow.count(-size);
        }
    }
}
