package io.penstock.broker.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.util.List;

/**
 * A private key with its certificate chain.
 *
 * @param chain the key's own certificate first, the others as the file lists them
 */
public record CertifiedKey(PrivateKey key, List<X509Certificate> chain) {
    /** @throws IllegalArgumentException naming the file that cannot be used, or the two that do not belong together */
    public static CertifiedKey read(TlsOptions.Certificate files) {
        List<X509Certificate> chain = PemFiles.read(files.certFile()).chain();
        PublicKey certified = chain.getFirst().getPublicKey();
        String both = ": key " + files.keyFile() + ", certificate " + files.certFile();
        try {
            PrivateKey key = PemFiles.read(files.keyFile()).privateKey(certified);
            if (!key.getAlgorithm().equals(certified.getAlgorithm())) {
                throw new IllegalArgumentException("tls: private key type does not match public key type" + both);
            }
            if (!isPair(key, certified)) {
                throw new IllegalArgumentException("tls: private key does not match public key" + both);
            }
            return new CertifiedKey(key, chain);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException(
                    "tls: failed to parse private key " + files.keyFile() + ": " + e.getMessage()
                            + "; supported are RSA, ECDSA on P-256, P-384 or P-521, and Ed25519",
                    e);
        }
    }

    private static boolean isPair(PrivateKey key, PublicKey certified) throws GeneralSecurityException {
        if (key instanceof RSAKey one && certified instanceof RSAKey other) {
            return one.getModulus().equals(other.getModulus());
        }
        Signature signature = Signature.getInstance(key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "EdDSA");
        byte[] sample = certified.getEncoded();
        signature.initSign(key);
        signature.update(sample);
        byte[] signed = signature.sign();
        signature.initVerify(certified);
        signature.update(sample);
        try {
            return signature.verify(signed);
        } catch (SignatureException _) {
            // The signature has the size of another curve.
            return false;
        }
    }

    X509Certificate certificate() {
        return chain.getFirst();
    }

    /** The key type as the TLS engine names it. */
    String type() {
        return certificate().getPublicKey().getAlgorithm();
    }

    @Override
    public String toString() {
        return certificate().getSubjectX500Principal().toString();
    }
}
