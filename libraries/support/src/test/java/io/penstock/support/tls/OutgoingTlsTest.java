package io.penstock.support.tls;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.quarkus.tls.CertificateUpdatedEvent;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import jakarta.enterprise.event.Event;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509KeyManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutgoingTlsTest {
    private static final char[] PASSWORD = "p".toCharArray();

    @TempDir
    private static Path directory;

    @BeforeAll
    static void issue() throws Exception {
        for (String name : List.of("a", "b")) {
            openssl(
                    "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=NAME"
                            + " -addext subjectAltName=DNS:localhost -keyout NAME.key -out NAME.pem",
                    name);
            openssl("pkcs12 -export -name own -in NAME.pem -inkey NAME.key -passout pass:p -out NAME.p12", name);
        }
    }

    private static void openssl(String arguments, String name) throws Exception {
        String[] command = ("openssl " + arguments.replace("NAME", name)).split(" ", -1);
        assertThat(new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .start()
                        .waitFor())
                .isZero();
    }

    private static KeyStore store(String name) throws Exception {
        return KeyStore.getInstance(directory.resolve(name + ".p12").toFile(), PASSWORD);
    }

    private static X509KeyManager keys(String name) throws Exception {
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store(name), PASSWORD);
        return (X509KeyManager) keys.getKeyManagers()[0];
    }

    /** Whether jnats gets through to a listener that greets as a node and shows this certificate. */
    private static boolean connects(OutgoingTls tls, String host, String certificate) throws Exception {
        SSLContext server = SSLContext.getInstance("TLS");
        server.init(new X509KeyManager[] {keys(certificate)}, null, null);
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> greet(listener, server));
            Options options = tls.nats(Options.builder(), List.of("tls://" + host + ":" + listener.getLocalPort()))
                    .noReconnect()
                    .connectionTimeout(Duration.ofMinutes(1))
                    .errorListener(new ErrorListener() {})
                    .build();
            Nats.connect(options).close();
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    @Test
    void anExpiredAuthorityVouchesForNobody() throws Exception {
        openssl("x509 -in a.pem -key a.key -days -1 -out NAME.pem", "expired");
        openssl(
                "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=NAME -CA a.pem -CAkey a.key"
                        + " -addext subjectAltName=DNS:localhost -keyout NAME.key -out NAME.pem",
                "signed");
        openssl("pkcs12 -export -name own -in NAME.pem -inkey NAME.key -passout pass:p -out NAME.p12", "signed");
        assertThat(connects(OutgoingTls.of(Optional.of(directory.resolve("a.pem"))), "localhost", "signed"))
                .isTrue();
        assertThat(connects(OutgoingTls.of(Optional.of(directory.resolve("expired.pem")), true), "localhost", "signed"))
                .isFalse();
    }

    private static void greet(ServerSocket listener, SSLContext context) {
        try (Socket plain = listener.accept()) {
            plain.getOutputStream().write("INFO {\"tls_required\":true}\r\n".getBytes(StandardCharsets.US_ASCII));
            Socket secure = context.getSocketFactory().createSocket(plain, null, true);
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(secure.getInputStream(), StandardCharsets.US_ASCII));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                if (line.equals("PING")) {
                    secure.getOutputStream().write("PONG\r\n".getBytes(StandardCharsets.US_ASCII));
                }
            }
        } catch (IOException _) {
            // The client refused the certificate.
        }
    }

    @Test
    void checksNameAndAuthorityAndFollowsTheFile() throws Exception {
        Path file = Files.copy(directory.resolve("a.pem"), directory.resolve("ca.pem"));
        OutgoingTls tls = OutgoingTls.of(Optional.of(file));
        assertThat(connects(tls, "localhost", "a")).isTrue();
        assertThat(connects(tls, "127.0.0.1", "a")).isFalse();
        assertThat(connects(tls, "localhost", "b")).isFalse();

        Files.writeString(file, Files.readString(directory.resolve("b.pem")).substring(0, 100));
        assertThat(connects(tls, "localhost", "a")).isTrue();
        assertThat(tls.isFailing()).isTrue();

        Files.copy(directory.resolve("b.pem"), file, REPLACE_EXISTING);
        assertThat(connects(tls, "localhost", "b")).isTrue();
        assertThat(connects(tls, "localhost", "a")).isFalse();
        assertThat(tls.isFailing()).isFalse();
    }

    @Test
    void trustsTheJvmsAuthoritiesOnlyWithoutAFileOrOnRequest() {
        Optional<Path> file = Optional.of(directory.resolve("a.pem"));
        int system = new Authorities(Optional.empty(), false).current().getAcceptedIssuers().length;
        assertThat(new Authorities(file, false).current().getAcceptedIssuers()).hasSize(1);
        assertThat(new Authorities(file, true).current().getAcceptedIssuers()).hasSize(system + 1);
    }

    @Test
    void trustsAuthoritiesThatWereJoinedWithoutANewline() throws Exception {
        String first = Files.readString(directory.resolve("a.pem")).strip();
        String second = Files.readString(directory.resolve("b.pem"));
        for (String between : List.of("", " ", "\uFEFF", "# b\n")) {
            Path file = Files.writeString(directory.resolve("joined.pem"), first + between + second);
            OutgoingTls tls = OutgoingTls.of(Optional.of(file));

            assertThat(tls.trustsIssuerOf(keys("a").getCertificateChain("own"))).isTrue();
            assertThat(tls.trustsIssuerOf(keys("b").getCertificateChain("own"))).isTrue();
        }
    }

    @Test
    void trustsAnAuthorityInDerFormat() throws Exception {
        X509Certificate[] chain = keys("a").getCertificateChain("own");
        Path file = Files.write(directory.resolve("a.der"), chain[0].getEncoded());

        assertThat(OutgoingTls.of(Optional.of(file)).trustsIssuerOf(chain)).isTrue();
    }

    @Test
    void namesAFileWithoutCertificates() {
        assertThatThrownBy(() -> OutgoingTls.of(Optional.of(directory.resolve("a.key"))))
                .hasMessageContaining("a.key is not a PEM file of certificates");
        assertThatThrownBy(() -> OutgoingTls.of(Optional.of(directory.resolve("none.pem"))))
                .hasMessageContaining("none.pem cannot be read");
    }

    @Test
    void aListenerTakesOnlyAKeyThatBelongsToItsCertificate() throws Exception {
        assertThat(ServedCertificates.of(store("a"), keys("a"))).hasSize(1);
        assertThatThrownBy(() -> ServedCertificates.of(store("a"), keys("b"))).hasMessageContaining("does not belong");
    }

    @Test
    void aRenewalIsAnnouncedOnceAndNeverWithTheWrongKey() throws Exception {
        TestingListener listener = new TestingListener(store("a"), keys("a"));
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        AtomicInteger announced = new AtomicInteger();
        @SuppressWarnings("unchecked")
        var updates = (Event<CertificateUpdatedEvent>) Proxy.newProxyInstance(
                Event.class.getClassLoader(), new Class<?>[] {Event.class}, (_, _, _) -> announced.incrementAndGet());
        var renewal = new CertificateRenewal(null, config(Map.of()), updates, Duration.ofNanos(1));
        renewal.start(null, listener, OutgoingTls.of(Optional.empty()), meters);
        try {
            for (String step : List.of("a a 0 0", "b a 0 1", "b b 1 0", "b b 1 0")) {
                String[] parts = step.split(" ", -1);
                listener.changeTo(store(parts[0]), keys(parts[1]));
                assertThat(announced).as(step).hasValue(Integer.parseInt(parts[2]));
                assertThat(meters.get("penstock.file.reload.failing").gauge().value())
                        .as(step)
                        .isEqualTo(Double.parseDouble(parts[3]));
            }
        } finally {
            renewal.stop(null);
        }
    }

    @Test
    void reportsTheEarliestEndInTheFileAsItIsNowAndNoneOfTheJvms() throws Exception {
        String request = "req -x509 -key a.key -subj /CN=NAME -days NAME -out NAME.pem";
        openssl(request, "36500");
        Path file = Files.copy(directory.resolve("36500.pem"), directory.resolve("ends.pem"));
        OutgoingTls tls = OutgoingTls.of(Optional.of(file), true);
        Instant soon = keys("a").getCertificateChain("own")[0].getNotAfter().toInstant();
        assertThat(tls.authorityExpiry().orElseThrow()).isAfter(soon.plus(Duration.ofDays(36_000)));

        Files.writeString(file, Files.readString(file) + Files.readString(directory.resolve("a.pem")));
        assertThat(tls.authorityExpiry()).contains(soon);
        assertThat(OutgoingTls.of(Optional.empty()).authorityExpiry()).isEmpty();
    }

    @Test
    void anAuthorityOfTheSameNameWithAnotherKeyIsNotTheIssuer() throws Exception {
        openssl("req -x509 -key b.key -subj /CN=a -out NAME.pem", "renewed");
        X509Certificate[] chain = keys("a").getCertificateChain("own");

        assertThat(OutgoingTls.of(Optional.of(directory.resolve("a.pem"))).trustsIssuerOf(chain))
                .isTrue();
        assertThat(OutgoingTls.of(Optional.of(directory.resolve("renewed.pem"))).trustsIssuerOf(chain))
                .isFalse();
    }

    @Test
    void aCertificateIsNeverTrustedWithoutAHostNameOrForAClient() throws Exception {
        var check = (X509ExtendedTrustManager)
                OutgoingTls.of(Optional.of(directory.resolve("a.pem"))).trustManager();
        X509Certificate[] chain = keys("a").getCertificateChain("own");

        assertThatThrownBy(() -> check.checkServerTrusted(chain, "EC")).hasMessageContaining("host name");
        assertThatThrownBy(() -> check.checkServerTrusted(chain, "EC", (Socket) null))
                .hasMessageContaining("host name");
        assertThatThrownBy(() -> check.checkClientTrusted(chain, "EC", (Socket) null))
                .hasMessageContaining("outgoing");
        assertThatThrownBy(() -> check.checkClientTrusted(chain, "EC", (SSLEngine) null))
                .hasMessageContaining("outgoing");

        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        assertThatThrownBy(() -> check.checkServerTrusted(chain, "EC", engine))
                .isInstanceOf(CertificateException.class);
        assertThat(engine.getSSLParameters().getEndpointIdentificationAlgorithm())
                .isEqualTo("HTTPS");
    }

    @Test
    void pointsQuarkusClientsAtTheFileOnlyWhenThereIsOne() {
        String oidc = "quarkus.oidc.tls.tls-configuration-name";
        assertThat(config(Map.of()).getOptionalValue(oidc, String.class)).isEmpty();
        SmallRyeConfig config = config(Map.of(TlsDefaults.CA_FILE, "ca.pem"));
        assertThat(config.getValue(oidc, String.class)).isEqualTo(TlsDefaults.OUTGOING);
        assertThat(config.getValue("quarkus.mailer.tls", Boolean.class)).isFalse();
        assertThat(config(Map.of(TlsDefaults.CA_FILE, "ca.pem", oidc, "own")).getValue(oidc, String.class))
                .isEqualTo("own");
    }

    @Test
    void namesTheListenersPairWhenVariablesSetIt() {
        SmallRyeConfig config = new SmallRyeConfigBuilder()
                .withSources(new EnvConfigSource(Map.of("QUARKUS_TLS_KEY_STORE_PEM_0_CERT", "tls.crt"), 300))
                .withCustomizers(new TlsDefaults())
                .build();
        List<String> names = new ArrayList<>();
        config.getPropertyNames().forEach(names::add);
        assertThat(names)
                .contains("quarkus.tls.key-store.pem.0.cert")
                .doesNotContain("quarkus.tls.key-store.pem.0.key");
    }

    private static SmallRyeConfig config(Map<String, String> values) {
        return new SmallRyeConfigBuilder()
                .withSources(new PropertiesConfigSource(values, "test", 100))
                .withCustomizers(new TlsDefaults())
                .build();
    }
}
