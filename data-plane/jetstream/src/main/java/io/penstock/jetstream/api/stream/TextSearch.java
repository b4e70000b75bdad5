package io.penstock.jetstream.api.stream;

import java.util.List;

/** Finds any of a few short byte strings in one pass (shift-and), ignoring the case of ASCII letters. Immutable. */
final class TextSearch {

    /** The texts have at most this many bytes together: one bit of a long stands for each. */
    static final int MAX_BYTES = Long.SIZE;

    /** For each byte value, the positions in the texts that accept it. */
    private final long[] positions = new long[256];

    private final long starts;
    private final long ends;

    /** @throws IllegalArgumentException when a text is empty or all together are too long */
    TextSearch(List<byte[]> texts) {
        long first = 0;
        long last = 0;
        int bit = 0;
        for (byte[] text : texts) {
            if (text.length == 0 || bit + text.length > MAX_BYTES) {
                throw new IllegalArgumentException("texts have 1 to " + MAX_BYTES + " bytes together");
            }
            first |= 1L << bit;
            for (byte b : text) {
                int lower = b | 0x20;
                positions[b & 0xff] |= 1L << bit;
                if (lower >= 'a' && lower <= 'z') {
                    positions[b ^ 0x20] |= 1L << bit;
                }
                bit++;
            }
            last |= 1L << (bit - 1);
        }
        starts = first;
        ends = last;
    }

    boolean isIn(byte[] bytes) {
        long state = 0;
        for (byte b : bytes) {
            state = ((state << 1) | starts) & positions[b & 0xff];
            if ((state & ends) != 0) {
                return true;
            }
        }
        return false;
    }

    /** @param subject wire bytes as characters */
    boolean isIn(String subject, int from) {
        long state = 0;
        for (int i = from; i < subject.length(); i++) {
            state = ((state << 1) | starts) & positions[subject.charAt(i) & 0xff];
            if ((state & ends) != 0) {
                return true;
            }
        }
        return false;
    }
}
