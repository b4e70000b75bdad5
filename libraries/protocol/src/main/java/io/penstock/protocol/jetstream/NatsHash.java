package io.penstock.protocol.jetstream;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The short hashes by which nats-server names nodes, accounts, origins and the lives of a stream. */
public final class NatsHash {
    private static final String DIGITS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    private static final int LENGTH = 8;

    private NatsHash() {}

    /** Eight letters and digits. */
    public static String of(String text) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            StringBuilder name = new StringBuilder(LENGTH);
            for (int i = 0; i < LENGTH; i++) {
                name.append(DIGITS.charAt((hash[i] & 0xff) % DIGITS.length()));
            }
            return name.toString();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    /** The value of {@code Nats-Stream-Identity} for a stream that was created at this time. */
    public static String identity(long createdNanos) {
        return of(GoTime.format(createdNanos));
    }
}
