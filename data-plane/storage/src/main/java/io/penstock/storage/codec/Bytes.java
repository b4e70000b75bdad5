package io.penstock.storage.codec;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Numbers in byte arrays, little endian. */
public final class Bytes {
    private static final VarHandle SHORTS =
            MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private static final byte[] EMPTY = {};

    private Bytes() {}

    public static int getUnsignedShort(byte[] bytes, int at) {
        return (short) SHORTS.get(bytes, at) & 0xffff;
    }

    public static void putShort(byte[] bytes, int at, int value) {
        SHORTS.set(bytes, at, (short) value);
    }

    /** A copy of a range; empty ranges share one array. */
    public static byte[] copy(byte[] bytes, int from, int to) {
        return from == to ? EMPTY : Arrays.copyOfRange(bytes, from, to);
    }

    /** Writes a string whose characters are bytes. */
    @SuppressWarnings("deprecation") // It takes the low byte of each character, which is what is wanted.
    public static void putString(byte[] bytes, int at, String value) {
        value.getBytes(0, value.length(), bytes, at);
    }

    /** Whether these bytes are the string's characters. Compares from the end, where subjects tend to differ. */
    public static boolean equalsString(byte[] bytes, int at, int length, String value) {
        if (length != value.length()) {
            return false;
        }
        for (int i = length - 1; i >= 0; i--) {
            if ((bytes[at + i] & 0xff) != value.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    public static int getInt(byte[] bytes, int at) {
        return (int) INTS.get(bytes, at);
    }

    public static void putInt(byte[] bytes, int at, int value) {
        INTS.set(bytes, at, value);
    }

    public static long getLong(byte[] bytes, int at) {
        return (long) LONGS.get(bytes, at);
    }

    public static void putLong(byte[] bytes, int at, long value) {
        LONGS.set(bytes, at, value);
    }
}
