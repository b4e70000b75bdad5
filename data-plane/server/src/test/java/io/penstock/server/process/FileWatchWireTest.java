package io.penstock.server.process;

import static io.penstock.server.TestingClient.eventually;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.server.TestingAuthority;
import io.penstock.server.TestingAuthority.Issued;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingIdentities;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node reloads without a signal. */
@Tag("wire")
class FileWatchWireTest {
    private static final String WATCHING = "http: \"127.0.0.1:-1\"\nfile_check_interval: \"100ms\"\n";
    private static final String FAILING = "penstock_file_reload_failing 1";

    @TempDir
    private Path directory;

    @Test
    void servesARenewedCertificateAndKeepsTheOldOneWhileThePairIsIncomplete() throws Exception {
        TestingAuthority authority = new TestingAuthority(directory.resolve("authority"));
        Issued first = authority.issue(TestingAuthority.EC, "/CN=first", TestingAuthority.LOCAL);
        Issued second = authority.issue(TestingAuthority.EC, "/CN=second", TestingAuthority.LOCAL);
        Issued third = authority.issue(TestingAuthority.EC, "/CN=third", TestingAuthority.LOCAL);
        mount(first);
        Issued mounted = new Issued(directory.resolve("data/tls.crt"), directory.resolve("data/tls.key"));
        String configuration = WATCHING + "tls { timeout: 5, handshake_first: true, " + mounted.settings() + " }\n";
        try (TestingNodeProcess node = TestingProgram.OURS.start(directory, configuration)) {
            node.allowError("Changed certificate files are not used");
            assertThat(served(node, authority)).isEqualTo(first.parsed());
            Files.writeString(directory.resolve("server.conf"), configuration + "max_payload: 100\n");

            mount(second);
            eventually().untilAsserted(() -> assertThat(served(node, authority)).isEqualTo(second.parsed()));
            assertThat(node.json("varz").path("max_payload").asInt()).isEqualTo(1 << 20);

            Files.copy(third.certificate(), mounted.certificate(), REPLACE_EXISTING);
            node.awaitLog("private key does not match public key");
            eventually()
                    .untilAsserted(() -> assertThat(node.get("metrics").body()).contains(FAILING));
            assertThat(served(node, authority)).isEqualTo(second.parsed());

            Files.copy(third.key(), mounted.key(), REPLACE_EXISTING);
            eventually()
                    .untilAsserted(() -> assertThat(node.get("metrics").body())
                            .doesNotContain(FAILING)
                            .contains("penstock_certificate_expiry_timestamp_seconds{listener=\"client\"} "
                                    + third.parsed().getNotAfter().toInstant().getEpochSecond()));
            assertThat(served(node, authority)).isEqualTo(third.parsed());
        }
    }

    /** cert-manager renews an authority under the same name with a new key, and nothing updates the trusted file. */
    @Test
    void reportsItsAuthoritysEndAndACertificateOfARenewedAuthorityUntilTheFileListsIt() throws Exception {
        TestingAuthority old = new TestingAuthority(directory.resolve("old/authority"));
        TestingAuthority renewed = new TestingAuthority(directory.resolve("renewed/authority"));
        mount(old.issue(TestingAuthority.EC, "/CN=node", TestingAuthority.LOCAL));
        Issued mounted = new Issued(directory.resolve("data/tls.crt"), directory.resolve("data/tls.key"));
        Path bundle = Files.copy(old.certificate(), directory.resolve("ca.pem"));
        long end = new Issued(bundle, null).parsed().getNotAfter().toInstant().getEpochSecond();
        String configuration = WATCHING
                + "cluster { name: c, listen: \"127.0.0.1:-1\", tls { %s, ca_file: \"%s\" } }\n"
                        .formatted(mounted.settings(), bundle);
        try (TestingNodeProcess node = TestingProgram.OURS.start(directory, configuration)) {
            // A check may read the certificate before the swap and the key after it.
            node.allowError("Changed certificate files are not used");
            assertThat(node.get("metrics").body()).contains("penstock_certificate_untrusted 0");

            mount(renewed.issue(TestingAuthority.EC, "/CN=node", TestingAuthority.LOCAL));
            eventually().until(() -> node.get("metrics").body().contains("penstock_certificate_untrusted 1"));

            Files.writeString(bundle, Files.readString(renewed.certificate()), StandardOpenOption.APPEND);
            eventually()
                    .untilAsserted(() -> assertThat(node.get("metrics").body())
                            .contains("penstock_certificate_untrusted 0")
                            .contains("penstock_authority_expiry_timestamp_seconds{listener=\"cluster\"} " + end));
        }
    }

