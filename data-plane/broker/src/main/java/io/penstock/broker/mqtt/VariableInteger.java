package io.penstock.broker.mqtt;

/** MQTT's variable byte integer: seven bits in each of up to four bytes, the lowest first. */
final class VariableInteger {
    static final int MAX = (1 << 28) - 1;

    private VariableInteger() {}

    /** Returns the position after the number that starts at {@code at}, or -1 if it is incomplete. */
    static int end(byte[] bytes, int at, int limit) {
        for (int i = at; i < limit; i++) {
            if (bytes[i] >= 0) {
                return i + 1;
            }
            if (i - at == 3) {
                throw new PacketException(Reason.MALFORMED_PACKET, "a length has more than four bytes");
            }
        }
        return -1;
    }

    static int read(byte[] bytes, int at, int end) {
        int value = 0;
        for (int i = end - 1; i >= at; i--) {
            value = value << 7 | (bytes[i] & 0x7F);
        }
        return value;
    }

    static int size(int value) {
        return (38 - Integer.numberOfLeadingZeros(value | 1)) / 7;
    }

    /** Returns the position after the number. */
    static int write(int value, byte[] out, int at) {
        int position = at;
        int rest = value;
        for (; rest > 0x7F; rest >>= 7) {
            out[position++] = (byte) (rest | 0x80);
        }
        out[position] = (byte) rest;
        return position + 1;
    }
}
