package io.penstock.broker.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;

/** The headers and payload of a message while it is routed. It is reused, and owned by the lane's thread. */
public final class Content {
    /** The largest header block that a client or a leaf node may send: four times what a stream stores. */
    public static final int MAX_HEADER_BYTES = 256 * 1024;

    private final Slice headers = new Slice();
    private final Slice payload = new Slice();

    /** Reply, sizes, headers and payload as they came in, when they can be sent on unchanged; else empty. */
    private final Slice tail = new Slice();

    /** Where the payload is when it was not copied to an array, else null. */
    private ByteBuf source;

    /** What is added to an offset of the slices to get an index of {@link #source}. */
    private int base;

    /** The socket's buffer when that is the source and receivers may keep slices of it, else null. */
    private ReadBuffer input;

    /** A copy of the tail for all receivers of a large message, or null. */
    private SharedBuffer sharedTail;

    /**
     * Describes a message that a parser found in one array.
     *
     * @param tailOffset where the reply or the sizes begin, or -1 when they are not in canonical form
     */
    public void setParsed(byte[] bytes, int offset, int headerLength, int length, int tailOffset) {
        headers.set(bytes, offset, headerLength);
        payload.set(bytes, offset + headerLength, length - headerLength);
        tail.set(bytes, tailOffset, tailOffset < 0 ? 0 : offset + length + 2 - tailOffset);
    }

    /** Notes that the payload of the parsed message is still in the loop's read buffer and not in the array. */
    public void leaveIn(ReadBuffer buffer) {
        source = buffer.bytes();
        base = buffer.base();
        input = source.isDirect() ? buffer : null;
    }

    /** Describes the remaining bytes of two buffers. */
    public void set(ByteBuffer headerBytes, ByteBuffer payloadBytes) {
        dropTail();
        if (headerBytes.hasArray()) {
            headers.set(
                    headerBytes.array(), headerBytes.arrayOffset() + headerBytes.position(), headerBytes.remaining());
        } else {
            byte[] copy = new byte[headerBytes.remaining()];
            headerBytes.get(headerBytes.position(), copy);
            headers.set(copy);
        }
        if (payloadBytes.hasArray()) {
            payload.set(
                    payloadBytes.array(),
                    payloadBytes.arrayOffset() + payloadBytes.position(),
                    payloadBytes.remaining());
        } else {
            source = Unpooled.wrappedBuffer(payloadBytes);
            base = source.readerIndex();
            payload.set(payload.bytes(), 0, payloadBytes.remaining());
        }
    }

    public void set(byte[] headerBytes, byte[] payloadBytes) {
        setHeaders(headerBytes);
        payload.set(payloadBytes);
    }

    public void set(byte[] headerBytes, Slice payloadBytes) {
        setHeaders(headerBytes);
        payload.set(payloadBytes);
    }

    public void set(Content other) {
        headers.set(other.headers);
        payload.set(other.payload);
        tail.set(other.tail);
        source = other.source;
        base = other.base;
        input = other.input;
    }

    public void setHeaders(byte[] headerBytes) {
        headers.set(headerBytes);
        dropTail();
    }

    /** Notes that the bytes that came in no longer describe the message. */
    public void dropTail() {
        tail.clear();
    }

    public boolean hasTail() {
        return !tail.isEmpty();
    }

    public Slice headers() {
        return headers;
    }

    public int payloadLength() {
        return payload.length();
    }

    /** Bytes of headers and payload. */
    public int length() {
        return headers.length() + payload.length();
    }

    /** Null for a large payload that was left in the read buffer. */
    public Slice payloadInArray() {
        return source == null ? payload : null;
    }

    public void copyPayload(byte[] target, int at) {
        if (source == null) {
            payload.copyTo(target, at);
        } else {
            source.getBytes(base + payload.offset(), target, at, payload.length());
        }
    }

    /** What follows the head that an encoder wrote. */
    public enum Form {
        /** The tail as it came in; the head ends behind the subject. */
        TAIL,
        /** Headers, payload and line end. */
        WITH_HEADERS,
        /** Payload and line end. */
        PAYLOAD,
        /** The payload without a line end. */
        BARE_PAYLOAD
    }

    /** Bytes that count as the message's size. */
    int billedLength(Form form) {
        return form == Form.TAIL || form == Form.WITH_HEADERS ? length() : payload.length();
    }

    int encodedLength(Form form) {
        return form == Form.TAIL ? tail.length() : billedLength(form) + (form == Form.BARE_PAYLOAD ? 0 : 2);
    }

    int copyTo(byte[] out, int at, Form form) {
        if (form == Form.TAIL) {
            assert source == null : "short messages are always in an array";
            return tail.copyTo(out, at);
        }
        int start = form == Form.WITH_HEADERS ? headers.copyTo(out, at) : at;
        copyPayload(out, start);
        int p = start + payload.length();
        if (form == Form.BARE_PAYLOAD) {
            return p;
        }
        out[p] = '\r';
        out[p + 1] = '\n';
        return p + 2;
    }

    void copyTo(ByteBuf target, Form form) {
        if (form == Form.TAIL) {
            copy(tail, target);
            return;
        }
        if (form == Form.WITH_HEADERS) {
            headers.copyTo(target);
        }
        copy(payload, target);
        if (form != Form.BARE_PAYLOAD) {
            target.writeShort('\r' << 8 | '\n');
        }
    }

    private void copy(Slice part, ByteBuf target) {
        if (source == null) {
            part.copyTo(target);
        } else {
            target.writeBytes(source, base + part.offset(), part.length());
        }
    }

    boolean isInReadBuffer() {
        return input != null;
    }

    /** Adds the tail as a slice of the buffer that the socket was read into. */
    void lendTail(Transfer transfer) {
        transfer.addSlice(input.shared(), base + tail.offset(), tail.length());
    }

    /** Adds the tail as a slice of one copy that all receivers share. */
    void shareTail(Transfer transfer, IntFunction<ByteBuf> allocator) {
        if (sharedTail == null) {
            ByteBuf copy = allocator.apply(tail.length());
            copy(tail, copy);
            sharedTail = new SharedBuffer(copy);
        }
        transfer.addSlice(sharedTail, 0, tail.length());
    }

    /** Ends the routing of the message. */
    public void release() {
        if (sharedTail != null) {
            sharedTail.close();
            sharedTail = null;
        }
        if (source != null) {
            source = null;
            input = null;
        }
    }
}
