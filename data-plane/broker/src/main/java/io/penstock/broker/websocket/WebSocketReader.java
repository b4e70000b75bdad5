package io.penstock.broker.websocket;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/**
 * Reads the frames of a WebSocket client. Payload is passed on as it arrives and never gathered, so a frame may be of any
 * size and costs no memory. The texts of violations are those of nats-server.
 */
final class WebSocketReader {
    static final int PROTOCOL_ERROR = 1002;
    /** Stands for a close frame without a status. */
    static final int NO_STATUS = 1005;

    private static final int INVALID_DATA = 1007;
    private static final int CONTINUATION = 0;
    private static final int TEXT = 1;
    private static final int BINARY = 2;
    private static final int CLOSE = 8;
    private static final int PING = 9;
    private static final int PONG = 10;
    private static final int FINAL = 0x80;
    private static final int COMPRESSED = 0x40;
    private static final int RESERVED = 0x30;
    private static final int MASKED = 0x80;
    private static final int MAX_CONTROL_PAYLOAD = 125;
    private static final int MAX_HEADER = 14;

    /** Takes what the reader finds. */
    interface Sink {
        /**
         * Part of a message, unmasked; the buffer is valid during the call only.
         *
         * @param last whether the message ends with it
         */
        void data(ByteBuf bytes, boolean compressed, boolean last);

        void ping(byte[] payload);

        /** The client closes; the arguments are what the answer says. */
        void close(int status, String reason);

        void violation(String text);
    }

    private enum Stage {
        /** The header of a frame is being read. */
        HEADER,
        /** The payload of a data frame is being read. */
        DATA,
        /** The payload of a control frame is being read. */
        CONTROL,
        /** Nothing more is read. */
        ENDED
    }

    private final Sink sink;
    private final boolean maskRequired;
    private final boolean compressionAgreed;
    private final ByteBuffer header = ByteBuffer.allocate(MAX_HEADER);
    private final ByteBuffer control = ByteBuffer.allocate(MAX_CONTROL_PAYLOAD);
    private Stage stage = Stage.HEADER;
    private int opcode;
    private long remaining;
    /** Rotated so that its highest byte belongs to the next byte of payload. */
    private int mask;

    private boolean messageEnds = true;
    private boolean compressed;

    WebSocketReader(Sink sink, boolean maskRequired, boolean compressionAgreed) {
        this.sink = sink;
        this.maskRequired = maskRequired;
        this.compressionAgreed = compressionAgreed;
    }

    /** Drops all further input. */
    void stop() {
        stage = Stage.ENDED;
    }

    boolean hasEnded() {
        return stage == Stage.ENDED;
    }

    /** Consumes the bytes, and unmasks them in place. */
    void read(ByteBuf bytes) {
        while (bytes.isReadable() && stage != Stage.ENDED) {
            if (stage == Stage.HEADER) {
                headerByte(bytes.readByte());
            }
            if (stage == Stage.DATA || stage == Stage.CONTROL) {
                payload(bytes);
            }
        }
    }

    private void headerByte(byte next) {
        header.put(next);
        if (header.position() < 2) {
            return;
        }
        int first = header.get(0) & 0xff;
        int second = header.get(1) & 0xff;
        String violation = header.position() == 2 ? check(first, second) : null;
        if (violation != null) {
            fail(violation);
            return;
        }
        int shortLength = second & ~MASKED;
        int lengthBytes = shortLength == 127 ? Long.BYTES : shortLength == 126 ? Short.BYTES : 0;
        boolean masked = (second & MASKED) != 0;
        if (header.position() < 2 + lengthBytes + (masked ? Integer.BYTES : 0)) {
            return;
        }
        remaining = switch (lengthBytes) {
            case Long.BYTES -> header.getLong(2);
            case Short.BYTES -> Short.toUnsignedInt(header.getShort(2));
            default -> shortLength;
        };
        mask = masked ? header.getInt(2 + lengthBytes) : 0;
        header.clear();
        begin(first);
    }

