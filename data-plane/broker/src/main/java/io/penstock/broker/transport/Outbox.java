package io.penstock.broker.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.internal.Authority;
import java.util.ArrayList;
import java.util.List;

/**
 * What one lane has for one connection in this batch, as the bytes of the wire. Short messages are gathered in an array,
 * longer ones are copied once into a direct buffer, and large ones are passed as slices. Owned by the lane's thread.
 */
public final class Outbox {

    /** Content that goes to the direct buffer at once, without the detour through {@link #block}. */
    private static final int DIRECT_FROM = 512;

    /** Content that is not copied when it is still in the buffer that it was read into. */
    private static final int LENT_FROM = 4 * 1024;

    /** Content that is copied once for all receivers. */
    private static final int SHARED_FROM = 16 * 1024;

    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int TRANSFER_BYTES = 256 * 1024;

    private final SocketConnection connection;
    private final Backlog own;
    private final Lane lane;

    /** Who pays for the present transfer. */
    private Backlog backlog;

    boolean touched;

    /** What was written last, on its way to {@link #buffer}: many small copies are cheaper here. */
    private byte[] block;

    private int length;

    /** What was written before and is not a part of {@link #transfer} yet; null when nothing is. */
    private ByteBuf buffer;

    private Transfer transfer;

    /** Bytes copied into buffers for this transfer and for the one before, by which the next buffer is sized. */
    private int copied;

    private int copiedBefore;

    private int messages;
    private long messageBytes;
    private List<AllowedReply> replies;

    Outbox(SocketConnection connection, Backlog backlog, Lane lane) {
        this.own = backlog;
        this.backlog = backlog;
        this.connection = connection;
        this.lane = lane;
    }

    /**
     * Has a flow pay for the next messages, which keep their place in the connection's order. Between two messages.
     *
     * @param flow null for the connection itself
     */
    public void chargeTo(AccountFlow flow) {
        Backlog next = flow == null ? own : flow;
        if (next != backlog) {
            handOver();
            backlog = next;
        }
    }

    /** Returns an array with room at {@link #position} for an encoder to write a message's head. */
    public byte[] beginMessage(int headBytes, Content content, Content.Form form) {
        int size = content.encodedLength(form);
        return reserve(size < DIRECT_FROM ? headBytes + size : headBytes);
    }

    public int position() {
        return length;
    }

    /** Meters bytes of the current message's head as content. */
    public void countAsContent(int bytes) {
        messageBytes += bytes;
    }

    /** Adds the content behind a head that ends at {@code headEnd}. */
    public void endMessage(int headEnd, Content content, Content.Form form) {
        messages++;
        messageBytes += content.billedLength(form);
        int size = content.encodedLength(form);
        if (size < DIRECT_FROM) {
            length = content.copyTo(block, headEnd, form);
        } else {
            length = headEnd;
            addLong(content, form, size);
        }
    }

    private void addLong(Content content, Content.Form form, int size) {
        boolean whole = form == Content.Form.TAIL && size >= LENT_FROM;
        if (whole && content.isInReadBuffer() && backlog.mayBorrow()) {
            addHead();
            content.lendTail(transfer);
        } else if (whole && size >= SHARED_FROM) {
            addHead();
            content.shareTail(transfer, this::allocate);
            lane.gathered(size);
        } else {
            content.copyTo(moveToBuffer(size), form);
        }
        passIfFull();
    }

    /** Makes what was written so far a part, and keeps the rest of the buffer for the next head. */
    private void addHead() {
        ByteBuf target = moveToBuffer(0);
        transfer.add(target.readRetainedSlice(target.readableBytes()));
    }

    /** Notes a reply subject that the receiver may publish to; before the message that carries it. */
    public void addReply(String reply, Authority authority) {
        if (replies == null) {
            replies = new ArrayList<>();
        }
        replies.add(new AllowedReply(reply, authority));
    }

    /** Adds whole operations that are no message. */
    void raw(byte[] bytes) {
        chargeTo(null);
        if (bytes.length > Lane.SMALL_BLOCK) {
            moveToBuffer(bytes.length).writeBytes(bytes);
            passIfFull();
            return;
        }
        byte[] out = reserve(bytes.length);
        System.arraycopy(bytes, 0, out, length, bytes.length);
        length += bytes.length;
    }

    /** A block with room for so many more bytes, at {@link #length}. */
    private byte[] reserve(int bytes) {
        byte[] current = block;
        return current != null && length + bytes <= current.length ? current : nextBlock(bytes);
    }

    private byte[] nextBlock(int bytes) {
        int wanted = copiedBefore;
        if (block != null) {
            moveToBuffer(0);
            passIfFull();
            lane.giveBlock(block);
            wanted = Lane.LARGE_BLOCK;
        }
        block = lane.takeBlock(bytes, wanted);
        return block;
    }

    /** Moves the block's bytes to a buffer that has room for {@code more} as well. */
    private ByteBuf moveToBuffer(int more) {
        int needed = length + more;
        if (buffer == null || buffer.writableBytes() < needed) {
            int expected = Math.min(BUFFER_BYTES, Math.max(copiedBefore, 2 * copied));
            nextBuffer(Math.max(needed, expected));
        }
        if (length > 0) {
            buffer.writeBytes(block, 0, length);
            length = 0;
        }
        copied += needed;
        return buffer;
    }

    private void nextBuffer(int atLeast) {
        closeBuffer();
        if (transfer == null) {
            transfer = new Transfer(connection, backlog);
        }
        int size = Transfer.allocated(atLeast);
        transfer.charge(size);
        lane.gathered(size);
        buffer = allocate(size);
    }

    private ByteBuf allocate(int size) {
        try {
            return lane.allocator().directBuffer(size, size);
        } catch (OutOfMemoryError _) {
            // The connection takes nothing from here on, so the heap buffer is dropped with its transfer.
            connection.cutOff(ClosedReason.OUT_OF_MEMORY);
            return Unpooled.wrappedBuffer(new byte[size]).clear();
        }
    }

    private void closeBuffer() {
        if (buffer == null) {
            return;
        }
        if (buffer.isReadable()) {
            transfer.add(buffer);
        } else {
            buffer.release();
        }
        buffer = null;
    }

    /** Between two messages, with an empty block. */
    private void passIfFull() {
        if (transfer.size() >= TRANSFER_BYTES || copied >= TRANSFER_BYTES) {
            pass();
        }
    }

    private void pass() {
        closeBuffer();
        Transfer full = transfer;
        transfer = null;
        full.complete(messages, messageBytes, replies);
        if (messages > 0) {
            connection.countOutput(lane, messages, messageBytes);
        }
        copiedBefore = copied;
        copied = 0;
        messages = 0;
        messageBytes = 0;
        replies = null;
        connection.accept(lane, full);
    }

    /** Between two messages: ends the transfer if it has this many bytes, so that urgent operations can follow it. */
    public void passFrom(int bytes) {
        if (length + copied >= bytes || (transfer != null && transfer.size() >= bytes)) {
            handOver();
        }
    }

    /** Ends the batch. */
    void handOver() {
        if (length > 0) {
            if (buffer == null || buffer.writableBytes() < length) {
                nextBuffer(length);
            }
            moveToBuffer(0);
        }
        if (block != null) {
            lane.giveBlock(block);
            block = null;
        }
        if (transfer != null) {
            pass();
        }
    }
}
