package io.penstock.accountservice.custody;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/** A wrapping key that this process holds in memory. */
final class LocalWrappingKey implements WrappingKey {
    private static final int FINGERPRINT_BYTES = 6;

    private final byte[] key;
    private final SecureRandom random;
    private final String id;

    LocalWrappingKey(byte[] key, SecureRandom random) {
        this.key = key;
        this.random = random;
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(key);
            this.id = "file:" + HexFormat.of().formatHex(hash, 0, FINGERPRINT_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JDK offers no SHA-256", e);
        }
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public byte[] wrap(String context, byte[] dataKey) {
        return Envelope.seal(key, context, dataKey, random);
    }

    @Override
    public byte[] unwrap(String context, byte[] wrapped) {
        return Envelope.open(key, context, wrapped);
    }

    @Override
    public Optional<String> versionOf(String context, byte[] wrapped) {
        try {
            Arrays.fill(unwrap(context, wrapped), (byte) 0);
            return Optional.of(id);
        } catch (VaultException _) {
            return Optional.empty();
        }
    }
}
