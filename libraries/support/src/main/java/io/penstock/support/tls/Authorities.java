package io.penstock.support.tls;

import io.penstock.protocol.tls.KeyStores;
import io.penstock.protocol.tls.ValidAuthorities;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.logging.Logger;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** The trusted authorities: those of a PEM file as it is now, those of the JVM, or both, except expired ones. Thread-safe. */
final class Authorities {
    /** The JDK's, because penstock-admin uses this class without Quarkus's libraries. */
    private static final Logger LOG = Logger.getLogger(Authorities.class.getName());

    private final Optional<Path> file;
    private final boolean withSystem;

    private byte[] content;
    private X509ExtendedTrustManager manager;
    private Optional<Instant> firstEnd = Optional.empty();
    private boolean failing;

    /** @throws IllegalArgumentException when the file holds no certificates */
    Authorities(Optional<Path> file, boolean withSystem) {
        this.file = file;
        this.withSystem = withSystem;
        if (file.isPresent()) {
            try {
                read(file.get());
            } catch (IOException | GeneralSecurityException e) {
                throw new IllegalArgumentException(unusable(e), e);
            }
        }
    }

    /** Reads the file for each handshake. While it cannot be used, the authorities that it last held apply. */
    synchronized X509ExtendedTrustManager current() {
        try {
            if (file.isPresent()) {
                read(file.get());
            } else if (manager == null) {
                manager = managerOf(null);
            }
            failing = false;
        } catch (IOException | GeneralSecurityException e) {
            if (manager == null) {
                throw new IllegalStateException("the JVM's trust store cannot be read", e);
            }
            if (!failing) {
                LOG.severe(unusable(e) + "; the earlier authorities stay in use");
            }
            failing = true;
        }
        return manager;
    }

    /** Whether the file, as it is now, cannot be used. */
    synchronized boolean isFailing() {
        if (file.isPresent()) {
            var _ = current();
        }
        return failing;
    }

    /** When the first authority of the file ends. Empty without a file. */
    synchronized Optional<Instant> firstEnd() {
        if (file.isPresent()) {
            var _ = current();
        }
        return firstEnd;
    }

    private void read(Path path) throws IOException, GeneralSecurityException {
        byte[] now = Files.readAllBytes(path);
        if (Arrays.equals(now, content)) {
            return;
        }
        List<Certificate> trusted = new ArrayList<>(
                CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(separated(now))));
        if (trusted.isEmpty()) {
            throw new CertificateException("it is empty");
        }
        Optional<Instant> end = trusted.stream()
                .map(authority -> ((X509Certificate) authority).getNotAfter().toInstant())
                .min(Comparator.naturalOrder());
        if (withSystem) {
            trusted.addAll(List.of(managerOf(null).getAcceptedIssuers()));
        }
        manager = managerOf(KeyStores.trusting(trusted));
        content = now;
        firstEnd = end;
    }

    /** Repairs PEM files that were joined without a newline or have byte order marks. Latin-1 leaves DER unchanged. */
    private static byte[] separated(byte[] content) {
        return new String(content, StandardCharsets.ISO_8859_1)
                .replace("\u00EF\u00BB\u00BF-----BEGIN", "-----BEGIN")
                .replaceAll("(-----END CERTIFICATE-----)\\h*", "$1\n")
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    private static X509ExtendedTrustManager managerOf(KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory factory = ValidAuthorities.factory();
        factory.init(store);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    private String unusable(Exception cause) {
        String why = cause instanceof IOException ? "cannot be read" : "is not a PEM file of certificates";
        return "the authority file " + file.orElseThrow() + " " + why + " (" + cause + ")";
    }
}
