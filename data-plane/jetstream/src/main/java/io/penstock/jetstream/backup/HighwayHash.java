package io.penstock.jetstream.backup;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/** HighwayHash with a result of 64 bits: the checksum in the files of nats-server. Not thread-safe. */
final class HighwayHash {
    private static final int PACKET = 32;
    private static final long[] INIT0 = {
        0xdbe6d5d5fe4cce2fL, 0xa4093822299f31d0L, 0x13198a2e03707344L, 0x243f6a8885a308d3L
    };
    private static final long[] INIT1 = {
        0x3bd39e10cb0ef593L, 0xc0acf169b5f18a8cL, 0xbe5466cf34e90c6cL, 0x452821e638d01377L
    };

    private final long[] key = new long[4];
    private final long[] v0 = new long[4];
    private final long[] v1 = new long[4];
    private final long[] mul0 = new long[4];
    private final long[] mul1 = new long[4];
    private final byte[] packet = new byte[PACKET];
    private final ByteBuffer lanes = ByteBuffer.wrap(packet).order(ByteOrder.LITTLE_ENDIAN);
    private int filled;

    /** @param name the key is its SHA-256, as nats-server derives it */
    HighwayHash(String name) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8));
            ByteBuffer.wrap(digest)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .asLongBuffer()
                    .get(key);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
        reset();
    }

    private void reset() {
        for (int i = 0; i < 4; i++) {
            mul0[i] = INIT0[i];
            mul1[i] = INIT1[i];
            v0[i] = INIT0[i] ^ key[i];
            v1[i] = INIT1[i] ^ Long.rotateLeft(key[i], 32);
        }
        filled = 0;
    }

    void update(byte[] bytes, int offset, int length) {
        for (int done = 0; done < length; ) {
            int count = Math.min(length - done, PACKET - filled);
            System.arraycopy(bytes, offset + done, packet, filled, count);
            filled += count;
            done += count;
            if (filled == PACKET) {
                mixPacket();
                filled = 0;
            }
        }
    }

    /** The hash of all bytes since the last call. */
    long finish() {
        if (filled > 0) {
            mixRemainder();
        }
        for (int round = 0; round < 4; round++) {
            mix(
                    Long.rotateLeft(v0[2], 32),
                    Long.rotateLeft(v0[3], 32),
                    Long.rotateLeft(v0[0], 32),
                    Long.rotateLeft(v0[1], 32));
        }
        long hash = v0[0] + v1[0] + mul0[0] + mul1[0];
        reset();
        return hash;
    }

    private void mixRemainder() {
        for (int i = 0; i < 4; i++) {
            v0[i] += ((long) filled << 32) + filled;
            long high = Integer.rotateLeft((int) (v1[i] >>> 32), filled);
            v1[i] = high << 32 | Integer.toUnsignedLong(Integer.rotateLeft((int) v1[i], filled));
        }
        int odd = filled & 3;
        int whole = filled - odd;
        int tail = 0;
        if (filled >= 16) {
            tail = lanes.getInt(filled - 4);
        } else if (odd > 0) {
            tail = (packet[whole] & 0xff)
                    | (packet[whole + (odd >>> 1)] & 0xff) << 8
                    | (packet[filled - 1] & 0xff) << 16;
        }
        Arrays.fill(packet, whole, PACKET, (byte) 0);
        lanes.putInt(filled >= 16 ? 28 : 16, tail);
        mixPacket();
    }

    private void mixPacket() {
        mix(lanes.getLong(0), lanes.getLong(8), lanes.getLong(16), lanes.getLong(24));
    }

    private void mix(long a0, long a1, long a2, long a3) {
        multiply(0, a0);
        multiply(1, a1);
        multiply(2, a2);
        multiply(3, a3);
        zip(v1, v0, 0);
        zip(v1, v0, 2);
        zip(v0, v1, 0);
        zip(v0, v1, 2);
    }

    private void multiply(int lane, long input) {
        v1[lane] += mul0[lane] + input;
        mul0[lane] ^= (v1[lane] & 0xffffffffL) * (v0[lane] >>> 32);
        v0[lane] += mul1[lane];
        mul1[lane] ^= (v0[lane] & 0xffffffffL) * (v1[lane] >>> 32);
    }

    /** Shuffles the bytes of two lanes and adds them to the same lanes of the other vector. */
    private static void zip(long[] from, long[] to, int lane) {
        long low = from[lane];
        long high = from[lane + 1];
        to[lane] += ((low & 0xff000000L) | (high & 0xff00000000L)) >>> 24
                | ((low & 0xff0000000000L) | (high & 0xff000000000000L)) >>> 16
                | (low & 0xff0000L)
                | (low & 0xff00L) << 32
                | (high & 0xff00000000000000L) >>> 8
                | low << 56;
        to[lane + 1] += ((high & 0xff000000L) | (low & 0xff00000000L)) >>> 24
                | (high & 0xff0000L)
                | (high & 0xff0000000000L) >>> 16
                | (high & 0xff00L) << 24
                | (low & 0xff000000000000L) >>> 8
                | (high & 0xffL) << 48
                | (low & 0xff00000000000000L);
    }
}
