package io.penstock.protocol;

/** Input that was read but is copied into the parser's array only on demand. Positions are those of the array. */
public interface InputSource {

    /** Whether it stands behind this array and has everything before {@code end}. */
    boolean holds(byte[] parsed, int end);

    /** Copies a range into the array. */
    void load(int from, int to);
}
