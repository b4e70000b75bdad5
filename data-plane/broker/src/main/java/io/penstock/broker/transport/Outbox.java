package io.penstock.broker.transport;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;

/**
 * What one lane has for one connection in this batch: written out as the bytes of the wire, so that a batch costs one
 * buffer however many messages it has. Owned by the lane's thread.
 */
public final class Outbox {
    /** Content from which a message is not copied for each receiver. */
    private static final int SHARED_FROM = 16 * 1024;

    /** Content that goes to the outgoing buffer at once, without the detour through {@link #block}. */
    private static final int DIRECT_FROM = 512;

    private static final int BUFFER_BYTES = 64 * 1024;

    private final SocketConnection connection;
    private final Lane lane;
    boolean touched;

    /** What was written last, on its way to {@link #buffer}: many small copies are cheaper here. */
    private byte[] block;

    private int length;

    /** Bytes of the batch before, or of this one once it has filled a buffer: the next begins so large, since growing copies. */
    private int lastLength;

    private boolean filled;

    /** What was written before; null when nothing was. */
    private ByteBuf buffer;

    /** Messages that end in {@link #buffer}. A message is counted with its last byte, since metering relies on it. */
    private int messages;

    private long messageBytes;

    /** Messages that end in {@link #block}. */
    private int blockMessages;

    private long blockBytes;
    private List<String> replies;

    Outbox(SocketConnection connection, Lane lane) {
        this.connection = connection;
        this.lane = lane;
    }

    /** Returns an array with room at {@link #position} for an encoder to write a message's head. */
    public byte[] beginMessage(int headBytes, Content content, Content.Form form) {
        int size = content.encodedLength(form);
        return reserve(size < DIRECT_FROM ? headBytes + size : headBytes);
    }

    public int position() {
        return length;
    }

    /** Adds the content behind a head that ends at {@code headEnd}. */
    public void endMessage(int headEnd, Content content, Content.Form form) {
        length = headEnd;
        int size = content.encodedLength(form);
        if (size < DIRECT_FROM) {
            length = content.copyTo(block, headEnd, form);
            blockMessages++;
            blockBytes += content.billedLength(form);
            return;
        }
        if (size < SHARED_FROM) {
            content.copyTo(moveToBuffer(size), form);
        } else {
            handOverBlock();
        }
        messages++;
        messageBytes += content.billedLength(form);
        if (size >= SHARED_FROM) {
            large(content, form);
        }
    }

    private void large(Content content, Content.Form form) {
        if (form == Content.Form.TAIL) {
            pass(content.sharedTail().retainedDuplicate());
            return;
        }
        ByteBuf bytes = Lane.allocator().directBuffer(content.encodedLength(form));
        content.copyTo(bytes, form);
        pass(bytes);
    }

    /** Moves the block's bytes to a buffer that has room for {@code more} as well. */
    private ByteBuf moveToBuffer(int more) {
        if (buffer != null && buffer.maxWritableBytes() < length + more) {
            pass(buffer);
            buffer = null;
            filled = true;
            lastLength = BUFFER_BYTES;
        }
        if (buffer == null) {
            int size = Math.max(length + more, BUFFER_BYTES);
            buffer = Lane.allocator().directBuffer(Math.min(size, Math.max(length + more, lastLength)), size);
        }
        if (length > 0) {
            buffer.writeBytes(block, 0, length);
            length = 0;
            messages += blockMessages;
            messageBytes += blockBytes;
            blockMessages = 0;
            blockBytes = 0;
        }
        return buffer;
    }

    /** Notes a reply subject that the receiver of the next message may publish to. */
    public void addReply(String reply) {
        if (replies == null) {
            replies = new ArrayList<>();
        }
        replies.add(reply);
    }

    /** Adds bytes that are no message. */
    void raw(byte[] bytes) {
        if (bytes.length > Lane.LARGE_BLOCK) {
            handOverBlock();
            pass(Lane.allocator().directBuffer(bytes.length).writeBytes(bytes));
            return;
        }
        byte[] out = reserve(bytes.length);
        System.arraycopy(bytes, 0, out, length, bytes.length);
        length += bytes.length;
    }

    /** A block with room for so many more bytes, at {@link #length}. */
    private byte[] reserve(int bytes) {
        byte[] current = block;
        if (current == null) {
            length = 0;
            block = lane.takeBlock(Math.max(bytes, Math.min(lastLength, Lane.LARGE_BLOCK)));
        } else if (length + bytes > current.length) {
            if (current.length >= Lane.LARGE_BLOCK || length + bytes > Lane.LARGE_BLOCK) {
                moveToBuffer(0);
            }
            if (length + bytes > current.length) {
                replaceBlock(current, lane.takeBlock(Math.max(bytes, Lane.LARGE_BLOCK)));
            }
        }
        return block;
    }

    private void replaceBlock(byte[] current, byte[] larger) {
        System.arraycopy(current, 0, larger, 0, length);
        lane.giveBlock(current);
        block = larger;
    }

    private void handOverBlock() {
        if (length > 0) {
            moveToBuffer(0);
        }
        if (buffer != null) {
            lastLength = filled ? BUFFER_BYTES : Math.min(buffer.readableBytes(), BUFFER_BYTES);
            filled = false;
            pass(buffer);
            buffer = null;
        }
        if (block != null) {
            lane.giveBlock(block);
            block = null;
        }
    }

    private void pass(ByteBuf bytes) {
        Transfer transfer = new Transfer(connection, bytes, messages, messageBytes, replies);
        if (messages > 0) {
            connection.countOutput(lane, messages, messageBytes);
        }
        messages = 0;
        messageBytes = 0;
        replies = null;
        connection.accept(lane, transfer);
    }

    /** Ends the batch. */
    void handOver() {
        handOverBlock();
    }
}
