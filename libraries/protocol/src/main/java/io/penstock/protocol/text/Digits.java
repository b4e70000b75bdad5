package io.penstock.protocol.text;

/** Reads a number within a subject without allocating. */
public final class Digits {
    private Digits() {}

    /** A number of at most 18 digits and no sign; -1 for anything else. */
    public static long parse(String text, int from, int to) {
        if (to - from < 1 || to - from > 18) {
            return -1;
        }
        long value = 0;
        for (int i = from; i < to; i++) {
            int digit = text.charAt(i) - '0';
            if (digit < 0 || digit > 9) {
                return -1;
            }
            value = value * 10 + digit;
        }
        return value;
    }
}
