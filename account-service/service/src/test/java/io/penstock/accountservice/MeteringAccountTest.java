package io.penstock.accountservice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.penstock.accountservice.TestingControlPlane.Answer;
import io.penstock.accountservice.operator.OperatorBootstrap;
import io.penstock.accountservice.operator.OperatorKeys;
import io.penstock.accountservice.store.OperatorEntity;
import io.penstock.claims.JwtDecoder;
import io.penstock.testkit.Programs;
import io.penstock.testkit.ServerProcess;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The metering account, and who gets into it. */
@QuarkusTest
@QuarkusTestResource(TestingEnvironment.class)
@SuppressWarnings("try") // close() of a client may be interrupted; the test then fails anyway
class MeteringAccountTest {
    private static final String ROUTE = "/metering-credential";
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @Inject
    OperatorKeys operatorKeys;

    @Inject
    OperatorBootstrap bootstrap;

    private final TestingControlPlane controlPlane = new TestingControlPlane(TestingEnvironment.statementSecret());

    private Answer send(String issuer, byte[] secret, String method, String path) {
        byte[] body = controlPlane.bytes(method.equals("GET") ? null : Map.of());
        Map<String, Object> claims = controlPlane.claims(method, TestingControlPlane.BASE + path, body);
        claims.put("iss", issuer);
        return controlPlane.send(method, path, body, TestingControlPlane.sign(claims, secret));
    }

    private Answer asBilling(String method, String path) {
        return send("billing", TestingEnvironment.billingSecret(), method, path);
    }

    private OperatorEntity operator() {
        return QuarkusTransaction.requiringNew().call(operatorKeys::operator);
    }

    private static String file(String name) throws IOException {
        return Files.readString(TestingEnvironment.bootstrapDir().resolve(name));
    }

    @Test
    void billingGetsACredentialOfTheAccountThatTheNodesAreTold() throws Exception {
        Answer answer = asBilling("POST", ROUTE);

        assertThat(answer.status()).isEqualTo(201);
        assertThat(answer.text("seed")).startsWith("SU");
        assertThat(Instant.parse(answer.text("expires_at"))).isAfter(Instant.now());
        String account = JwtDecoder.decodeUser(answer.text("jwt")).issuerAccount();
        assertThat(file("metering.conf")).isEqualTo("metering { account: \"" + account + "\" }\n");
        assertThat(file("operator.conf")).doesNotContain("metering");
    }

    @Test
    void theControlPlaneGetsNoCredential() {
        byte[] own = TestingEnvironment.statementSecret();
        for (String path : List.of(ROUTE, ROUTE + "/", ROUTE + ";a=b")) {
            assertThat(send("control-plane", own, "POST", path).status())
                    .as(path)
                    .isIn(401, 404);
        }
        assertThat(send("billing", own, "POST", ROUTE).text("code")).isEqualTo("statement_invalid");
    }

    @Test
    void billingReachesNoOtherRoute() {
        assertThat(asBilling("GET", "/operator").text("code")).isEqualTo("statement_invalid");
        assertThat(asBilling("PUT", "/accounts/acc_billing").text("code")).isEqualTo("statement_invalid");
        assertThat(send("control-plane", TestingEnvironment.billingSecret(), "GET", "/operator")
                        .text("code"))
                .isEqualTo("statement_invalid");
    }

    @Test
    void accountRoutesDoNotKnowIt() {
        for (String id : List.of("system", operator().meteringAccountPublicKey)) {
            assertThat(controlPlane.get("/accounts/" + id).status()).isEqualTo(404);
            assertThat(controlPlane.delete("/accounts/" + id).status()).isEqualTo(404);
        }
        assertThat(controlPlane
                        .put("/accounts/system", Wishes.account(1, "acme", "active"))
                        .status())
                .isEqualTo(422);
    }

    @Test
    void anInstallationWithoutItGetsItAtTheNextStartAndKeepsIt() throws Exception {
        String key = operator().meteringAccountPublicKey;
        QuarkusTransaction.requiringNew().run(() -> {
            operatorKeys.operator().meteringAccountPublicKey = null;
            operatorKeys.operator().meteringAccountJwt = null;
        });
        Files.delete(TestingEnvironment.bootstrapDir().resolve("metering.conf"));

        bootstrap.run();
        String signed = operator().meteringAccountJwt;
        bootstrap.run();

        assertThat(JwtDecoder.decodeAccount(signed).subject()).isEqualTo(key);
        assertThat(operator().meteringAccountJwt).isEqualTo(signed);
        assertThat(file("metering.conf")).contains(key);
    }

