package io.penstock.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.broker.Management;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.Claims;
import io.penstock.claims.CredentialsFile;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.OperatorClaims;
import io.penstock.claims.Permissions;
import io.penstock.claims.Registered;
import io.penstock.claims.SigningKey;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import io.penstock.server.TestingCli;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProcessCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a tenant learns of the connections to its account. */
@Tag("wire")
class TenantConnectionsWireTest {
    private static final UserLimits BEARER =
            new UserLimits(Permissions.NONE, List.of(), List.of(), "", -1, -1, -1, true, false, List.of());

    private static final AccountLimits WITH_JETSTREAM =
            AccountLimits.UNLIMITED.withJetStream(new JetStreamClaimLimits(-1, -1, -1, -1, -1, -1, -1, false));

    @TempDir
    Path directory;

    private final NKeyPair operator = pair(KeyType.OPERATOR);
    private final NKeyPair system = pair(KeyType.ACCOUNT);
    private final NKeyPair account = pair(KeyType.ACCOUNT);
    private final NKeyPair neighbour = pair(KeyType.ACCOUNT);
    private final NKeyPair managementKey = pair(KeyType.ACCOUNT);

    @Test
    void aTenantListsItsOwnConnectionsWithoutTheControlPlanesAndWithoutBearerTokens() throws Exception {
        NKeyPair worker = pair(KeyType.USER);
        NKeyPair control = pair(KeyType.USER);
        NKeyPair stranger = pair(KeyType.USER);
        String workerJwt = user(worker, account, account, BEARER);
        try (TestingNodeProcess node = TestingNodeProcess.start(
                        directory, "-c", configuration().toString());
                TestingNodeProcess.Client own = connect(node, workerJwt);
                TestingNodeProcess.Client management =
                        connect(node, user(control, account, managementKey, UserLimits.SCOPED));
                TestingNodeProcess.Client other = connect(node, user(stranger, neighbour, neighbour, BEARER))) {
            management.ping();
            other.ping();
            String prying = "{\"auth\":true,\"state\":2,\"without_management\":false,\"acc\":\"%s\"}"
                    .formatted(neighbour.publicKey());

            for (String subject : List.of("$SYS.REQ.SERVER.PING.CONNZ", "$SYS.REQ.ACCOUNT.PING.CONNZ")) {
                JsonNode page = new ObjectMapper().readTree(own.request(subject, prying));
                assertThat(page.findValuesAsText("authorized_user")).containsExactly(worker.publicKey());
                assertThat(page.toString()).doesNotContain(workerJwt);
            }
            assertThat(report(node)).as("the worker and the CLI itself").contains("2 Connections out of 2");
        }
    }

    @Test
    void neitherSubscribersNorStreamsOfTheTenantGetTheControlPlanesRequests() throws Exception {
        String workerJwt = user(pair(KeyType.USER), account, account, BEARER);
        String controlJwt = user(pair(KeyType.USER), account, managementKey, UserLimits.SCOPED);
        String store = directory.resolve("store").toString();
        try (TestingNodeProcess node = TestingNodeProcess.start(
                        directory, "-c", configuration().toString(), "-js", "-sd", store);
                TestingNodeProcess.Client tenant = connect(node, workerJwt);
                TestingNodeProcess.Client listener = connect(node, workerJwt);
                TestingNodeProcess.Client management = connect(node, controlJwt)) {
            String tap = "{\"name\":\"TAP\",\"subjects\":[\"$JS.API.STREAM.NAMES\"],\"no_ack\":true}";
            assertThat(tenant.request("$JS.API.STREAM.CREATE.TAP", tap)).doesNotContain("\"error\"");
            listener.send("SUB > 1\r\n");
            listener.ping();

            String inbox = Management.INBOX_PREFIX + "a";
            management.send("SUB " + inbox + " 1\r\nPUB $JS.API.STREAM.NAMES " + inbox + " 12\r\n{\"offset\":7}\r\n");
            assertThat(management.await("MSG " + inbox)).isNotNull();
            tenant.request("$JS.API.STREAM.NAMES", "{\"offset\":8}");

            // Everything up to the audit advisory of the tenant's own request, which follows that of the other.
            StringBuilder heard = new StringBuilder();
            while (!heard.toString().contains("offset\\\":8")) {
                heard.append(Objects.requireNonNull(listener.await("")));
            }
            assertThat(heard).doesNotContain(inbox, "offset\":7", "offset\\\":7");
            String first = Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(
                            () -> tenant.request("$JS.API.STREAM.MSG.GET.TAP", "{\"seq\":1}"),
                            got -> got.contains("\"data\""));
            assertThat(new ObjectMapper().readTree(first).at("/message/data").binaryValue())
                    .asString(StandardCharsets.UTF_8)
                    .isEqualTo("{\"offset\":8}");
        }
    }

    private String report(TestingNodeProcess node) throws Exception {
        NKeyPair user = pair(KeyType.USER);
        Path creds = Files.write(
                directory.resolve("a.creds"),
                CredentialsFile.write(user(user, account, account, UserLimits.UNLIMITED), user.seed()));
        assertThat(TestingProcessCluster.cli()).as("the nats command").isNotNull();
        return new TestingCli("--server=nats://127.0.0.1:" + node.port("nats"), "--creds=" + creds, "--timeout=60s")
                .run(0, "account", "report", "connections");
    }

    private Path configuration() throws Exception {
        OperatorClaims trusted = new OperatorClaims(
                Registered.about(operator.publicKey(), "o"),
                2,
                List.of(),
                List.of(),
                "",
                List.of(),
                "",
                "",
                false,
                Map.of());
        SigningKey management =
                new SigningKey(managementKey.publicKey(), new SigningKey.Scope(Management.ROLE, BEARER, ""));
        StringBuilder preload = new StringBuilder();
        for (NKeyPair one : List.of(system, account, neighbour)) {
            AccountClaims claims = AccountClaims.builder(one.publicKey(), "a")
                    .signingKeys(List.of(management))
                    .limits(one.equals(account) ? WITH_JETSTREAM : AccountLimits.UNLIMITED)
                    .build();
            preload.append(one.publicKey() + ": " + sign(claims, operator) + "\n");
        }
        return Files.writeString(
                directory.resolve("server.conf"), """
                listen: "127.0.0.1:-1"
                authorization { timeout: 10 }
                operator: %s
                system_account: %s
                resolver: MEMORY
                resolver_preload {
                %s}
                """.formatted(sign(trusted, operator), system.publicKey(), preload));
    }

    private static TestingNodeProcess.Client connect(TestingNodeProcess node, String bearerJwt) throws Exception {
        return node.connect(",\"jwt\":\"" + bearerJwt + "\"");
    }

    private static String user(NKeyPair user, NKeyPair of, NKeyPair signer, UserLimits limits) {
        return sign(UserClaims.of(user.publicKey(), "u", of.publicKey(), limits, List.of()), signer);
    }

    private static String sign(Claims claims, NKeyPair by) {
        return JwtEncoder.encode(claims, by, Instant.now().getEpochSecond());
    }

    private static NKeyPair pair(KeyType type) {
        return NKeyPair.generate(type, new SecureRandom());
    }
}
