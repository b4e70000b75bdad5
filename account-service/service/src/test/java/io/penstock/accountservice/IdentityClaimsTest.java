package io.penstock.accountservice;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.penstock.accountservice.TestingControlPlane.Answer;
import io.penstock.accountservice.account.ClaimsBuilder;
import io.penstock.accountservice.account.ManagementGroup;
import io.penstock.accountservice.account.NewerClaims;
import io.penstock.accountservice.account.RevocationJournal;
import io.penstock.accountservice.account.RevocationService;
import io.penstock.accountservice.changes.ChangeIntake;
import io.penstock.accountservice.issue.ConnectionEvidence;
import io.penstock.accountservice.operator.OperatorKeys;
import io.penstock.accountservice.store.Accounts;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeys;
import io.penstock.claims.Permissions;
import io.penstock.claims.SigningKey;
import io.penstock.claims.TenantKeys;
import io.penstock.claims.UserClaims;
import io.penstock.support.sql.Transaction;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What tenant-held keys and auth callouts put into the signed claims. No node runs here. */
@QuarkusTest
@QuarkusTestResource(TestingEnvironment.class)
class IdentityClaimsTest extends AccountTestBase {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Inject
    RevocationJournal journal;

    @Inject
    NewerClaims newerClaims;

    @Inject
    OperatorKeys operatorKeys;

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

    /** Once any account has had a tenant-held key, no node has to confirm its release. */
    @BeforeEach
    void createAccountsPastTheGate() {
        ok(api.put(account + "_first", Wishes.account(1, "first", "active")));
        Transaction.run(() -> accounts.lock(id + "_first").orElseThrow().trackIdentities());
        createAccount();
    }

    @Test
    void aTenantsKeyIsListedWithItsScopeAndTagUntilItsGroupIsRemoved() {
        assertThat(ok(register("own", key.publicKey(), false)).text("key_holder"))
                .isEqualTo("tenant");
        assertThat(TenantKeys.isTenantHeld(claims(), key.publicKey())).isTrue();
        assertThat(claims().signingKey(key.publicKey()).orElseThrow().scope().role())
                .isEqualTo("penstock-management-tenant");
        assertThat(issue("own", "ann").text("code")).isEqualTo("tenant_held_key");
        assertThat(api.post(groups + "own/actions/rotate", Map.of("keep_previous_seconds", 0))
                        .text("code"))
                .isEqualTo("tenant_held_key");

        ok(api.delete(groups + "own"));
        assertThat(claims().maySignUsers(key.publicKey())).isFalse();
        ok(register("again", key.publicKey(), true));
        assertThat(claims().signingKey(key.publicKey()).orElseThrow().scope()).isNull();
    }

    @Test
    void revokingAllUsersReachesAMinuteAheadAndOurNextTokensAreLater() throws InvalidTokenException {
        ok(register("own", key.publicKey(), false));
        ok(putCallout(List.of()));
        long before = Instant.now().getEpochSecond();

        long revoked = ok(revoke("*")).body().get("revoked_at").asLong();

        assertThat(revoked).isBetween(before + 60, Instant.now().getEpochSecond() + 60);
        assertThat(claims().revocations()).containsEntry("*", revoked);
        Answer management =
                ok(api.post(account + "/management-credential", Map.of("ttl_seconds", 30, "purpose", "test")));
        for (String jwt : List.of(
                management.text("jwt"),
                issueToService().text("jwt"),
                api.get(callout).text("sentinel_jwt"))) {
            assertThat(JwtDecoder.decodeUser(jwt).registered().issuedAt()).isGreaterThan(revoked);
        }
    }

    @Test
    void aCalloutAllowsBearerTokensForASentinelThatMayDoNothingAndChangesNoOtherLimit() throws InvalidTokenException {
        AccountClaims plain = claims();
        String sentinel = sentinelKey(putCallout(List.of()));

        AccountClaims claims = claims();
        assertThat(claims.limits().disallowBearer()).isFalse();
        assertThat(claims.limits())
                .usingRecursiveComparison()
                .ignoringFields("disallowBearer")
                .isEqualTo(plain.limits());
        Permissions permissions =
                claims.signingKey(sentinel).orElseThrow().scope().template().permissions();
        assertThat(permissions.publish().deny()).containsExactly(">");
        assertThat(permissions.subscribe().deny()).containsExactly(">");

        ok(api.delete(callout));
        assertThat(claims().authorization().isEnabled()).isFalse();
        assertThat(claims().limits()).isEqualTo(plain.limits());
        assertThat(claims().signingKeys()).isEqualTo(plain.signingKeys());
    }

    @Test
    void aNewCurveKeyChangesTheClaimsAndARepeatedRequestDoesNot() {
        ok(putCallout(List.of()));
        long revision = revision();
        ok(putCallout(List.of()));
        assertThat(revision()).isEqualTo(revision);

        String xkey = NKeys.encodePublicKey(KeyType.CURVE, NKeys.rawPublicKey(userKey()));
        assertThat(ok(api.put(callout, Map.of("service_user_id", "user_auth", "xkey", xkey)))
                        .text("xkey"))
                .isEqualTo(xkey);
        assertThat(claims().authorization().xkey()).isEqualTo(xkey);
    }

    @Test
    void theCalloutsServiceHasAtMostAHundredCredentials() {
        ok(putCallout(List.of()));
        copy(issueToService(), 98);

        issueToService();

        assertThat(issue("apps", "auth").text("code")).isEqualTo("too_many_credentials");
        assertThat(claims().authorization().authUsers()).hasSize(100);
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
    void claimsSignedWithoutTheirIdentitiesAreSignedAgainAfterTheMigration() throws Exception {
        ok(register("own", key.publicKey(), false));
        long before = claims().registered().issuedAt();
        update("account set revision = revision + 1, signed_revision = revision + 1, synced_revision = revision + 1");
        String migration = Files.readString(Path.of("src/main/resources/db/migration/V500__sign_identities_again.sql"))
                .replace("update account ", "update account_service.account ");
        assertThat(Transaction.call(() -> sql.update(migration))).isEqualTo(1);

        assertThat(claims().registered().issuedAt()).isGreaterThan(before);
        assertThat(Transaction.call(() -> sql.update(migration))).isZero();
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
        ok(api.post("/client-changes/actions/acknowledge", Map.of("ids", issuers)));
    }

    private void adopt(AccountClaims held) {
        long later = claims().registered().issuedAt() + 1;
        newerClaims.adopt(id, Transaction.call(() -> operatorKeys.signAccount(held, later)));
    }
}
