package io.penstock.claims;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Optional;

/**
 * A digest of a set of account JWTs, by which two holders find the few accounts in which they may differ. Accounts fall into
 * buckets by their public keys, and each bucket is the XOR of the SHA-256 hashes of its JWTs. Not thread-safe.
 */
public final class ClaimsDigest {
    public static final int BUCKETS = 256;
    private static final int HASH_BYTES = 32;

    private final byte[] sums;

    /** The digest of no JWTs. */
    public ClaimsDigest() {
        this(new byte[BUCKETS * HASH_BYTES]);
    }

    private ClaimsDigest(byte[] sums) {
        this.sums = sums;
    }

    /** Reads the result of {@link #encode}; empty for anything of another length. */
    public static Optional<ClaimsDigest> decode(byte[] bytes) {
        return bytes.length == BUCKETS * HASH_BYTES ? Optional.of(new ClaimsDigest(bytes.clone())) : Optional.empty();
    }

    public byte[] encode() {
        return sums.clone();
    }

    public void add(String account, String jwt) {
        try {
            addHash(account, MessageDigest.getInstance("SHA-256").digest(jwt.getBytes(StandardCharsets.US_ASCII)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /** Adds a JWT by its SHA-256 hash. */
    public void addHash(String account, byte[] hash) {
        int offset = offset(account);
        for (int i = 0; i < HASH_BYTES; i++) {
            sums[offset + i] ^= hash[i];
        }
    }

    /** Whether both digests have the same JWTs in this account's bucket. */
    public boolean agreesOn(String account, ClaimsDigest other) {
        int from = offset(account);
        return Arrays.equals(sums, from, from + HASH_BYTES, other.sums, from, from + HASH_BYTES);
    }

    public boolean agreesWith(ClaimsDigest other) {
        return Arrays.equals(sums, other.sums);
    }

    /** The XOR of all hashes, which nats-server sends with {@code $SYS.REQ.CLAIMS.PACK}. */
    public byte[] total() {
        byte[] total = new byte[HASH_BYTES];
        for (int i = 0; i < sums.length; i++) {
            total[i % HASH_BYTES] ^= sums[i];
        }
        return total;
    }

    private static int offset(String account) {
        return Math.floorMod(account.hashCode(), BUCKETS) * HASH_BYTES;
    }
}
