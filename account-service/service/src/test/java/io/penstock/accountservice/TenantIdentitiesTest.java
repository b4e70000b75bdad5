package io.penstock.accountservice;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.penstock.accountservice.TestingControlPlane.Answer;
import io.penstock.accountservice.account.ClaimsBuilder;
import io.penstock.accountservice.account.ManagementGroup;
import io.penstock.accountservice.account.NewerClaims;
import io.penstock.accountservice.account.RevocationJournal;
import io.penstock.accountservice.account.RevocationService;
import io.penstock.accountservice.changes.ChangeIntake;
import io.penstock.accountservice.custody.KeyVault;
import io.penstock.accountservice.issue.ConnectionEvidence;
import io.penstock.accountservice.operator.OperatorKeys;
import io.penstock.accountservice.store.Accounts;
import io.penstock.accountservice.store.StoredTokens;
import io.penstock.accountservice.sync.SystemConnections;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.CredentialsFile;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.NKeys;
import io.penstock.claims.SigningKey;
import io.penstock.claims.TenantKeys;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import io.penstock.support.nats.QuietErrors;
import io.penstock.support.sql.Sql;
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
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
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
class TenantIdentitiesTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final SecureRandom RANDOM = new SecureRandom();
    private static ServerProcess node;

    private final TestingControlPlane api = new TestingControlPlane(TestingEnvironment.statementSecret());
    private final String id = "acc_" + UUID.randomUUID();
    private final String account = "/accounts/" + id;
    private final String groups = account + "/signing-key-groups/";
    private final String callout = account + "/auth-callout";
    private final NKeyPair key = NKeyPair.generate(KeyType.ACCOUNT, RANDOM);
    private String accountKey;

    @Inject
    Sql sql;

    @Inject
    SystemConnections system;

    @Inject
    RevocationJournal journal;

    @Inject
    NewerClaims newerClaims;

    @Inject
    OperatorKeys operatorKeys;

    @Inject
    KeyVault vault;

    @Inject
    ConnectionEvidence evidence;

    @Inject
    ChangeIntake changes;

    @Inject
    RevocationService revocations;

    @Inject
    ClaimsBuilder builder;

    @Inject
    Accounts accounts;

    @BeforeEach
    void createAccount() throws IOException {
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
        accountKey = ok(api.put(account, Wishes.account(1, "acme", "active"))).text("public_key");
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
        assertThatThrownBy(() -> connect(leaked)).hasMessageContaining("Authorization Violation");
        long next = claims().revocations().get("*") + 1;
        connect(signedAt(next)).close();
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

    @Test
    void credentialsOfOneKeyAreRevokedApart() throws Exception {
        ok(register("own", key.publicKey(), false));
        issueToService();
        ok(revoke("*"));
        String user = userKey();
        long old = issuedSecond(user);
        long rotated = issuedSecond(user);
        long last = issuedSecond(user);

        ok(api.post(account + "/revocations", Map.of("user_public_key", user, "before", old)));
        assertThat(claims().isRevoked(user, old)).isTrue();
        assertThat(claims().isRevoked(user, rotated)).isFalse();
        ok(revoke("*"));
        assertThat(claims().isRevoked(user, last)).isTrue();

        update("issuance set issued_at = issued_at + 3600");
        assertThat(issueTo(user).status()).isEqualTo(429);
    }

    private long issuedSecond(String user) {
        return Instant.parse(ok(issueTo(user)).text("issued_at")).getEpochSecond();
    }

    private Answer issueTo(String user) {
        return api.post(groups + "apps/issue", Wishes.issue(UUID.randomUUID().toString(), "app", user));
    }

    @Test
    void anOlderDatabaseBringsBackNoReplacedSentinelOrService() throws Exception {
        issueToService();
        String successor = ok(issue("apps", "next")).text("user_public_key");
        String current =
                sentinelKey(api.put(callout, Map.of("service_user_id", "user_next", "target_account_ids", List.of())));
        AccountClaims active = claims();
        ok(api.put(account, Wishes.account(2, "acme", "suspended")));
        AccountClaims suspended = claims();
        ok(api.put(account, Wishes.account(3, "acme", "active")));
        for (AccountClaims held : List.of(suspended, active)) {
            ok(api.delete(callout));
            String replaced = sentinelKey(putCallout(List.of()));
            adopt(held);
            assertThat(claims().signingKeys())
                    .extracting(SigningKey::key)
                    .contains(current, sentinelKey(api.get(callout)))
                    .doesNotContain(replaced);
        }
        assertThat(claims().authorization().authUsers()).containsExactly(successor);
    }

    private static String sentinelKey(Answer answer) throws InvalidTokenException {
        return JwtDecoder.decodeUser(ok(answer).text("sentinel_jwt")).issuer();
    }

    private String signedAt(long second) {
        NKeyPair user = NKeyPair.generate(KeyType.USER, RANDOM);
        String jwt = JwtEncoder.encode(
                UserClaims.of(user.publicKey(), "ann", accountKey, UserLimits.SCOPED, List.of()), key, second);
        return new String(CredentialsFile.write(jwt, user.seed()), UTF_8);
    }

    @Test
    void keysInUseSeedsAndChangesOfAKeyAreRefused() {
        ok(register("own", key.publicKey(), false));
        ok(putCallout(List.of()));
        List<String> taken = new ArrayList<>(
                List.of(accountKey, Transaction.call(() -> operatorKeys.operator().systemAccountPublicKey)));
        claims().signingKeys().forEach(listed -> taken.add(listed.key()));
        assertThat(taken)
                .hasSize(5)
                .allSatisfy(one ->
                        assertThat(register("other", one, false).text("code")).isEqualTo("key_in_use"));

        String seed = new String(key.seed(), UTF_8);
        for (Answer refused : List.of(
                register("other", seed, false), api.put(callout, Map.of("service_user_id", "u", "xkey", seed)))) {
            assertThat(refused.body().toString()).contains("never a seed").doesNotContain(seed);
        }
        assertThat(register("other", null, true).text("detail")).contains("needs a public_key");
        assertThat(register("own", key.publicKey(), true).text("detail")).contains("cannot be changed");
        assertThat(register("own", null, false).text("detail")).contains("cannot be changed");
    }

    @Test
    void theJournalKeepsARemovedKeyOutOfAnOlderDatabase() {
        ok(register("own", key.publicKey(), false));
        ok(api.delete(groups + "own"));
        assertThat(claims().tags()).contains(TenantKeys.FORMER_TAG);
        update("signing_key_group set state = 'ACTIVE'");
        assertThat(journal.reconcile()).isEqualTo(1);

        ok(register("own", key.publicKey(), false));
        assertThat(claims().maySignUsers(key.publicKey())).isFalse();
        assertThat(journal.reconcile()).isZero();
    }

    @Test
    void newerClaimsTellARemovalFromASuspension() {
        ok(register("own", key.publicKey(), false));
        ok(api.put(account, Wishes.account(2, "acme", "suspended")));
        AccountClaims suspended = claims();
        ok(api.put(account, Wishes.account(3, "acme", "active")));

        adopt(suspended);
        assertThat(claims().maySignUsers(key.publicKey())).isTrue();
        adopt(suspended.toBuilder().tags(List.of()).build());
        assertThat(claims().maySignUsers(key.publicKey())).isFalse();
    }

    @Test
    void newerClaimsKeepADeletedCalloutAndARemovedTargetOutOfAnOlderDatabase() {
        AccountClaims deleted = claims();
        String kept =
                ok(api.put(account + "_a", Wishes.account(1, "a", "active"))).text("public_key");
        ok(api.put(account + "_b", Wishes.account(1, "b", "active")));
        ok(putCallout(List.of(id + "_a")));
        ok(api.put(account, Wishes.account(2, "acme", "suspended")));
        AccountClaims narrowedAndSuspended = claims();
        ok(api.put(account, Wishes.account(3, "acme", "active")));
        ok(putCallout(List.of(id + "_a", id + "_b")));

        adopt(narrowedAndSuspended);
        assertThat(claims().authorization().allowedAccounts()).containsExactly(kept);
        adopt(deleted);
        assertThat(claims().authorization().isEnabled()).isFalse();
        assertThat(api.get(callout).status()).isEqualTo(404);
    }

    @Test
    void onlyManagementConnectsDuringARestoreOrASuspension() {
        ok(register("own", key.publicKey(), true));
        ok(putCallout(List.of()));
        AccountClaims before = claims();
        AccountClaims restoring = Transaction.call(() -> {
            sql.update("update account_service.backup_state set restoring = true");
            AccountClaims built = builder.build(accounts.findById(id));
            sql.update("update account_service.backup_state set restoring = false");
            return built;
        });
        ok(api.put(account, Wishes.account(2, "acme", "suspended")));
        for (AccountClaims held : List.of(restoring, claims())) {
            assertThat(held.signingKeys())
                    .extracting(listed -> listed.scope().role())
                    .containsExactly(ManagementGroup.ID);
            assertThat(held.authorization().isEnabled()).isTrue();
        }
        ok(api.put(account, Wishes.account(3, "acme", "active")));
        assertThat(claims().signingKeys()).isEqualTo(before.signingKeys());
    }

    @Test
    void claimsThatAnOlderReplicaSignedAreSignedAgain() {
        ok(register("own", key.publicKey(), false));
        long before = claims().registered().issuedAt();
        update("account set revision = revision + 1, signed_revision = revision + 1, synced_revision = revision + 1");
        await().atMost(LIMIT)
                .until(() -> api.get(account).body().path("jwt_iat").asLong() > before);
        assertThat(Transaction.call(accounts::reviseSignedWithoutIdentities)).isEmpty();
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
        assertThat(bearerLogin(sentinel)).contains("Authorization Violation");
        assertThat(requests).isNotEmpty();
        service.close();

        ok(api.delete(callout));
        assertThat(api.get(callout).status()).isEqualTo(404);
        assertThat(claims().authorization().isEnabled()).isFalse();
        assertThat(claims().limits().disallowBearer()).isTrue();
        assertThat(bearerLogin(sentinel)).contains("Authorization Violation");
    }

    @Test
    void theCalloutStaysOnWithoutAValidCredential() throws Exception {
        String first = issueToService().text("user_public_key");
        String sentinel = ok(putCallout(List.of())).text("sentinel_jwt");
        String second = issueToService().text("user_public_key");
        assertThat(claims().authorization().authUsers()).containsExactly(second, first);
        assertThat(issue("apps", "other").text("code")).isEqualTo("auth_callout_enabled");
        ok(revoke(first));
        assertThat(claims().authorization().authUsers()).containsExactly(second);
        assertThat(api.get(callout).text("sentinel_jwt")).isEqualTo(sentinel);

        ok(revoke("*"));
        UserClaims renewed = JwtDecoder.decodeUser(api.get(callout).text("sentinel_jwt"));
        AccountClaims claims = claims();
        assertThat(claims.authorization().authUsers()).hasSize(1).doesNotContain(first, second, renewed.subject());
        assertThat(claims.maySignUsers(JwtDecoder.decodeUser(sentinel).issuer()))
                .isFalse();
        assertThat(claims.maySignUsers(renewed.issuer())).isTrue();
        assertThat(claims.isRevoked(renewed.subject(), renewed.registered().issuedAt()))
                .isFalse();
    }

    @Test
    void aTargetAndTheCalloutAccountCanBeDeleted() {
        String target = ok(api.put(account + "_t", Wishes.account(1, "target", "active")))
                .text("public_key");
        String sentinel = ok(putCallout(List.of())).text("sentinel_jwt");
        assertThat(ok(putCallout(List.of(id + "_t"))).text("sentinel_jwt")).isEqualTo(sentinel);
        assertThat(claims().authorization().allowedAccounts()).containsExactly(target);
        assertThat(putCallout(List.of("nobody")).text("detail")).contains("does not exist");

        ok(api.delete(account + "_t"));
        assertThat(api.get(callout).body().path("target_account_ids")).isEmpty();
        ok(api.put(account, Wishes.account(2, "acme", "active")));
        assertThat(claims().authorization().allowedAccounts()).isEmpty();
        ok(api.delete(account));
        assertThat(claims().signingKeys()).isEmpty();
    }

    @Test
    void revocationsAreNotPrunedWhileATenantCanSign() {
        ok(register("own", key.publicKey(), false));
        String unknown = userKey();
        ok(revoke(unknown));
        ok(revoke(issueToService().text("user_public_key")));
        update("issuance set expires_at = 1");
        assertThat(revocations.prune(id)).isFalse();

        ok(api.delete(groups + "own"));
        boolean _ = revocations.prune(id);
        assertThat(claims().revocations()).containsOnlyKeys(unknown);
    }

    @Test
    void revocationsOfUnknownKeysAreBounded() {
        String issued = issueToService().text("user_public_key");
        List<String> keys =
                Stream.generate(TenantIdentitiesTest::userKey).limit(4_999).toList();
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
    void aSubjectThatATenantSignedIsNotTakenForTheCredential() {
        ok(register("own", key.publicKey(), false));
        Answer issued = issueToService();
        List<String> issuers =
                List.of(key.publicKey(), accountKey, api.get(groups + "apps").text("public_key"));
        for (String issuer : issuers) {
            byte[] event = """
                    {"id": "%s", "action": "stream.create", "client": {"acc": "%s", "user": "%s", "issuer_key": "%s", "lang": "%s"}}
                    """.formatted(issuer, accountKey, issued.text("user_public_key"), issuer, issuer)
                    .getBytes(UTF_8);
            evidence.accept("$SYS.ACCOUNT." + accountKey + ".CONNECT", event);
            changes.accept("$SYS.ACCOUNT." + accountKey + ".JS.AUDIT", event);
        }
        String issuance = "/issuances/" + issued.text("issuance_id");
        await().atMost(LIMIT)
                .until(() -> issuers.getLast().equals(api.get(issuance).text("client_lang")));
        assertThat(api.get(issuance).text("connections")).isEqualTo("1");

        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(api.get("/client-changes")
                                .body()
                                .path("data")
                                .valueStream()
                                .filter(entry ->
                                        entry.path("account_id").asText().equals(id))
                                .map(entry -> entry.at("/change/login").asText()))
                        .containsExactly("tenant_key", "callout", ""));
        assertThat(Transaction.call(() ->
                        sql.list("select event from account_service.client_change where account_id = ?", Sql.TEXT, id)))
                .as("release 0.3.0 refuses unknown fields")
                .noneMatch(event -> event.contains("login") || event.contains("issuer"));
        ok(api.post("/client-changes/actions/acknowledge", Map.of("ids", issuers)));
    }

    @Test
    void anOutageBlocksOnlyTheFirstKeyOfAnInstallation() {
        ok(register("own", key.publicKey(), false));
        stopNode();
        await().atMost(LIMIT).until(() -> system.connected().isEmpty());
        ok(register("next", NKeyPair.generate(KeyType.ACCOUNT, RANDOM).publicKey(), false));

        Transaction.run(() -> sql.update("update account_service.account set identities_revision = null"));
        assertThat(putCallout(List.of()).text("code")).isEqualTo("broker_unavailable");
    }

    /** Asks for the management role, which no tenant's group may get. */
    private Answer register(String group, String publicKey, boolean unscoped) {
        Map<String, Object> wish = new HashMap<>(Wishes.group(ManagementGroup.ID, List.of("a"), List.of("a")));
        wish.put("public_key", publicKey);
        wish.put("unscoped", unscoped);
        return api.put(groups + group, wish);
    }

    private Answer putCallout(List<String> targets) {
        return api.put(callout, Map.of("service_user_id", "user_auth", "target_account_ids", targets));
    }

    private Answer issueToService() {
        ok(api.put(groups + "apps", Wishes.group("apps", List.of(">"), List.of(">"))));
        return ok(issue("apps", "auth"));
    }

    private Answer issue(String group, String name) {
        return api.post(
                groups + group + "/issue", Wishes.issue(UUID.randomUUID().toString(), name, null));
    }

    private Answer revoke(String user) {
        return api.post(account + "/revocations", Map.of("user_public_key", user));
    }

    private void adopt(AccountClaims held) {
        long later = claims().registered().issuedAt() + 1;
        newerClaims.adopt(id, Transaction.call(() -> operatorKeys.signAccount(held, later)));
    }

    private void update(String tableAndValues) {
        Transaction.run(() -> sql.update("update account_service." + tableAndValues + " where account_id = ?", id));
    }

    /** The claims, once the node has them. */
    private AccountClaims claims() {
        Answer synced =
                await().atMost(LIMIT).until(() -> api.get(account), view -> "synced".equals(view.text("sync_state")));
        return StoredTokens.account(synced.text("jwt"), id);
    }

    private static String userKey() {
        byte[] raw = new byte[NKeys.RAW_LENGTH];
        RANDOM.nextBytes(raw);
        return NKeys.encodePublicKey(KeyType.USER, raw);
    }

    private static Answer ok(Answer answer) {
        assertThat(answer.status()).as(answer.body().toString()).isBetween(200, 204);
        return answer;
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

    /** The node's answer to the token of a credentials file, sent without a signature. */
    private static String bearerLogin(String creds) throws IOException, InvalidTokenException {
        String jwt = CredentialsFile.parse(creds.getBytes(UTF_8)).jwt();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), TestingEnvironment.nodePort())) {
            socket.setSoTimeout((int) LIMIT.toMillis());
            BufferedReader lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            assertThat(lines.readLine()).startsWith("INFO");
            socket.getOutputStream().write(("CONNECT {\"jwt\":\"" + jwt + "\"}\r\nPING\r\n").getBytes(UTF_8));
            return lines.readLine();
        }
    }
}
