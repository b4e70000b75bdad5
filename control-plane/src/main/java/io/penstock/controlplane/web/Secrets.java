package io.penstock.controlplane.web;

import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Keys for what the control plane seals for itself, each derived from the one configured secret under a label of its own:
 * cursors, form tokens, codes and session records. Thread-safe.
 */
@Singleton
public final class Secrets {
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;

    private final byte[] root;
    private final Cursors cursors;
    private final SecureRandom random = new SecureRandom();

    /** `root` is the configuration value `penstock.session.secret`: 32 bytes in base64. */
    @Inject
    public Secrets(@ConfigProperty(name = "penstock.session.secret") String root) {
        this.root = Base64.getDecoder().decode(root.trim());
        if (this.root.length != 32) {
            throw new IllegalArgumentException("penstock.session.secret must be 32 bytes in base64, it has "
                    + this.root.length + "; make one with: openssl rand -base64 32");
        }
        this.cursors = new Cursors(key("cursor"));
    }

    public Cursors cursors() {
        return cursors;
    }

    public byte[] key(String label) {
        return hmac(root, label);
    }

    public byte[] mac(String label, String value) {
        return hmac(key(label), value);
    }

    public byte[] random(int bytes) {
        byte[] entropy = new byte[bytes];
        random.nextBytes(entropy);
        return entropy;
    }

    public String token(int bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(random(bytes));
    }

    /** A nonce followed by the AES-256-GCM ciphertext, which opens only for the same label and {@code owner}. */
    public byte[] seal(String label, byte[] owner, byte[] plain) {
        byte[] nonce = random(NONCE_BYTES);
        try {
            byte[] text = cipher(Cipher.ENCRYPT_MODE, label, owner, nonce).doFinal(plain);
            return ByteBuffer.allocate(NONCE_BYTES + text.length)
                    .put(nonce)
                    .put(text)
                    .array();
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    public byte[] unseal(String label, byte[] owner, byte[] sealed) throws GeneralSecurityException {
        return cipher(Cipher.DECRYPT_MODE, label, owner, Arrays.copyOf(sealed, NONCE_BYTES))
                .doFinal(sealed, NONCE_BYTES, sealed.length - NONCE_BYTES);
    }

    private Cipher cipher(int mode, String label, byte[] owner, byte[] nonce) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(key(label), "AES"), new GCMParameterSpec(TAG_BITS, nonce));
        cipher.updateAAD(owner);
        return cipher;
    }

    /** Six digits. */
    public String code() {
        return String.format("%06d", random.nextInt(1_000_000));
    }

    /** HMAC-SHA256. */
    public static byte[] hmac(byte[] key, String value) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac.doFinal(value.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
