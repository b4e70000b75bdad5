package io.penstock.controlplane.delivery.connector;

import io.penstock.controlplane.platform.web.Names;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.regex.Pattern;

/** Checks pasted PEM text, and repairs its indentation and line breaks. Pure. */
final class PemText {
    static final int MAX_CHARACTERS = 32 * 1024;

    private static final Pattern BLOCK = Pattern.compile("-----BEGIN ([A-Z ]{1,30})-----([^-]*+)-----END \\1-----");

    private PemText() {}

    /** Well-formed text comes back unchanged, so that Terraform sees no difference. Null for blank text. */
    static String certificates(String field, String text) {
        if (Fields.stripped(text) == null) {
            return null;
        }
        Fields.check(
                !text.contains("PRIVATE KEY"),
                field,
                "it contains a private key, which belongs in the secret for the TLS key");
        List<String> blocks = blocks(field, text, "CERTIFICATE");
        Fields.check(
                !blocks.isEmpty() && blocks.size() == text.split("-----BEGIN", -1).length - 1,
                field,
                "PEM certificates, each from -----BEGIN CERTIFICATE----- to -----END CERTIFICATE-----");
        for (String block : blocks) {
            try {
                var _ = CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(block.getBytes(StandardCharsets.US_ASCII)));
            } catch (CertificateException damaged) {
                throw Fields.invalid(field, "a certificate is damaged; copy it again");
            }
        }
        String lines = "\n" + text.replace("\r\n", "\n") + "\n";
        return Names.isWellFormed(text) && blocks.stream().allMatch(block -> lines.contains("\n" + block))
                ? text
                : String.join("", blocks);
    }

    static String privateKey(String field, String text) {
        Fields.check(
                !text.contains("ENCRYPTED"), field, "the key is encrypted; decrypt it with: openssl pkey -in key.pem");
        List<String> blocks = blocks(field, text, "(RSA |EC )?PRIVATE KEY");
        Fields.check(
                blocks.size() == 1,
                field,
                "one PEM key, from -----BEGIN PRIVATE KEY----- to -----END PRIVATE KEY-----");
        return blocks.getFirst();
    }

    private static List<String> blocks(String field, String text, String label) {
        Fields.check(text.length() <= MAX_CHARACTERS, field, "at most " + MAX_CHARACTERS + " characters");
        return BLOCK.matcher(text)
                .results()
                .filter(block -> block.group(1).matches(label))
                .map(block -> "-----BEGIN " + block.group(1) + "-----\n"
                        + block.group(2).replaceAll("\\\\[rn]|[\\s\\h]", "").replaceAll(".{1,64}", "$0\n")
                        + "-----END " + block.group(1) + "-----\n")
                .toList();
    }
}
