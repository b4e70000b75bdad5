package io.penstock.server;

import io.penstock.broker.tls.Authorities;
import io.penstock.broker.tls.PemFiles;
import io.penstock.broker.tls.TlsEndpoint;
import io.penstock.broker.tls.TlsOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.awaitility.Awaitility;

/** Makes keys and certificates with the openssl command, as operators do. */
public final class TestingAuthority {
    public static final String EC = "ecparam -name prime256v1 -genkey";
    public static final String LOCAL = "subjectAltName=DNS:localhost,IP:127.0.0.1";
    private static final DateTimeFormatter OPENSSL_TIME =
            DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'").withZone(ZoneOffset.UTC);

    private final Path directory;
    private final Issued root;
    private int count;

    /** A certificate and its key. */
    public record Issued(Path certificate, Path key) {
        /** The settings of a {@code tls} block that shows it. */
        public String settings() {
            return "cert_file: \"" + certificate + "\", key_file: \"" + key + "\"";
        }

        public X509Certificate parsed() {
            return PemFiles.authorities(certificate).getFirst();
        }
    }

    public TestingAuthority(Path directory) throws IOException, InterruptedException {
        this.directory = Files.createDirectories(directory);
        this.root = issue((Issued) null, EC, "/CN=" + directory.getFileName(), "basicConstraints=critical,CA:TRUE");
    }

    public Path certificate() {
        return root.certificate();
    }

    /** The setting of a {@code tls} block that trusts this authority. */
    public String trusted() {
        return "ca_file: \"" + root.certificate() + "\"";
    }

    public Issued issue(String keyCommand, String subject, String... extensions)
            throws IOException, InterruptedException {
        return issue(root, keyCommand, subject, extensions);
    }

    /** @param issuer null for a self-signed certificate */
    public Issued issue(Issued issuer, String keyCommand, String subject, String... extensions)
            throws IOException, InterruptedException {
        count++;
        Issued issued = new Issued(directory.resolve(count + ".pem"), directory.resolve(count + ".key"));
        Files.writeString(issued.key(), openssl(List.of(keyCommand.split(" ", -1))));
        List<String> request = new ArrayList<>(List.of("req", "-x509", "-config", "/dev/null", "-days", "2", "-utf8"));
        request.addAll(List.of("-key", issued.key().toString(), "-subj", subject));
        if (issuer != null) {
            request.addAll(List.of(
                    "-CA",
                    issuer.certificate().toString(),
                    "-CAkey",
                    issuer.key().toString()));
        }
        request.addAll(List.of("-addext", "subjectKeyIdentifier=hash"));
        for (String extension : extensions) {
            request.addAll(List.of("-addext", extension));
        }
        Files.writeString(issued.certificate(), openssl(request));
        return issued;
    }

    /** The same key and names in a certificate that ends at this second. */
    Issued endingAt(Instant end, Issued model) throws IOException, InterruptedException {
        count++;
        Path settings = Files.writeString(directory.resolve("ca.conf"), """
                [own]
                database = %s
                serial = %s
                policy = names
                copy_extensions = copy
                [names]
                commonName = supplied
                """.formatted(
                        Files.writeString(directory.resolve("index"), ""), directory.resolve("serial")));
        String certificate = model.certificate().toString();
        String key = model.key().toString();
        Path request = Files.writeString(
                directory.resolve("request.pem"),
                openssl(List.of("x509", "-x509toreq", "-copy_extensions", "copy", "-in", certificate, "-key", key)));
        List<String> signing = new ArrayList<>(List.of("ca", "-batch", "-notext", "-rand_serial", "-md", "sha256"));
        signing.addAll(List.of("-config", settings.toString(), "-name", "own", "-outdir", directory.toString()));
        signing.addAll(List.of(
                "-cert", certificate().toString(), "-keyfile", root.key().toString()));
        signing.addAll(List.of("-in", request.toString(), "-enddate", OPENSSL_TIME.format(end)));
        return new Issued(Files.writeString(directory.resolve(count + ".pem"), openssl(signing)), model.key());
    }

    /** What a test does with a certificate while it is valid. It may be repeated with another certificate. */
    public interface Use {
        void accept(Issued certificate) throws Exception;
    }

    /** Returns when a copy of the certificate has been used and has then expired. A slow machine gets a longer one. */
    public void useUntilExpired(Issued model, Use use) throws Exception {
        for (int seconds = 3; ; seconds *= 2) {
            Instant end = Instant.now().plusSeconds(seconds).truncatedTo(ChronoUnit.SECONDS);
            try {
                use.accept(endingAt(end, model));
                Awaitility.await()
                        .atMost(Duration.ofSeconds(seconds + 60L))
                        .until(() -> Instant.now().isAfter(end.plusMillis(1)));
                return;
            } catch (AssertionError e) {
                if (Instant.now().isBefore(end) || seconds > 60) {
                    throw e;
                }
            }
        }
    }

    private String openssl(List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("openssl"));
        command.addAll(arguments);
        Path errors = directory.resolve("openssl.log");
        Process process =
                new ProcessBuilder(command).redirectError(errors.toFile()).start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(command + ": " + Files.readString(errors));
        }
        return out;
    }

    /** A client that trusts this authority by the runtime's own rules, and shows {@code own} unless it is null. */
    public SSLContext client(Issued own) throws GeneralSecurityException, IOException {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("root", root.parsed());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        KeyManager[] keys = own == null
                ? null
                : new KeyManager[] {
                    new TlsEndpoint(TlsOptions.of(own.certificate(), own.key()), Authorities.none()).keys()
                };
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys, trust.getTrustManagers(), null);
        return context;
    }
}
