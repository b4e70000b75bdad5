package io.penstock.protocol.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.util.encoders.DecoderException;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/**
 * The certificates and the private key of a PEM text. Text between the blocks and blocks of other types are skipped, so one
 * text may hold the key and the chain. Bad text is an {@link IllegalArgumentException} that names its source.
 * A program that uses this class must depend on {@code bcpkix}.
 */
public final class Pem {
    private static final String CERTIFICATE = "CERTIFICATE";

    /** The end of a block with more text on its line, as after joining files that lack a final newline. */
    private static final Pattern JOINED_END = Pattern.compile("(?m)(-----END [^-\\r\\n]++-----)\\h*+(?!$)");

    private static final Pattern DELIMITER = Pattern.compile("-----(?:BEGIN|END) [A-Z ]++-----");

    private final String source;
    private final List<PemObject> blocks = new ArrayList<>();

    private Pem(String source, String text) {
        this.source = source;
        try (PemReader reader = new PemReader(new StringReader(text.replace("\uFEFF", "")))) {
            for (PemObject block = reader.readPemObject(); block != null; block = reader.readPemObject()) {
                blocks.add(block);
            }
        } catch (IOException | DecoderException e) {
            throw new IllegalArgumentException("tls: malformed PEM data in " + source + ": " + e.getMessage(), e);
        }
    }

    /** @param source the file or field that messages name */
    public static Pem of(String source, String text) {
        return new Pem(source, JOINED_END.matcher(text).replaceAll("$1\n"));
    }

    /** For the value of a field, which may be indented or have lost its line breaks. In a file, that disables a block. */
    public static Pem pasted(String source, String text) {
        return new Pem(source, DELIMITER.matcher(text).replaceAll("\n$0\n"));
    }

    /** Skips the blocks that begin on the line of another's END. */
    public static Pem withoutJoinedBlocks(String source, String text) {
        return new Pem(source, text);
    }

    /** The certificates in their order; at least one. */
    public List<X509Certificate> chain() {
        List<X509Certificate> chain = new ArrayList<>();
        for (PemObject block : blocks) {
            if (block.getType().equals(CERTIFICATE)) {
                try {
                    chain.add(certificate(block));
                } catch (CertificateException e) {
                    throw new IllegalArgumentException(
                            "x509: malformed certificate in " + source + ": " + e.getMessage(), e);
                }
            }
        }
        if (chain.isEmpty()) {
            throw new IllegalArgumentException("tls: failed to find a CERTIFICATE PEM block in " + source);
        }
        return List.copyOf(chain);
    }

    /** The readable certificates of a bundle of authorities; at least one. */
    public List<X509Certificate> authorities() {
        List<X509Certificate> authorities = new ArrayList<>();
        String cause = "it holds no CERTIFICATE PEM block";
        for (PemObject block : blocks) {
            if (block.getType().equals(CERTIFICATE)) {
                try {
                    authorities.add(certificate(block));
                } catch (CertificateException e) {
                    // One odd entry of a system's bundle must not make the others unusable.
                    cause = e.getMessage();
                }
            }
        }
        if (authorities.isEmpty()) {
            throw new IllegalArgumentException("failed to parse root ca certificate " + source + ": " + cause);
        }
        return List.copyOf(authorities);
    }

    /** Whether the text holds a key without a passphrase. */
    public boolean hasPlainKey() {
        return plainKey().isPresent();
    }

    /**
     * The first key without a passphrase, in PKCS #8, PKCS #1 or SEC 1 format.
     *
     * @param certified gives the curve of a key that names none
     * @throws IOException if the JVM cannot use a key of this kind
     */
    public PrivateKey privateKey(PublicKey certified) throws IOException {
        PrivateKeyInfo key = parse(plainKey().orElseThrow(this::noPlainKey).getContent());
        AlgorithmIdentifier named = key.getPrivateKeyAlgorithm();
        AlgorithmIdentifier own =
                SubjectPublicKeyInfo.getInstance(certified.getEncoded()).getAlgorithm();
        if (named.getParameters() == null && named.getAlgorithm().equals(own.getAlgorithm())) {
            key = new PrivateKeyInfo(own, key.parsePrivateKey());
        }
        return new JcaPEMKeyConverter().getPrivateKey(key);
    }

    private Optional<PemObject> plainKey() {
        return blocks.stream()
                .filter(block -> isKey(block)
                        && !block.getType().startsWith("ENCRYPTED")
                        && block.getHeaders().isEmpty())
                .findFirst();
    }

    private static boolean isKey(PemObject block) {
        return block.getType().endsWith("PRIVATE KEY");
    }

    private IllegalArgumentException noPlainKey() {
        return new IllegalArgumentException(
                blocks.stream().anyMatch(Pem::isKey)
                        ? "tls: failed to parse private key: " + source
                                + " is encrypted; remove the passphrase with 'openssl pkey'"
                        : "tls: failed to find a PRIVATE KEY PEM block in " + source);
    }

    private PrivateKeyInfo parse(byte[] key) {
        try (PEMParser parser = new PEMParser(Reader.nullReader()) {
            @Override
            public PemObject readPemObject() {
                return new PemObject(label(key), key);
            }
        }) {
            Object parsed = parser.readObject();
            return parsed instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : (PrivateKeyInfo) parsed;
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException(
                    "tls: failed to parse private key: " + source + " is not in PKCS #1, PKCS #8 or SEC 1 format", e);
        }
    }

    /** Tools often mislabel a key, and nats-server accepts that. The element after the version number shows the format. */
    private static String label(byte[] key) {
        return switch (ASN1Sequence.getInstance(key).getObjectAt(1)) {
            case ASN1Integer _ -> "RSA PRIVATE KEY";
            case ASN1OctetString _ -> "EC PRIVATE KEY";
            default -> "PRIVATE KEY";
        };
    }

    private static X509Certificate certificate(PemObject block) throws CertificateException {
        return (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(block.getContent()));
    }
}
