package io.penstock.protocol.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.junit.jupiter.api.Test;

class PemTest {
    private static final List<String> LABELS = List.of("PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY");

    private static String block(String label, byte[] content) {
        return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
                .formatted(label, Base64.getMimeEncoder().encodeToString(content));
    }

    private static PrivateKey read(String text, KeyPair pair) throws Exception {
        return Pem.of("key.pem", text).privateKey(pair.getPublic());
    }

    @Test
    void readsPkcs8AndPkcs1UnderAnyLabel() throws Exception {
        KeyPair rsa = KeyPairGenerator.getInstance("RSA").generateKeyPair();
        KeyPair edwards = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        byte[] pkcs1 = PrivateKeyInfo.getInstance(rsa.getPrivate().getEncoded())
                .getPrivateKey()
                .getOctets();

        for (String label : LABELS) {
            assertThat(read(block(label, pkcs1), rsa)).isEqualTo(rsa.getPrivate());
            for (KeyPair pair : List.of(rsa, edwards)) {
                assertThat(read(block(label, pair.getPrivate().getEncoded()), pair))
                        .isEqualTo(pair.getPrivate());
            }
        }
    }

    @Test
    void readsSec1WithOrWithoutItsCurveUnderAnyLabel() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp384r1"));
        KeyPair pair = generator.generateKeyPair();
        ECPrivateKey own = (ECPrivateKey) pair.getPrivate();

        for (ASN1Encodable curve : new ASN1Encodable[] {SECObjectIdentifiers.secp384r1, null}) {
            byte[] sec1 = new org.bouncycastle.asn1.sec.ECPrivateKey(384, own.getS(), curve).getEncoded();
            for (String label : LABELS) {
                ECPrivateKey read = (ECPrivateKey) read(block(label, sec1), pair);
                assertThat(read.getS()).isEqualTo(own.getS());
                assertThat(read.getParams().getCurve())
                        .isEqualTo(own.getParams().getCurve());
            }
        }
    }

    @Test
    void skipsAnEncryptedKeyAndNamesItIfThereIsNoOther() throws Exception {
        KeyPair pair = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        String encrypted = block("ENCRYPTED PRIVATE KEY", new byte[] {1});

        assertThat(read(encrypted + block("PRIVATE KEY", pair.getPrivate().getEncoded()), pair))
                .isEqualTo(pair.getPrivate());
        assertThat(Pem.of("key.pem", encrypted).hasPlainKey()).isFalse();
        assertThatThrownBy(() -> read(encrypted, pair)).hasMessageContaining("key.pem is encrypted");
    }
}
