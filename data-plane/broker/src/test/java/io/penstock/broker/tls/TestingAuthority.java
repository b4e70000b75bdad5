package io.penstock.broker.tls;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.Set;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V3TBSCertificateGenerator;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

/** A certificate with its key, made in memory. One with an EC key can issue others. */
public record TestingAuthority(X509Certificate certificate, KeyPair keys) {
    /** What a certificate has beyond its name and key. */
    public enum Trait {
        SIGNS,
        EXPIRED,
        CLIENT_ONLY,
        SERVER_ONLY,
        ANY_USAGE
    }

    public static TestingAuthority root(String name, Trait... traits) throws Exception {
        KeyPair keys = generate("EC");
        return sign(new X500Name("CN=" + name), keys, name, keys, Set.of(traits));
    }

    /** The name is both the common name and a DNS name. */
    public TestingAuthority issue(String name, Trait... traits) throws Exception {
        return issue(name, generate("EC"), traits);
    }

    TestingAuthority issue(String name, KeyPair own, Trait... traits) throws Exception {
        X500Name issuer =
                X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
        return sign(issuer, keys, name, own, Set.of(traits));
    }

    static KeyPair generate(String algorithm) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        if (!algorithm.equals("Ed25519")) {
            generator.initialize(algorithm.equals("RSA") ? 1024 : 256);
        }
        return generator.generateKeyPair();
    }

    private static TestingAuthority sign(X500Name issuer, KeyPair signer, String name, KeyPair own, Set<Trait> traits)
            throws Exception {
        ExtensionsGenerator extensions = new ExtensionsGenerator();
        extensions.addExtension(
                Extension.subjectAlternativeName, false, new GeneralNames(new GeneralName(GeneralName.dNSName, name)));
        extensions.addExtension(Extension.basicConstraints, true, new BasicConstraints(traits.contains(Trait.SIGNS)));
        for (Trait trait : traits) {
            KeyPurposeId usage = switch (trait) {
                case CLIENT_ONLY -> KeyPurposeId.id_kp_clientAuth;
                case SERVER_ONLY -> KeyPurposeId.id_kp_serverAuth;
                case ANY_USAGE -> KeyPurposeId.anyExtendedKeyUsage;
                case SIGNS, EXPIRED -> null;
            };
            if (usage != null) {
                extensions.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(usage));
            }
        }
        AlgorithmIdentifier algorithm = new AlgorithmIdentifier(X9ObjectIdentifiers.ecdsa_with_SHA256);
        V3TBSCertificateGenerator fields = new V3TBSCertificateGenerator();
        fields.setSerialNumber(new ASN1Integer(1));
        fields.setSignature(algorithm);
        fields.setIssuer(issuer);
        fields.setSubject(new X500Name("CN=" + name));
        fields.setStartDate(inDays(-2));
        fields.setEndDate(inDays(traits.contains(Trait.EXPIRED) ? -1 : 1));
        fields.setSubjectPublicKeyInfo(
                SubjectPublicKeyInfo.getInstance(own.getPublic().getEncoded()));
        fields.setExtensions(extensions.generate());
        TBSCertificate signed = fields.generateTBSCertificate();
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(signer.getPrivate());
        signature.update(signed.getEncoded());
        byte[] der = new DERSequence(new ASN1Encodable[] {signed, algorithm, new DERBitString(signature.sign())})
                .getEncoded();
        return new TestingAuthority(
                (X509Certificate)
                        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der)),
                own);
    }

    private static Time inDays(int days) {
        return new Time(Date.from(Instant.now().plus(Duration.ofDays(days))));
    }

    String certificatePem() throws GeneralSecurityException {
        return pem("CERTIFICATE", certificate.getEncoded());
    }

    String keyPem() {
        return pem("PRIVATE KEY", keys.getPrivate().getEncoded());
    }

    static String pem(String kind, byte[] der) {
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
                .formatted(kind, Base64.getMimeEncoder().encodeToString(der), kind);
    }
}
