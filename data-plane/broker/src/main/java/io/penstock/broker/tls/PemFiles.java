package io.penstock.broker.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.util.encoders.DecoderException;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads certificates and private keys from PEM files. Text between the blocks and blocks of other types are skipped, so
 * one file may hold the key and the chain. Every failure is an {@link IllegalArgumentException} that names the file.
 */
public final class PemFiles {
    private static final Logger LOG = LoggerFactory.getLogger(PemFiles.class);
    private static final String CERTIFICATE = "CERTIFICATE";
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    /** The end of a block with more text on its line, as after joining files that lack a final newline. */
    private static final Pattern JOINED_END = Pattern.compile("(?m)(-----END [^-\\r\\n]++-----)\\h*+(?!$)");

    private PemFiles() {}

    /** The certificates of a file in their order; at least one. */
    static List<X509Certificate> chain(Path file) {
        List<X509Certificate> chain = new ArrayList<>();
        for (PemObject block : blocks(file)) {
            if (block.getType().equals(CERTIFICATE)) {
                try {
                    chain.add(certificate(block));
                } catch (CertificateException e) {
                    throw new IllegalArgumentException(
                            "x509: malformed certificate in " + file + ": " + e.getMessage(), e);
                }
            }
        }
        if (chain.isEmpty()) {
            throw new IllegalArgumentException("tls: failed to find a CERTIFICATE PEM block in " + file);
        }
        return List.copyOf(chain);
    }

    /** The readable certificates of a bundle of authorities; at least one. */
    public static List<X509Certificate> authorities(Path file) {
        List<X509Certificate> authorities = new ArrayList<>();
        String cause = "it holds no CERTIFICATE PEM block";
        for (PemObject block : blocks(file)) {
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
            throw new IllegalArgumentException("failed to parse root ca certificate " + file + ": " + cause);
        }
        return List.copyOf(authorities);
    }

    /** The first private key of a file, converted to PKCS #8. */
    static PrivateKeyInfo privateKey(Path file) {
        PemObject block = blocks(file).stream()
                .filter(one -> one.getType().endsWith("PRIVATE KEY"))
                .findFirst()
                .orElseThrow(
                        () -> new IllegalArgumentException("tls: failed to find a PRIVATE KEY PEM block in " + file));
        if (block.getType().startsWith("ENCRYPTED") || !block.getHeaders().isEmpty()) {
            throw new IllegalArgumentException("tls: failed to parse private key: " + file
                    + " is encrypted; remove the passphrase with 'openssl pkey'");
        }
        try {
            return pkcs8(ASN1Sequence.getInstance(block.getContent()));
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException(
                    "tls: failed to parse private key: " + file + " is not in PKCS #1, PKCS #8 or SEC 1 format", e);
        }
    }

    // Tools often mislabel the block, so the format is taken from the element that follows the version number.
    private static PrivateKeyInfo pkcs8(ASN1Sequence key) throws IOException {
        return switch (key.getObjectAt(1)) {
            case ASN1Integer _ ->
                new PrivateKeyInfo(new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE), key);
            case ASN1OctetString _ ->
                new PrivateKeyInfo(
                        new AlgorithmIdentifier(
                                X9ObjectIdentifiers.id_ecPublicKey,
                                ECPrivateKey.getInstance(key).getParametersObject()),
                        key);
            default -> PrivateKeyInfo.getInstance(key);
        };
    }

    private static X509Certificate certificate(PemObject block) throws CertificateException {
        return (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(block.getContent()));
    }

    private static List<PemObject> blocks(Path file) {
        String text = text(file);
        try {
            return blocks(file, JOINED_END.matcher(text).replaceAll("$1\n"));
        } catch (IllegalArgumentException e) {
            // A file stays usable if its damage is only in a joined block, which the reader skips.
            List<PemObject> blocks = blocks(file, text);
            LOG.warn("{}; blocks that begin on the line of another's END are ignored", e.getMessage());
            return blocks;
        }
    }

    private static List<PemObject> blocks(Path file, String text) {
        List<PemObject> blocks = new ArrayList<>();
        try (PemReader reader = new PemReader(new StringReader(text))) {
            for (PemObject block = reader.readPemObject(); block != null; block = reader.readPemObject()) {
                blocks.add(block);
            }
        } catch (IOException | DecoderException e) {
            throw new IllegalArgumentException("tls: malformed PEM data in " + file + ": " + e.getMessage(), e);
        }
        return blocks;
    }

    private static String text(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8).replace(BYTE_ORDER_MARK, "");
        } catch (NoSuchFileException e) {
            throw new IllegalArgumentException("open " + file + ": no such file or directory", e);
        } catch (AccessDeniedException e) {
            throw new IllegalArgumentException("open " + file + ": permission denied", e);
        } catch (IOException e) {
            throw new IllegalArgumentException("read " + file + ": " + e.getMessage(), e);
        }
    }
}
