package io.penstock.localstack;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Two authorities, {@code own} and {@code other}, and for each holder a link to the folder of its current pair. */
final class TestingCertificates {
    private static final String REQUEST =
            "req -x509 -config /dev/null -days 2 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 ";
    private static final List<String> AUTHORITIES = List.of("own", "other");

    private final Path folder;

    TestingCertificates(Path folder) throws IOException, InterruptedException {
        this.folder = Files.createDirectories(folder);
        for (String name : AUTHORITIES) {
            openssl(
                    folder,
                    REQUEST
                            + "-subj /CN=%1$s -addext basicConstraints=critical,CA:TRUE -keyout %1$s.key -out %1$s.pem"
                                    .formatted(name));
        }
        trust("own");
    }

    /** The authority file of all services. */
    Path bundle() {
        return folder.resolve("ca.pem");
    }

    void trust(String... authorities) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String name : authorities) {
            text.append(Files.readString(folder.resolve(name + ".pem")));
        }
        Files.move(Files.writeString(folder.resolve("next"), text), bundle(), ATOMIC_MOVE);
    }

    Path certificate(String holder) {
        return folder.resolve(holder).resolve("tls.crt");
    }

    Path key(String holder) {
        return folder.resolve(holder).resolve("tls.key");
    }

    /** Replaces the holder's pair by swapping the link, as Kubernetes does. */
    Certificate issue(String holder, String authority, String host)
            throws IOException, InterruptedException, GeneralSecurityException {
        Path pair = Files.createTempDirectory(folder, holder);
        openssl(
                pair,
                REQUEST
                        + "-subj /CN=%s -addext subjectAltName=DNS:%s".formatted(holder, host)
                        + " -CA ../%1$s.pem -CAkey ../%1$s.key -keyout tls.key -out tls.crt".formatted(authority));
        Files.move(Files.createSymbolicLink(folder.resolve("next"), pair), folder.resolve(holder), ATOMIC_MOVE);
        return read(certificate(holder));
    }

    /** Trusts both authorities, and shows the holder's certificate. */
    SSLContext context(String holder) throws IOException, InterruptedException, GeneralSecurityException {
        openssl(folder.resolve(holder), "pkcs12 -export -in tls.crt -inkey tls.key -passout pass:p -out tls.p12");
        char[] password = {'p'};
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(KeyStore.getInstance(folder.resolve(holder).resolve("tls.p12").toFile(), password), password);
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        for (String name : AUTHORITIES) {
            trusted.setCertificateEntry(name, read(folder.resolve(name + ".pem")));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    private static Certificate read(Path file) throws IOException, GeneralSecurityException {
        try (InputStream in = Files.newInputStream(file)) {
            return CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }

    private static void openssl(Path in, String arguments) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(("openssl " + arguments).split(" ", -1))
                .directory(in.toFile())
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(said).isZero();
    }
}
