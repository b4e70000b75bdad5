package io.penstock.protocol.binary;

/**
 * Snappy's framing format, which readers of S2 read too.
 *
 * <pre>
 *   stream = ff 06 00 00 "sNaPpY" chunk…
 *   chunk  = 00 (compressed) or 01 (plain), length in three bytes, masked CRC32C of the original, body
 * </pre>
 */
public final class S2Frames {
    /** Bytes of a chunk before its body. */
    public static final int CHUNK_HEADER_BYTES = 8;

    private static final int COMPRESSED = 0;
    private static final int PLAIN = 1;
    private static final int CHECKSUM_BYTES = 4;

    private S2Frames() {}

    /** The bytes that begin a stream. */
    public static byte[] streamStart() {
        return new byte[] {(byte) 0xff, 6, 0, 0, 's', 'N', 'a', 'P', 'p', 'Y'};
    }

    /**
     * The header of a chunk, to be written in little-endian order.
     *
     * @param crc CRC32C of the original bytes
     */
    public static long chunkHeader(boolean compressed, int bodyBytes, int crc) {
        return (compressed ? COMPRESSED : PLAIN) | (long) (CHECKSUM_BYTES + bodyBytes) << 8 | (long) mask(crc) << 32;
    }

    /** A CRC32C as a chunk stores it. */
    public static int mask(int crc) {
        return Integer.rotateRight(crc, 15) + 0xa282ead8;
    }
}
