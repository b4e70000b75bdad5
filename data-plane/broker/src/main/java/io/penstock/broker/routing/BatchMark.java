package io.penstock.broker.routing;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.penstock.broker.transport.Slice;
import io.penstock.broker.transport.SocketConnection;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A random number on all messages of a connection that has sent a fast batch, by which a stream keeps them in order. On routes
 * and gateways it travels as the name of a queue group, which older nodes ignore. Reused; owned by the lane's thread.
 */
public final class BatchMark {
    private static final byte[] FAST_BATCH = ".$FI".getBytes(US_ASCII);
    private static final byte[] HEAD = "_sys_penstock_batch=".getBytes(US_ASCII);
    private static final int DIGITS = 8;

    private final byte[] name = Arrays.copyOf(HEAD, HEAD.length + DIGITS);

    /** 0 for none. */
    private int value;

    public int value() {
        return value;
    }

    public void set(int mark) {
        value = mark;
    }

    /** Marks a message that enters this node over a connection. */
    void takeFrom(SocketConnection publisher, Slice reply) {
        if (publisher == null) {
            return;
        }
        int end = reply.offset() + reply.length();
        if (reply.length() > FAST_BATCH.length
                && publisher.batchMark == 0
                && Arrays.equals(reply.bytes(), end - FAST_BATCH.length, end, FAST_BATCH, 0, FAST_BATCH.length)) {
            publisher.batchMark = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
        }
        value = publisher.batchMark;
    }

    /** Adds the mark, if there is one, to the copy for the server at this place. */
    void addTo(QueueChoices choices, int place) {
        if (value != 0) {
            for (int i = 0; i < DIGITS; i++) {
                name[name.length - 1 - i] = (byte) HexFormat.of().toLowHexDigit(value >>> (4 * i));
            }
            choices.add(place, name);
        }
    }

    /** Takes the name of a queue group if it is a mark, and returns whether it is one. */
    public boolean read(byte[] bytes, int offset, int length) {
        if (length != name.length || !Arrays.equals(bytes, offset, offset + HEAD.length, HEAD, 0, HEAD.length)) {
            return false;
        }
        for (int i = HEAD.length; i < length; i++) {
            value = value << 4 | Character.digit(bytes[offset + i], 16);
        }
        return true;
    }
}
