package io.penstock.localstack;

import static io.penstock.localstack.TestingStack.JSON;
import static io.penstock.localstack.TestingStack.PATIENCE;
import static io.penstock.localstack.TestingStack.await;
import static io.penstock.localstack.TestingStack.call;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.penstock.localstack.access.LocalAccess;
import io.penstock.localstack.access.Tenant;
import io.penstock.localstack.home.Ports;
import io.penstock.localstack.process.Detached;
import io.penstock.localstack.process.ProcessSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The whole service in production mode, with TLS on every hop and HAProxy in front. */
@Tag("deploy")
@SuppressWarnings("try") // Closing a jnats connection may throw InterruptedException.
class TlsStackTest {
    private static final String CLIENT = "127.0.0.77";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path folder;

    @AutoClose
    private static TestingSecureStack secure;

    private static Ports ports;
    private static LocalAccess access;
    private static String account;

    /** Signing up needs the mail relay, Keycloak's two clients, account-service, the node and billing. */
    @BeforeAll
    static void signUp() throws Exception {
        secure = new TestingSecureStack(folder);
        secure.start();
        ports = secure.stack.ports();
        access = Tenant.signUp(
                        URI.create(secure.consoleUrl()), URI.create(secure.stack.mailUrl()), "terraform", "Terraform")
                .createToken(secure.stack.secrets().staffLogin());
        String project = call(request("/orgs/" + access.organization() + "/projects"))
                .at("/data/0/id")
                .asText();
        account = "/accounts/"
                + call(request("/projects/" + project + "/accounts"))
                        .at("/data/0/id")
                        .asText();
    }

    @Test
    void aTenantStoresAMessageThroughTheBalancerAndBillingReadsUsage() throws Exception {
        call(post(account + "/streams", "{\"name\":\"SECURE\",\"subjects\":[\"secure\"],\"max_bytes\":1048576}"));
        String creds = call(issue()).path("creds").asText();
        try (Connection client = Nats.connect(Options.builder()
                .server("tls://localhost:" + secure.front.nodes().getFirst().client())
                .connectionName("through-haproxy")
                .connectionTimeout(PATIENCE)
                .authHandler(Nats.staticCredentials(creds.getBytes(UTF_8)))
                .build())) {
            assertThat(client.jetStream()
                            .publish("secure", "hello".getBytes(UTF_8))
                            .getSeqno())
                    .isEqualTo(1);
            await("billing is connected", () -> connections().toString().contains("penstock billing"));
            assertThat(connections()).hasSizeGreaterThan(3).allSatisfy(connection -> {
                assertThat(connection.path("tls_version").asText()).isEqualTo("1.3");
                assertThat(connection.path("ip").asText()).isEqualTo("127.0.0.1");
            });
        }
        assertThatThrownBy(() -> get("http://localhost:" + ports.accountService() + "/q/health/ready"))
                .isInstanceOf(IOException.class);
    }

    private static JsonNode connections() throws Exception {
        return JSON.readTree(get(secure.stack.monitorUrl() + "/connz")).path("connections");
    }

