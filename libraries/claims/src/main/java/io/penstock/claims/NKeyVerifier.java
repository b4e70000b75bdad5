package io.penstock.claims;

/** Verifies signatures of nkeys. Safe from any thread. */
public final class NKeyVerifier {
    private NKeyVerifier() {}

    /** Whether the signature of the data was made by this public key; false too for a text that is no signing key. */
    public static boolean verify(String publicKey, byte[] data, byte[] signature) {
        return NKeys.isPublicKey(publicKey)
                && NKeys.typeOf(publicKey) != KeyType.CURVE
                && Ed25519Signatures.verify(NKeys.rawPublicKey(publicKey), data, signature);
    }
}
