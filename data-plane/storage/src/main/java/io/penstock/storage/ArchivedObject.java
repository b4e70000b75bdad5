package io.penstock.storage;

import java.util.Arrays;

/**
 * An immutable object in the archive, with the messages that a range held when it was written.
 *
 * @param first first sequence of the range
 * @param last last sequence of the range, inclusive
 * @param key the object's AES key; shared, never changed
 * @param size bytes of the whole object
 * @param tableBytes bytes of the frame table, which ends the object
 */
public record ArchivedObject(long first, long last, String name, byte[] key, long size, int tableBytes) {
    public static final int KEY_BYTES = 32;

    @Override
    public boolean equals(Object other) {
        return other instanceof ArchivedObject that
                && first == that.first
                && last == that.last
                && name.equals(that.name)
                && Arrays.equals(key, that.key)
                && size == that.size
                && tableBytes == that.tableBytes;
    }

    @Override
    public int hashCode() {
        return name.hashCode();
    }

    @Override
    public String toString() {
        return name + " (" + first + " to " + last + ")";
    }
}
