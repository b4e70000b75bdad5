package io.penstock.broker.callout;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import org.bouncycastle.crypto.engines.Salsa20Engine;
import org.bouncycastle.crypto.engines.XSalsa20Engine;
import org.bouncycastle.crypto.macs.Poly1305;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;
import org.bouncycastle.util.Pack;

/**
 * NaCl's box between two xkeys, from the primitives of Bouncy Castle. Immutable.
 *
 * <pre>
 * sealed = "xkv1" nonce(24) Poly1305(16) XSalsa20(message)
 * </pre>
 */
public final class Box {
    private static final byte[] VERSION = "xkv1".getBytes(StandardCharsets.US_ASCII);
    private static final int KEY_BYTES = 32;
    private static final int NONCE_BYTES = 24;
    private static final int TAG_BYTES = 16;
    private static final int TAG_AT = VERSION.length + NONCE_BYTES;
    private static final int TEXT_AT = TAG_AT + TAG_BYTES;
    private static final int[] SIGMA =
            Pack.littleEndianToInt("expand 32-byte k".getBytes(StandardCharsets.US_ASCII), 0, 4);

    /** The words of the Salsa20 state that HSalsa20 puts out. */
    private static final int[] OUTPUT_WORDS = {0, 5, 10, 15, 6, 7, 8, 9};

    static {
        // Otherwise Bouncy Castle unpacks native code into the temporary folder, which these ciphers do not use.
        System.getProperties().putIfAbsent("org.bouncycastle.native.cpu_variant", "java");
    }

    private final byte[] key;

    Box(byte[] sharedSecret) {
        this.key = hsalsa20(sharedSecret);
    }

    /** HSalsa20 of a zero input: Salsa20's core without its final addition. */
    private static byte[] hsalsa20(byte[] secret) {
        int[] state = new int[16];
        for (int i = 0; i < SIGMA.length; i++) {
            state[5 * i] = SIGMA[i];
        }
        Pack.littleEndianToInt(secret, 0, state, 1, 4);
        Pack.littleEndianToInt(secret, 16, state, 11, 4);
        int[] mixed = new int[16];
        Salsa20Engine.salsaCore(Salsa20Engine.DEFAULT_ROUNDS, state, mixed);
        return Pack.intToLittleEndian(
                Arrays.stream(OUTPUT_WORDS).map(i -> mixed[i] - state[i]).toArray());
    }

    public byte[] seal(byte[] message, SecureRandom random) {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        byte[] sealed = Arrays.copyOf(VERSION, TEXT_AT + message.length);
        System.arraycopy(nonce, 0, sealed, VERSION.length, NONCE_BYTES);
        XSalsa20Engine cipher = cipher(sealed);
        byte[] tagKey = tagKey(cipher);
        cipher.processBytes(message, 0, message.length, sealed, TEXT_AT);
        System.arraycopy(tag(tagKey, sealed), 0, sealed, TAG_AT, TAG_BYTES);
        return sealed;
    }

    /** The message, or null when it was not sealed with this box or was changed afterwards. */
    public byte[] open(byte[] sealed) {
        if (sealed.length < TEXT_AT || !Arrays.equals(sealed, 0, VERSION.length, VERSION, 0, VERSION.length)) {
            return null;
        }
        XSalsa20Engine cipher = cipher(sealed);
        if (!MessageDigest.isEqual(tag(tagKey(cipher), sealed), Arrays.copyOfRange(sealed, TAG_AT, TEXT_AT))) {
            return null;
        }
        byte[] message = new byte[sealed.length - TEXT_AT];
        cipher.processBytes(sealed, TEXT_AT, message.length, message, 0);
        return message;
    }

    private XSalsa20Engine cipher(byte[] sealed) {
        XSalsa20Engine cipher = new XSalsa20Engine();
        cipher.init(true, new ParametersWithIV(new KeyParameter(key), sealed, VERSION.length, NONCE_BYTES));
        return cipher;
    }

    /** The first bytes of the key stream are the key of the tag. */
    private static byte[] tagKey(XSalsa20Engine cipher) {
        byte[] tagKey = new byte[KEY_BYTES];
        cipher.processBytes(tagKey, 0, KEY_BYTES, tagKey, 0);
        return tagKey;
    }

    private static byte[] tag(byte[] tagKey, byte[] sealed) {
        Poly1305 mac = new Poly1305();
        mac.init(new KeyParameter(tagKey));
        mac.update(sealed, TEXT_AT, sealed.length - TEXT_AT);
        byte[] tag = new byte[TAG_BYTES];
        mac.doFinal(tag, 0);
        return tag;
    }
}