    private String check(int first, int second) {
        boolean deflated = (first & COMPRESSED) != 0;
        if ((first & RESERVED) != 0) {
            return "RSV2 and RSV3 must be clear";
        }
        if (deflated && !compressionAgreed) {
            return "compressed frame received without negotiated permessage-deflate";
        }
        if (maskRequired && (second & MASKED) == 0) {
            return "mask bit missing";
        }
        return switch (first & 0x0f) {
            case CLOSE, PING, PONG -> checkControl(first, second);
            case TEXT, BINARY ->
                messageEnds ? null : "new message started before final frame for previous message was received";
            case CONTINUATION -> messageEnds || deflated ? "invalid continuation frame" : null;
            default -> "unknown opcode " + (first & 0x0f);
        };
    }

    private static String checkControl(int first, int second) {
        if ((second & ~MASKED) > MAX_CONTROL_PAYLOAD) {
            return "control frame length bigger than maximum allowed of " + MAX_CONTROL_PAYLOAD + " bytes";
        }
        if ((first & FINAL) == 0) {
            return "control frame does not have final bit set";
        }
        return (first & COMPRESSED) == 0 ? null : "control frame must not be compressed";
    }

    private void begin(int first) {
        opcode = first & 0x0f;
        if (remaining < 0) {
            fail("invalid 64-bit payload length");
        } else if (opcode >= CLOSE) {
            control.clear();
            stage = Stage.CONTROL;
        } else {
            messageEnds = (first & FINAL) != 0;
            if (opcode != CONTINUATION) {
                compressed = (first & COMPRESSED) != 0;
            }
            stage = Stage.DATA;
        }
    }

    private void payload(ByteBuf bytes) {
        int from = bytes.readerIndex();
        int end = bytes.writerIndex();
        int length = (int) Math.min(remaining, end - from);
        unmask(bytes, from, from + length);
        remaining -= length;
        Stage frame = stage;
        if (remaining == 0) {
            stage = Stage.HEADER;
        }
        if (frame == Stage.DATA) {
            // A window on the same buffer, since a slice would be an allocation for each frame.
            sink.data(bytes.writerIndex(from + length), compressed, messageEnds && remaining == 0);
            bytes.setIndex(from + length, end);
            return;
        }
        bytes.readBytes(control.array(), control.position(), length);
        control.position(control.position() + length);
        if (remaining == 0) {
            controlFrame(control.flip());
        }
    }

    private void unmask(ByteBuf bytes, int from, int to) {
        if (mask == 0) {
            return;
        }
        long wide = Integer.toUnsignedLong(mask) << Integer.SIZE | Integer.toUnsignedLong(mask);
        int i = from;
        for (; i + Long.BYTES <= to; i += Long.BYTES) {
            bytes.setLong(i, bytes.getLong(i) ^ wide);
        }
        for (; i < to; i++) {
            mask = Integer.rotateLeft(mask, Byte.SIZE);
            bytes.setByte(i, bytes.getByte(i) ^ mask);
        }
    }

    private void controlFrame(ByteBuffer payload) {
        if (opcode == PING) {
            byte[] copy = new byte[payload.remaining()];
            payload.get(copy);
            sink.ping(copy);
        } else if (opcode == CLOSE) {
            closeFrame(payload);
        }
    }

    private void closeFrame(ByteBuffer payload) {
        stop();
        if (!payload.hasRemaining()) {
            sink.close(NO_STATUS, "");
            return;
        }
        if (payload.remaining() == 1) {
            fail("close frame payload cannot be 1 byte");
            return;
        }
        int status = Short.toUnsignedInt(payload.getShort());
        if (!isStatus(status)) {
            fail("invalid close status code " + status);
            return;
        }
        try {
            sink.close(
                    status, StandardCharsets.UTF_8.newDecoder().decode(payload).toString());
        } catch (CharacterCodingException _) {
            sink.close(INVALID_DATA, "invalid utf8 body in close frame");
        }
    }

    private static boolean isStatus(int status) {
        return (status >= 1000 && status <= 1003)
                || (status >= 1007 && status <= 1014)
                || (status >= 3000 && status <= 4999);
    }

    private void fail(String violation) {
        stop();
        sink.violation(violation);
    }
}
