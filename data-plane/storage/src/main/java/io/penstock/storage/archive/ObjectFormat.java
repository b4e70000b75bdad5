package io.penstock.storage.archive;

import io.penstock.protocol.binary.S2Block;
import io.penstock.protocol.binary.S2Exception;
import io.penstock.storage.codec.Bytes;
import io.penstock.storage.compress.S2Encoder;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encodes and decodes the chunks of one object, on one thread. Little endian:
 *
 * <pre>
 * object  frames, then the {@link FrameTable}; each is cut into chunks of at most 32 KiB
 * frame   whole records in the segments' format, at most 256 KiB unless it has only one
 * chunk   int stored bytes * 2, plus 1 for an S2 block; the bytes under AES-GCM; a tag of 16 bytes
 * </pre>
 *
 * <p>A chunk's nonce is its offset in the object followed by its header, so the tag covers both.
 */
final class ObjectFormat {
    static final int FRAME_BYTES = 256 << 10;

    private static final int CHUNK_BYTES = 32 << 10;
    private static final int HEADER = 4;
    private static final int TAG = 16;

    private final SecretKeySpec key;
    private final Cipher cipher;
    private final byte[] chunk = new byte[HEADER + CHUNK_BYTES + TAG];
    private final byte[] unpacked = new byte[CHUNK_BYTES];
    private long offset;

    /** @param offset where in the object the next chunk begins */
    ObjectFormat(byte[] key, long offset) {
        this.key = new SecretKeySpec(key, "AES");
        this.offset = offset;
        try {
            this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime has no AES-GCM", e);
        }
    }

    long offset() {
        return offset;
    }

    /** @param encoder null for no compression */
    void write(OutputStream out, byte[] plain, int length, S2Encoder encoder) throws IOException {
        for (int at = 0; at < length; at += CHUNK_BYTES) {
            int count = Math.min(CHUNK_BYTES, length - at);
            int packed = encoder == null ? count : encoder.encode(plain, at, count);
            if (packed < count && decodesTo(encoder.bytes(), packed, plain, at, count)) {
                writeChunk(out, packed << 1 | 1, encoder.bytes(), 0);
            } else {
                writeChunk(out, count << 1, plain, at);
            }
        }
    }

    private boolean decodesTo(byte[] block, int blockBytes, byte[] plain, int at, int count) {
        try {
            return Arrays.equals(unpacked, 0, S2Block.decode(block, 0, blockBytes, unpacked), plain, at, at + count);
        } catch (S2Exception e) {
            return false;
        }
    }

    private void writeChunk(OutputStream out, int header, byte[] source, int at) throws IOException {
        Bytes.putInt(chunk, 0, header);
        try {
            init(Cipher.ENCRYPT_MODE, header);
            int length = HEADER + cipher.doFinal(source, at, header >>> 1, chunk, HEADER);
            out.write(chunk, 0, length);
            offset += length;
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot encrypt: " + e.getMessage(), e);
        }
    }

    /** Decodes the chunks before the offset {@code end} into {@code plain}, which must have room for them. */
    void read(InputStream in, long end, byte[] plain) throws IOException {
        int at = 0;
        while (offset < end) {
            fill(in, HEADER);
            int header = Bytes.getInt(chunk, 0);
            int stored = header >>> 1;
            if (stored > CHUNK_BYTES) {
                throw damaged(null);
            }
            fill(in, stored + TAG);
            try {
                init(Cipher.DECRYPT_MODE, header);
                if ((header & 1) == 0) {
                    at += cipher.doFinal(chunk, 0, stored + TAG, plain, at);
                } else {
                    int count = S2Block.decode(cipher.doFinal(chunk, 0, stored + TAG), 0, stored, unpacked);
                    System.arraycopy(unpacked, 0, plain, at, count);
                    at += count;
                }
            } catch (GeneralSecurityException e) {
                throw damaged(e);
            }
            offset += HEADER + stored + TAG;
        }
    }

    private void fill(InputStream in, int length) throws IOException {
        if (in.readNBytes(chunk, 0, length) < length) {
            throw new EOFException("the object ends early, in the chunk at offset " + offset);
        }
    }

    private IOException damaged(Exception cause) {
        return new IOException("the object is damaged at offset " + offset, cause);
    }

    private void init(int mode, int header) throws GeneralSecurityException {
        byte[] nonce = new byte[Long.BYTES + HEADER];
        Bytes.putLong(nonce, 0, offset);
        Bytes.putInt(nonce, Long.BYTES, header);
        cipher.init(mode, key, new GCMParameterSpec(TAG * Byte.SIZE, nonce));
    }
}
