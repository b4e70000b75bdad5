package io.penstock.broker.callout;

import io.penstock.claims.KeyType;
import io.penstock.claims.NKeys;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.NamedParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.security.spec.XECPrivateKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import javax.crypto.KeyAgreement;

/** An xkey: an X25519 key pair. Immutable. */
public final class CurveKey {
    private static final String ALGORITHM = "X25519";
    private static final byte[] X509_PREFIX = HexFormat.of().parseHex("302a300506032b656e032100");
    private static final byte BASE_POINT = 9;

    private final PrivateKey privateKey;
    private final String publicKey;

    /** @param seed 32 secret bytes */
    public CurveKey(byte[] seed) {
        try {
            this.privateKey = KeyFactory.getInstance(ALGORITHM)
                    .generatePrivate(new XECPrivateKeySpec(NamedParameterSpec.X25519, seed));
            byte[] base = Arrays.copyOf(new byte[] {BASE_POINT}, NKeys.RAW_LENGTH);
            this.publicKey = NKeys.encodePublicKey(KeyType.CURVE, multiply(privateKey, base));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK offers no X25519", e);
        }
    }

    /** The public key as text, {@code X…}. */
    public String publicKey() {
        return publicKey;
    }

    /** The box that this key shares with another public key. */
    public Box boxWith(String peer) throws CalloutException {
        try {
            return new Box(multiply(privateKey, NKeys.rawPublicKey(peer)));
        } catch (GeneralSecurityException e) {
            throw new CalloutException("The xkey " + peer + " cannot be used: " + e.getMessage());
        }
    }

    private static byte[] multiply(PrivateKey scalar, byte[] point) throws GeneralSecurityException {
        byte[] encoded = Arrays.copyOf(X509_PREFIX, X509_PREFIX.length + point.length);
        System.arraycopy(point, 0, encoded, X509_PREFIX.length, point.length);
        KeyAgreement agreement = KeyAgreement.getInstance(ALGORITHM);
        agreement.init(scalar);
        agreement.doPhase(KeyFactory.getInstance(ALGORITHM).generatePublic(new X509EncodedKeySpec(encoded)), true);
        return agreement.generateSecret();
    }
}
