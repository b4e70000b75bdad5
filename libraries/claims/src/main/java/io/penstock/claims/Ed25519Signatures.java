package io.penstock.claims;

import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** Ed25519 on raw keys, by Bouncy Castle. The JDK's implementation is too slow for thousands of logins at once. */
final class Ed25519Signatures {
    static {
        // Otherwise Bouncy Castle unpacks native code into the temporary folder.
        System.getProperties().putIfAbsent("org.bouncycastle.native.cpu_variant", "java");
    }

    private Ed25519Signatures() {}

    static byte[] publicKey(byte[] seed) {
        byte[] key = new byte[Ed25519.PUBLIC_KEY_SIZE];
        Ed25519.generatePublicKey(seed, 0, key, 0);
        return key;
    }

    static byte[] sign(byte[] seed, byte[] data) {
        byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
        Ed25519.sign(seed, 0, data, 0, data.length, signature, 0);
        return signature;
    }

    static boolean verify(byte[] publicKey, byte[] data, byte[] signature) {
        return signature.length == Ed25519.SIGNATURE_SIZE
                && Ed25519.verify(signature, 0, publicKey, 0, data, 0, data.length);
    }
}
