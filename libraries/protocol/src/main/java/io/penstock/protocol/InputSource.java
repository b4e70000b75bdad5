package io.penstock.protocol;

/** Input that was read but is copied into the parser's array only on demand. Positions are those of the array. */
public interface InputSource {

    /** The position behind its last byte, or 0 when it does not stand behind this array. */
    int limit(byte[] parsed);

    /** Copies bytes to another array. */
    void copy(int from, byte[] target, int at, int length);

    /** Copies a range into the array. */
    void load(int from, int to);
}
