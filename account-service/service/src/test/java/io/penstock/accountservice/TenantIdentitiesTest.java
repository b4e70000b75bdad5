package io.penstock.accountservice;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.penstock.accountservice.TestingControlPlane.Answer;
import io.penstock.accountservice.account.RevocationJournal;
import io.penstock.accountservice.custody.KeyVault;
import io.penstock.accountservice.store.StoredTokens;
import io.penstock.accountservice.sync.SystemConnections;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.CredentialsFile;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.TenantKeys;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import io.penstock.support.nats.QuietErrors;
import io.penstock.support.sql.Transaction;
import io.penstock.testkit.Programs;
import io.penstock.testkit.ServerProcess;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tenant-held keys and auth callouts, from the internal API to a real node. */
@Tag("wire")
@QuarkusTest
@QuarkusTestResource(TestingEnvironment.class)
class TenantIdentitiesTest extends AccountTestBase {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static ServerProcess node;

    @Inject
    SystemConnections system;

    @Inject
    RevocationJournal journal;

    @Inject
    KeyVault vault;

    @BeforeEach
    void startNode() throws IOException {
        if (node == null) {
            Path folder = Files.createTempDirectory(TestingEnvironment.folder(), "node");
            Files.copy(TestingEnvironment.bootstrapDir().resolve("operator.conf"), folder.resolve("operator.conf"));
            node = TestingNodeLauncher.start(Programs.broker(), TestingEnvironment.nodePort(), folder, """
                    include ./operator.conf
                    resolver { type: full, dir: "%s", allow_delete: true }
                    jetstream { store_dir: "%s" }
                    """.formatted(
                            folder.resolve("resolver"), folder.resolve("js")));
            await().atMost(LIMIT).until(() -> !system.connected().isEmpty());
        }
        createAccount();
    }

    @AfterAll
    static void stopNode() {
        if (node != null) {
            TestingNodeLauncher.stop(node);
            node = null;
        }
    }

    @Test
    void aTenantSignsUsersUntilItsGroupIsRemoved() throws Exception {
        assertThat(ok(register("own", key.publicKey(), false)).text("key_holder"))
                .isEqualTo("tenant");
        assertThat(vault.versions(id, "own")).isEmpty();
        assertThat(TenantKeys.isTenantHeld(claims(), key.publicKey())).isTrue();
        assertThat(claims().signingKey(key.publicKey()).orElseThrow().scope().role())
                .isEqualTo("penstock-management-tenant");
        Connection client = connect(signedAt(1));

        assertThat(issue("own", "ann").text("code")).isEqualTo("tenant_held_key");
        assertThat(api.post(groups + "own/actions/rotate", Map.of("keep_previous_seconds", 0))
                        .text("code"))
                .isEqualTo("tenant_held_key");
        ok(api.delete(groups + "own"));
        await().atMost(LIMIT).until(() -> client.getStatus() == Connection.Status.CLOSED);

        ok(register("again", key.publicKey(), true));
        assertThat(claims().signingKey(key.publicKey()).orElseThrow().scope()).isNull();
    }

    @Test
    void revokingAllUsersCoversAnUnseenJwtThatIsDatedAhead() throws Exception {
        ok(register("own", key.publicKey(), false));
        long ahead = Instant.now().getEpochSecond() + 55;
        String leaked = signedAt(ahead);

        ok(revoke("*"));

        assertThat(claims().revocations().get("*")).isGreaterThanOrEqualTo(ahead);
        assertThat(login(leaked, true)).contains("Authorization Violation");
        long next = claims().revocations().get("*") + 1;
        assertThat(login(signedAt(next), true)).isEqualTo("PONG");
        Answer management =
                ok(api.post(account + "/management-credential", Map.of("ttl_seconds", 30, "purpose", "test")));
        connect(new String(
                        CredentialsFile.write(
                                management.text("jwt"), management.text("seed").getBytes(UTF_8)),
                        UTF_8))
                .close();
        Answer issued = issueToService();
        connect(issued.text("creds")).close();
        ok(api.post(
                account + "/revocations", Map.of("user_public_key", issued.text("user_public_key"), "before", next)));
    }

    private String signedAt(long second) {
        NKeyPair user = NKeyPair.generate(KeyType.USER, RANDOM);
        String jwt = JwtEncoder.encode(
                UserClaims.of(user.publicKey(), "ann", accountKey, UserLimits.SCOPED, List.of()), key, second);
        return new String(CredentialsFile.write(jwt, user.seed()), UTF_8);
    }