    @Test
    void theControlPlaneTakesAClientsAddressOnlyFromListedBalancers() throws Exception {
        assertThat(auditedAddress(CLIENT, "192.0.2.66")).isEqualTo(CLIENT);
        assertThat(auditedAddress(TestingSecureStack.BALANCER, "192.0.2.66, 192.0.2.7"))
                .isEqualTo("192.0.2.7");

        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), ports.console())) {
            plain.getOutputStream().write("PROXY TCP4 192.0.2.66 127.0.0.1 1 1\r\n".getBytes(UTF_8));
            Socket socket = secured(plain);
            socket.getOutputStream().write("GET /q/health/ready HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));
            assertThat(socket.getInputStream().readNBytes(12)).asString(UTF_8).isEqualTo("HTTP/1.1 403");
        }
    }

    private static String auditedAddress(String from, String forwardedFor) throws Exception {
        try (HttpClient client = HttpClient.newBuilder()
                .localAddress(InetAddress.ofLiteral(from))
                .build()) {
            String name = "from-" + from.replace('.', '-');
            HttpResponse<String> answer = client.send(
                    post("/orgs/" + access.organization() + "/service-accounts", "{\"name\":\"" + name + "\"}")
                            .header("X-Forwarded-For", forwardedFor)
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(201);
            for (JsonNode event : call(request("/orgs/" + access.organization() + "/audit-events"))
                    .path("data")) {
                if (event.toString().contains(name)) {
                    return event.path("ip").asText();
                }
            }
            throw new AssertionError("no audit event names " + name);
        }
    }

    /** The default policy of AWS's Application Load Balancer has no TLS 1.3, also towards its targets. */
    @Test
    void theControlPlaneAdmitsABalancerWithTls12() throws Exception {
        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), secure.front.console())) {
            SSLSocket socket = secured(plain);
            socket.setEnabledProtocols(new String[] {"TLSv1.2"});
            socket.setEnabledCipherSuites(new String[] {"TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"});
            socket.getOutputStream().write("GET /q/health/ready HTTP/1.1\r\nHost: 10.0.0.1\r\n\r\n".getBytes(UTF_8));
            assertThat(socket.getInputStream().readNBytes(12)).asString(UTF_8).isEqualTo("HTTP/1.1 200");
        }
    }

    @Test
    void everyListenerServesARenewedCertificateWithoutARestart() throws Exception {
        Map<String, Integer> listeners = Map.of(
                "control-plane", secure.front.console(),
                "account-service", ports.accountService(),
                "billing", ports.billing(),
                "node", ports.nodes().getFirst().client());
        for (String holder : listeners.keySet()) {
            renew(holder, listeners.get(holder), "own", "localhost");
        }
    }

    @Test
    void aServiceKeepsItsCertificateWhileTheKeyIsAnothers() throws Exception {
        Certificate before = served("billing", ports.billing());
        Files.copy(
                secure.certificates.certificate("node"), secure.certificates.certificate("billing"), REPLACE_EXISTING);
        await(
                "the failure shows",
                () -> get("https://localhost:" + ports.billing() + "/q/metrics")
                        .lines()
                        .anyMatch(line -> line.matches("penstock_file_reload_failing.* 1.0")));
        assertThat(served("billing", ports.billing())).isEqualTo(before);
        renew("billing", ports.billing(), "own", "localhost");
    }

    @Test
    void refusesAWrongNameAndAnAuthorityUntilTheFileListsIt() throws Exception {
        HttpRequest.Builder subscription = request("/orgs/" + access.organization() + "/subscription");
        HttpRequest.Builder revocations = request(account + "/revocations");
        renew("billing", ports.billing(), "own", "elsewhere.test");
        renew("account-service", ports.accountService(), "other", "localhost");
        awaitRefusal(subscription, "No subject alternative DNS name matching localhost");
        awaitRefusal(revocations, "unable to find valid certification path");
        String metrics = "https://localhost:" + ports.accountService() + "/q/metrics";
        assertThat(get(metrics))
                .containsPattern("(?m)^penstock_certificate_untrusted.* 1")
                .contains("penstock_authority_expiry_timestamp_seconds{");

        secure.certificates.trust("own", "other");
        await(
                "the issuer is trusted",
                () -> get(metrics).lines().anyMatch(line -> line.matches("penstock_certificate_untrusted.* 0(.0)?")));
        awaitAnswer(revocations);
        assertThat(call(issue()).path("creds").asText()).contains("BEGIN NATS USER JWT");
        renew("billing", ports.billing(), "own", "localhost");
        awaitAnswer(subscription);
        renew("account-service", ports.accountService(), "own", "localhost");
    }

    /** Open connections keep working, so calls side by side make the control plane open new ones. */
    private static void awaitRefusal(HttpRequest.Builder request, String cause) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            await(cause, () -> {
                var answers = Stream.generate(
                                () -> client.sendAsync(request.build(), HttpResponse.BodyHandlers.discarding()))
                        .limit(4)
                        .toList();
                return answers.stream().map(CompletableFuture::join).toList().stream()
                                .anyMatch(answer -> answer.statusCode() == 503)
                        && Files.readString(secure.stack.home().log("control-plane"))
                                .contains(cause);
            });
        }
    }

    /** The control plane reads its files at intervals, and pauses its calls after failures. */
    private static void awaitAnswer(HttpRequest.Builder request) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            await("an answer", () -> {
                HttpResponse<Void> answer = client.send(request.build(), HttpResponse.BodyHandlers.discarding());
                return answer.statusCode() == 200;
            });
        }
    }

    private static HttpRequest.Builder issue() {
        return post(
                account + "/credentials",
                "{\"name\":\"u-" + UUID.randomUUID().toString().substring(0, 8) + "\"}");
    }

    private static void renew(String holder, int port, String authority, String host) throws Exception {
        Certificate renewed = secure.certificates.issue(holder, authority, host);
        await(holder + " serves the new certificate", () -> {
            try {
                return served(holder, port).equals(renewed);
            } catch (IOException _) {
                // Vert.x closes a connection that arrives during the swap.
                return false;
            }
        });
    }

    private static Certificate served(String holder, int port) throws Exception {
        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), port)) {
            for (int next = 0; holder.equals("node") && next != '\n' && next != -1; ) {
                next = plain.getInputStream().read();
            }
            return secured(plain).getSession().getPeerCertificates()[0];
        }
    }

    private static SSLSocket secured(Socket plain) throws Exception {
        plain.setSoTimeout((int) PATIENCE.toMillis());
        // A new context resumes no session, which would report the certificate of its first handshake.
        SSLContext context = secure.certificates.context("mail");
        return (SSLSocket) context.getSocketFactory().createSocket(plain, "localhost", plain.getPort(), true);
    }

    @Test
    void productionModeNamesEveryCauseBeforeItReachesTheDatabase() throws Exception {
        assertThat(refusal(
                        "billing", Map.of("PENSTOCK_CLOCK_MOVABLE", "true", "PENSTOCK_STRIPE_SECRET_KEY", "sk_test_1")))
                .contains("penstock.clock.movable", "penstock.stripe.secret-key");
        assertThat(refusal(
                        "account-service",
                        Map.of(
                                "PENSTOCK_STATEMENT_BILLING_SECRET",
                                secure.stack.secrets().statement())))
                .contains("penstock.statement.secret and penstock.statement.billing-secret have the same value");
        assertThat(refusal(
                        "control-plane",
                        Map.of(
                                "QUARKUS_HTTP_HOST", "0.0.0.0",
                                "QUARKUS_HTTP_INSECURE_REQUESTS", "enabled",
                                "PENSTOCK_SESSION_SECRET", "A".repeat(43) + "=",
                                "PENSTOCK_RATE_LIMIT_FACTOR", "100")))
                .contains("plain HTTP is on", "penstock.session.secret", "penstock.rate-limit.factor");
    }

    /** All that the service prints. */
    private static String refusal(String name, Map<String, String> faults) throws Exception {
        ProcessSpec fit = secure.secured(name, secure.stack.service(name).process());
        Map<String, String> variables = new HashMap<>(fit.environment());
        variables.putAll(faults);
        variables.put("QUARKUS_DATASOURCE_PASSWORD", "wrong");
        Path log = folder.resolve(name + "-refusal.log");
        assertThat(Detached.start(new ProcessSpec(fit.command(), fit.folder(), variables), log)
                        .waitFor())
                .isEqualTo(1);
        assertThat(Files.readString(log))
                .contains("does not start in production mode", "quarkus.datasource.password has fewer than 16")
                .doesNotContain("Exception", "Flyway");
        return Files.readString(log);
    }

    private static String get(String url) throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(
                            HttpRequest.newBuilder(URI.create(url))
                                    .timeout(PATIENCE)
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(secure.consoleUrl() + "/v1" + path))
                .timeout(PATIENCE)
                .header("Authorization", "Bearer " + access.token());
    }

    private static HttpRequest.Builder post(String path, String body) {
        return request(path)
                .header("Content-Type", "application/json")
                .header("Idempotency-Key", UUID.randomUUID().toString())
                .POST(HttpRequest.BodyPublishers.ofString(body));
    }
}