    /** Swaps a link to a folder, as Kubernetes updates the volume of a Secret. */
    private void mount(Issued pair) throws IOException {
        Path version = Files.createTempDirectory(directory, "version");
        Files.copy(pair.certificate(), version.resolve("tls.crt"));
        Files.copy(pair.key(), version.resolve("tls.key"));
        Files.move(
                Files.createSymbolicLink(directory.resolve("next"), version), directory.resolve("data"), ATOMIC_MOVE);
    }

    private static Certificate served(TestingNodeProcess node, TestingAuthority authority) throws Exception {
        try (SSLSocket socket = (SSLSocket) authority
                .client(null)
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), node.port("nats"))) {
            socket.startHandshake();
            return socket.getSession().getPeerCertificates()[0];
        }
    }

    @Test
    void followsTheSigningKeysOfItsOperatorAndRefusesAnotherOperator() throws Exception {
        TestingIdentities identities = new TestingIdentities(directory);
        NKeyPair key = NKeyPair.generate(KeyType.OPERATOR, new SecureRandom());
        Path store = directory.resolve("accounts");
        String account = JwtEncoder.encode(
                AccountClaims.builder(identities.account(), "A").build(),
                key,
                Instant.now().getEpochSecond());
        trust(identities.configuration(store));
        String configuration = WATCHING + "authorization { timeout: 10 }\ninclude operator.conf\n";
        try (TestingNodeProcess node = TestingProgram.OURS.start(directory, configuration + "watch_operator: true\n");
                TestingClient system = connect(node, identities, "sys")) {
            node.allowError("account JWT is not signed by a trusted operator");
            node.allowError("The operator is not reloaded");
            assertThat(push(system, account)).contains("error");

            trust(identities.configuration(store, List.of(key.publicKey())));
            node.awaitLog("Reloaded: operator");
            assertThat(push(system, account)).doesNotContain("error");
            try (TestingClient tenant = connect(node, identities, "a")) {
                trust(new TestingIdentities(Files.createDirectory(directory.resolve("other"))).configuration(store));
                node.awaitLog("The operator is not reloaded: config reload not supported for TrustedOperators");
                eventually()
                        .untilAsserted(
                                () -> assertThat(node.get("metrics").body()).contains(FAILING));
                tenant.nats().flush(TestingClient.PATIENCE);

                trust(identities.configuration(store, List.of(key.publicKey())));
                assertThat(TestingProgram.reload(node, directory, configuration))
                        .contains("Reloaded server");
                trust(identities.configuration(store));
                assertThat(TestingProgram.reload(node, directory, configuration))
                        .contains("Reloaded: operator");
                eventually().until(() -> tenant.nats().getStatus() == Connection.Status.CLOSED);
            }
            // The client may wait for its whole time-out before it reports a refusal.
            assertThatThrownBy(() -> connect(node, identities, "a", Duration.ofSeconds(20)))
                    .hasMessageContaining("Authorization Violation");
            assertThat(push(system, identities.accountJwt())).doesNotContain("error");
            connect(node, identities, "a").close();
        }
    }

    private void trust(String text) throws IOException {
        Files.move(Files.writeString(directory.resolve("next"), text), directory.resolve("operator.conf"), ATOMIC_MOVE);
    }

    private static String push(TestingClient system, String jwt) throws InterruptedException {
        return TestingClient.text(system.nats()
                .request("$SYS.REQ.CLAIMS.UPDATE", jwt.getBytes(StandardCharsets.US_ASCII), TestingClient.PATIENCE));
    }

    private static TestingClient connect(TestingNodeProcess node, TestingIdentities identities, String user)
            throws IOException, InterruptedException {
        return connect(node, identities, user, TestingClient.PATIENCE);
    }

    private static TestingClient connect(
            TestingNodeProcess node, TestingIdentities identities, String user, Duration timeout)
            throws IOException, InterruptedException {
        return new TestingClient(Nats.connect(Options.builder()
                .server("nats://127.0.0.1:" + node.port("nats"))
                .credentialPath(identities.credentials(user).toString())
                .noReconnect()
                .connectionTimeout(timeout)
                .errorListener(new ErrorListener() {})
                .build()));
    }
}