    @Test
    void theSentinelLeadsToTheServiceAndIsVoidAfterwards() throws Exception {
        String sentinel = ok(putCallout(List.of())).text("sentinel_creds");
        Answer issued = issueToService();
        assertThat(claims().authorization().authUsers()).containsExactly(issued.text("user_public_key"));
        Connection service = connect(issued.text("creds"));
        List<Message> requests = new CopyOnWriteArrayList<>();
        service.createDispatcher(request -> {
                    requests.add(request);
                    service.publish(request.getReplyTo(), new byte[0]);
                })
                .subscribe("$SYS.REQ.USER.AUTH");
        service.flush(LIMIT);
        assertThat(login(sentinel, false)).contains("Authorization Violation");
        assertThat(requests).isNotEmpty();
        service.close();

        ok(api.delete(callout));
        assertThat(api.get(callout).status()).isEqualTo(404);
        assertThat(claims().authorization().isEnabled()).isFalse();
        assertThat(claims().limits().disallowBearer()).isTrue();
        assertThat(login(sentinel, false)).contains("Authorization Violation");
    }

    @Test
    void revocationsOfUnknownKeysAreBounded() {
        String issued = issueToService().text("user_public_key");
        List<String> keys =
                Stream.generate(AccountTestBase::userKey).limit(4_999).toList();
        Transaction.run(() -> sql.update("""
                insert into account_service.revocation_event (account_id, user_public_key, kind, revoked_at, reason, actor, created_at)
                select ?1, unnest(?2), 'REVOKED', 1, '', 'test', now()
                """, id, keys));
        ok(revoke(userKey()));
        assertThat(revoke(userKey()).text("code")).isEqualTo("too_many_revocations");
        ok(revoke(issued));
        assertThat(claims().revocations()).hasSize(5_001);

        ok(revoke("*"));
        String later = userKey();
        ok(revoke(later));
        assertThat(claims().revocations()).containsOnlyKeys("*", later);
        assertThat(api.delete(account + "/revocations/*").text("code")).isEqualTo("too_many_revocations");
        ok(api.delete(account));
        // Other tests expect the journal to have every row.
        assertThat(journal.reconcile()).isZero();
    }

    @Test
    void aKeyIsRegisteredDuringAnOutage() {
        stopNode();
        await().atMost(LIMIT).until(() -> system.connected().isEmpty());
        ok(register("next", NKeyPair.generate(KeyType.ACCOUNT, RANDOM).publicKey(), false));
    }

    /** The claims, once the node has them. */
    @Override
    AccountClaims claims() {
        Answer synced =
                await().atMost(LIMIT).until(() -> api.get(account), view -> "synced".equals(view.text("sync_state")));
        return StoredTokens.account(synced.text("jwt"), id);
    }

    private static Connection connect(String creds) throws IOException, InterruptedException {
        return Nats.connect(Options.builder()
                .server(TestingEnvironment.nodeUrl())
                .authHandler(Nats.staticCredentials(creds.getBytes(UTF_8)))
                .connectionTimeout(LIMIT)
                .errorListener(new QuietErrors())
                .noReconnect()
                .build());
    }

    /** The node's answer to a login. The Java client may wait for its whole timeout before it reports a refusal. */
    private static String login(String creds, boolean signed) throws IOException, InvalidTokenException {
        CredentialsFile file = CredentialsFile.parse(creds.getBytes(UTF_8));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), TestingEnvironment.nodePort());
                NKeyPair user = NKeyPair.fromSeed(file.seed())) {
            socket.setSoTimeout((int) LIMIT.toMillis());
            BufferedReader lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            ObjectMapper json = new ObjectMapper();
            String nonce = json.readTree(lines.readLine().substring("INFO ".length()))
                    .get("nonce")
                    .asText();
            ObjectNode connect = json.createObjectNode().put("verbose", false).put("jwt", file.jwt());
            if (signed) {
                connect.put(
                        "sig",
                        Base64.getUrlEncoder().withoutPadding().encodeToString(user.sign(nonce.getBytes(UTF_8))));
            }
            socket.getOutputStream().write(("CONNECT " + connect + "\r\nPING\r\n").getBytes(UTF_8));
            return lines.readLine();
        }
    }
}
