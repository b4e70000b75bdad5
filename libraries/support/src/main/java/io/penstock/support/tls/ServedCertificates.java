package io.penstock.support.tls;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.Certificate;
import java.security.interfaces.RSAKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import javax.net.ssl.X509KeyManager;

/** Reads the certificate chains that a listener would serve. */
final class ServedCertificates {
    private ServedCertificates() {}

    /** @throws GeneralSecurityException when a key does not belong to its certificate */
    static List<Certificate> of(KeyStore store, X509KeyManager keys) throws GeneralSecurityException {
        List<Certificate> all = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            Certificate[] chain = store.getCertificateChain(alias);
            PrivateKey key = keys.getPrivateKey(alias);
            if (chain == null || key == null) {
                continue;
            }
            if (!belongTogether(key, chain[0].getPublicKey())) {
                throw new GeneralSecurityException("the private key does not belong to the certificate");
            }
            all.addAll(List.of(chain));
        }
        return all;
    }

    private static boolean belongTogether(PrivateKey key, PublicKey certified) throws GeneralSecurityException {
        if (!key.getAlgorithm().equals(certified.getAlgorithm())) {
            return false;
        }
        String algorithm = key instanceof RSAKey
                ? "SHA256withRSA"
                : key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : key.getAlgorithm();
        Signature signer = Signature.getInstance(algorithm);
        signer.initSign(key);
        signer.update(certified.getEncoded());
        Signature verifier = Signature.getInstance(algorithm);
        verifier.initVerify(certified);
        verifier.update(certified.getEncoded());
        try {
            return verifier.verify(signer.sign());
        } catch (SignatureException _) {
            // The signature has the length of another key size.
            return false;
        }
    }
}