    @Tag("wire")
    @Test
    void billingConsumesANodesReportsAndCanDoNothingElse() throws Exception {
        List<String> errors = new CopyOnWriteArrayList<>();
        try (ServerProcess node = launch();
                Connection billing = connect(node, asBilling("POST", ROUTE), errors)) {
            ConsumerConfiguration consumer = ConsumerConfiguration.builder()
                    .durable("billing")
                    .ackPolicy(AckPolicy.Explicit)
                    .build();
            await().atMost(LIMIT).until(() -> hasUsageStream(billing));
            billing.jetStreamManagement().addOrUpdateConsumer("USAGE", consumer);
            String tenant = useATenantsAccount();

            Message report = billing.getConsumerContext("USAGE", "billing").next(LIMIT);
            assertThat(new String(report.getData(), StandardCharsets.UTF_8)).contains(tenant);
            report.ackSync(LIMIT);
            assertThat(errors).isEmpty();

            List<String> denied = List.of(
                    "usage.forged",
                    "$JS.API.STREAM.DELETE.USAGE",
                    "$JS.API.STREAM.PURGE.USAGE",
                    "$JS.API.STREAM.UPDATE.USAGE",
                    "$JS.API.CONSUMER.CREATE.USAGE.other");
            denied.forEach(subject -> billing.publish(subject, new byte[0]));
            await().atMost(LIMIT).until(() -> errors.size() == denied.size());
            assertThat(errors).allMatch(error -> error.startsWith("Permissions Violation for Publish"));
        }
    }

    private static ServerProcess launch() throws IOException {
        Path folder = Files.createTempDirectory(TestingEnvironment.folder(), "node");
        return TestingNodeLauncher.start(Programs.broker(), TestingEnvironment.nodePort(), folder, """
                %s
                %s
                resolver: { type: full, dir: "%s" }
                jetstream: { store_dir: "%s" }
                """.formatted(
                        file("operator.conf"),
                        file("metering.conf").replace("}", ", interval: \"200ms\" }"),
                        folder.resolve("resolver"),
                        folder.resolve("js")));
    }

    /** Publishes a message in a new account, and returns the account's public key. */
    private String useATenantsAccount() throws Exception {
        String path = "/accounts/acc_metered";
        String key = controlPlane.put(path, Wishes.account(1, "acme", "active")).text("public_key");
        controlPlane.put(path + "/signing-key-groups/all", Wishes.group("all", List.of(), List.of()));
        await().atMost(LIMIT).until(() -> "synced".equals(controlPlane.get(path).text("sync_state")));
        String creds = controlPlane
                .post(path + "/signing-key-groups/all/issue", Wishes.issue("metered", "app", null))
                .text("creds");
        try (Connection client = Nats.connect(Options.builder()
                .server(TestingEnvironment.nodeUrl())
                .connectionTimeout(LIMIT)
                .authHandler(Nats.staticCredentials(creds.getBytes(StandardCharsets.US_ASCII)))
                .build())) {
            client.publish("a", new byte[10]);
            client.flush(LIMIT);
        }
        return key;
    }

    /** Billing may not ask for the stream, so this reads the error for its consumer. */
    private static boolean hasUsageStream(Connection billing) throws InterruptedException {
        Message answer = billing.request("$JS.API.CONSUMER.INFO.USAGE.billing", new byte[0], LIMIT);
        return answer != null && new String(answer.getData(), StandardCharsets.UTF_8).contains("consumer not found");
    }

    /** Connects once the service has pushed the metering account to the node. */
    private Connection connect(ServerProcess node, Answer credential, List<String> errors) throws Exception {
        Path pushed = node.folder().resolve("resolver").resolve(operator().meteringAccountPublicKey + ".jwt");
        await().atMost(LIMIT).until(() -> Files.exists(pushed));
        Options options = Options.builder()
                .server(TestingEnvironment.nodeUrl())
                .noReconnect()
                .connectionTimeout(LIMIT)
                .authHandler(Nats.staticCredentials(
                        credential.text("jwt").toCharArray(),
                        credential.text("seed").toCharArray()))
                .errorListener(new ErrorListener() {
                    @Override
                    public void errorOccurred(Connection source, String error) {
                        errors.add(error);
                    }
                })
                .build();
        return Nats.connect(options);
    }
}
