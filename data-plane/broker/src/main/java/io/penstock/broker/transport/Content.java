package io.penstock.broker.transport;

import io.netty.buffer.ByteBuf;

/** The headers and payload of a message while it is routed. It is reused, and owned by the lane's thread. */
public final class Content {
    private final Slice headers = new Slice();
    private final Slice payload = new Slice();

    /** Reply, sizes, headers and payload as they came in, when they can be sent on unchanged; else empty. */
    private final Slice tail = new Slice();

    private ByteBuf sharedTail;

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

    public void set(byte[] headerBytes, byte[] payloadBytes) {
        setHeaders(headerBytes);
        payload.set(payloadBytes);
    }

    public void set(Content other) {
        headers.set(other.headers);
        payload.set(other.payload);
        tail.set(other.tail);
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

    public void copyPayload(byte[] target, int at) {
        payload.copyTo(target, at);
    }

    /** What follows the head that an encoder wrote. */
    public enum Form {
        /** The tail as it came in; the head ends behind the subject. */
        TAIL,
        /** Headers, payload and line end. */
        WITH_HEADERS,
        /** Payload and line end. */
        PAYLOAD
    }

    /** Bytes that count as the message's size. */
    int billedLength(Form form) {
        return form == Form.PAYLOAD ? payload.length() : length();
    }

    int encodedLength(Form form) {
        return form == Form.TAIL ? tail.length() : billedLength(form) + 2;
    }

    int copyTo(byte[] out, int at, Form form) {
        if (form == Form.TAIL) {
            return tail.copyTo(out, at);
        }
        int p = payload.copyTo(out, form == Form.WITH_HEADERS ? headers.copyTo(out, at) : at);
        out[p] = '\r';
        out[p + 1] = '\n';
        return p + 2;
    }

    void copyTo(ByteBuf target, Form form) {
        if (form == Form.TAIL) {
            tail.copyTo(target);
            return;
        }
        if (form == Form.WITH_HEADERS) {
            headers.copyTo(target);
        }
        payload.copyTo(target);
        target.writeByte('\r').writeByte('\n');
    }

    /** The tail as one buffer, shared by all receivers of a large message. */
    ByteBuf sharedTail() {
        if (sharedTail == null) {
            sharedTail = Lane.allocator().directBuffer(tail.length());
            tail.copyTo(sharedTail);
        }
        return sharedTail;
    }

    /** Ends the routing of the message. */
    public void release() {
        if (sharedTail != null) {
            sharedTail.release();
            sharedTail = null;
        }
    }
}
