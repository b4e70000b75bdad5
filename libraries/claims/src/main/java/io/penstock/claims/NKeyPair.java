package io.penstock.claims;

import java.security.SecureRandom;
import java.util.Arrays;

/**
 * An Ed25519 key pair with its seed. Safe to use from several threads until closed.
 *
 * <p>{@link #close} wipes the seed, after which signing fails.
 */
public final class NKeyPair implements NKeySigner, AutoCloseable {
    private final KeyType type;
    private final String publicKey;
    private final byte[] rawSeed;
    private boolean closed;

    private NKeyPair(KeyType type, byte[] rawSeed) {
        if (type == KeyType.CURVE) {
            throw new NKeyException("a curve key (SX…) seals boxes and does not sign");
        }
        this.type = type;
        this.rawSeed = rawSeed;
        this.publicKey = NKeys.encodePublicKey(type, Ed25519Signatures.publicKey(rawSeed));
    }

    /** A new pair from 32 random bytes. */
    public static NKeyPair generate(KeyType type, SecureRandom random) {
        byte[] raw = new byte[NKeys.RAW_LENGTH];
        random.nextBytes(raw);
        return new NKeyPair(type, raw);
    }

    /** The pair of a seed's text in ASCII bytes, which stay the caller's to wipe. */
    public static NKeyPair fromSeed(byte[] seedText) {
        return new NKeyPair(NKeys.seedType(seedText), NKeys.rawSeed(seedText));
    }

    /** The pair of a seed's text, which stays the caller's to wipe. */
    public static NKeyPair fromSeed(char[] seedText) {
        byte[] text = new byte[seedText.length];
        for (int i = 0; i < text.length; i++) {
            text[i] = (byte) (seedText[i] < 128 ? seedText[i] : 0);
        }
        try {
            return fromSeed(text);
        } finally {
            Arrays.fill(text, (byte) 0);
        }
    }

    public KeyType type() {
        return type;
    }

    @Override
    public String publicKey() {
        return publicKey;
    }

    /** The seed's text in ASCII bytes; the caller wipes them. */
    public synchronized byte[] seed() {
        requireOpen();
        return NKeys.encodeSeed(type, rawSeed);
    }

    @Override
    public synchronized byte[] sign(byte[] data) {
        requireOpen();
        return Ed25519Signatures.sign(rawSeed, data);
    }

    @Override
    public synchronized void close() {
        closed = true;
        Arrays.fill(rawSeed, (byte) 0);
    }

    /** Only the public key: a pair may end up in a log line. */
    @Override
    public String toString() {
        return "NKeyPair[" + publicKey + "]";
    }

    private void requireOpen() {
        if (closed) {
            throw new IllegalStateException("the key pair of " + publicKey + " is closed");
        }
    }
}
