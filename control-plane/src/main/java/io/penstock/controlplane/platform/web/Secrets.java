package io.penstock.controlplane.platform.web;

import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Keys for what the control plane seals for itself, each derived from the one configured secret under a label of its own:
 * cursors, form tokens, codes and session records. During a rotation, what the alternate secret made is accepted too, but nothing
 * new is made with it. Thread-safe.
 */
@Singleton
public final class Secrets {
    public static final String SECRET = "penstock.session.secret";
    public static final String ALTERNATE = "penstock.session.secret-alternate";

    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;

    private final byte[] root;

    /** The secret, then the alternate if there is one. */
    private final List<byte[]> accepted;

    private final Cursors cursors;
    private final SecureRandom random = new SecureRandom();

    public Secrets(String root) {
        this(root, Optional.empty());
    }

    /** Each secret is 32 bytes in base64. A blank alternate is none. */
    @Inject
    public Secrets(
            @ConfigProperty(name = SECRET) String root, @ConfigProperty(name = ALTERNATE) Optional<String> alternate) {
        this.root = decode(SECRET, root);
        this.accepted = alternate
                .filter(value -> !value.isBlank())
                .map(value -> List.of(this.root, decode(ALTERNATE, value)))
                .orElse(List.of(this.root));
        this.cursors = new Cursors(
                accepted.stream().map(secret -> hmac(secret, "cursor")).toList());
    }

    private static byte[] decode(String name, String base64) {
        String rule = name + " must be 32 bytes in base64";
        String advice = "; make one with: openssl rand -base64 32";
        byte[] secret;
        try {
            secret = Base64.getDecoder().decode(base64.trim());
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(rule + advice, malformed);
        }
        if (secret.length != 32) {
            throw new IllegalArgumentException(rule + ", it has " + secret.length + advice);
        }
        return secret;
    }

    public boolean hasAlternate() {
        return accepted.size() > 1;
    }

    public Cursors cursors() {
        return cursors;
    }

    public byte[] key(String label) {
        return hmac(root, label);
    }

    /** For a new MAC. Check one with {@link #verifies}, and look one up with {@link #macs}. */
    public byte[] mac(String label, String value) {
        return hmac(key(label), value);
    }

    /** The MAC under each accepted secret, the present one first. */
    public List<byte[]> macs(String label, String value) {
        return accepted.stream().map(secret -> hmac(hmac(secret, label), value)).toList();
    }

    public boolean verifies(String label, String value, byte[] mac) {
        return macs(label, value).stream().anyMatch(expected -> MessageDigest.isEqual(expected, mac));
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
            byte[] text = cipher(Cipher.ENCRYPT_MODE, key(label), owner, nonce).doFinal(plain);
            return ByteBuffer.allocate(NONCE_BYTES + text.length)
                    .put(nonce)
                    .put(text)
                    .array();
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    public byte[] unseal(String label, byte[] owner, byte[] sealed) throws GeneralSecurityException {
        try {
            return open(key(label), owner, sealed);
        } catch (AEADBadTagException otherSecret) {
            if (!hasAlternate()) {
                throw otherSecret;
            }
            return open(hmac(accepted.getLast(), label), owner, sealed);
        }
    }

    /** The value sealed under the present secret, or empty if it already is. Throws if no accepted secret opens it. */
    public Optional<byte[]> resealed(String label, byte[] owner, byte[] sealed) throws GeneralSecurityException {
        try {
            open(key(label), owner, sealed);
            return Optional.empty();
        } catch (AEADBadTagException otherSecret) {
            return Optional.of(seal(label, owner, unseal(label, owner, sealed)));
        }
    }

    private static byte[] open(byte[] key, byte[] owner, byte[] sealed) throws GeneralSecurityException {
        if (sealed.length < NONCE_BYTES + TAG_BITS / Byte.SIZE) {
            throw new AEADBadTagException("too short for a sealed value");
        }
        return cipher(Cipher.DECRYPT_MODE, key, owner, Arrays.copyOf(sealed, NONCE_BYTES))
                .doFinal(sealed, NONCE_BYTES, sealed.length - NONCE_BYTES);
    }

    private static Cipher cipher(int mode, byte[] key, byte[] owner, byte[] nonce) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BITS, nonce));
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
