package io.penstock.broker.routing;

import io.penstock.broker.transport.Content;
import io.penstock.broker.transport.Slice;

/** Writes the parts of a message's head that all encoders share. Each method returns the position behind them. */
public final class MessageHead {

    /** Room for the verb, sizes, blanks and line end. */
    public static final int OVERHEAD = 5 + 1 + 1 + 10 + 1 + 10 + 2;

    private MessageHead() {}

    public static int copy(byte[] bytes, byte[] out, int at) {
        System.arraycopy(bytes, 0, out, at, bytes.length);
        return at + bytes.length;
    }

    /** Writes a subject and a blank, or nothing for an empty one. */
    public static int writeToken(Slice subject, byte[] out, int at) {
        if (subject.isEmpty()) {
            return at;
        }
        int p = subject.copyTo(out, at);
        out[p] = ' ';
        return p + 1;
    }

    /** Writes the sizes and ends the line. */
    public static int writeSizes(Content content, boolean withHeaders, byte[] out, int at) {
        int p = at;
        if (withHeaders) {
            p = writeNumber(content.headers().length(), out, p);
            out[p++] = ' ';
        }
        p = writeNumber(withHeaders ? content.length() : content.payloadLength(), out, p);
        out[p] = '\r';
        out[p + 1] = '\n';
        return p + 2;
    }

    private static int writeNumber(int value, byte[] out, int at) {
        int digits = 1;
        for (int rest = value; rest >= 10; rest /= 10) {
            digits++;
        }
        int rest = value;
        for (int i = at + digits - 1; i >= at; i--) {
            int next = rest / 10;
            out[i] = (byte) ('0' + rest - next * 10);
            rest = next;
        }
        return at + digits;
    }
}
