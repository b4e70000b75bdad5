package io.penstock.accountservice;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.accountservice.TestingControlPlane.Answer;
import io.penstock.accountservice.account.ClaimsBuilder;
import io.penstock.accountservice.account.NewerClaims;
import io.penstock.accountservice.custody.KeyRef;
import io.penstock.accountservice.custody.KeyVault;
import io.penstock.accountservice.operator.OperatorBootstrap;
import io.penstock.accountservice.operator.OperatorKeys;
import io.penstock.accountservice.store.Accounts;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.CredentialsFile;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.SigningKey;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import io.penstock.support.sql.Sql;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The operator's routes, and what replicas and restored databases rely on. No node runs here. */
@QuarkusTest
@QuarkusTestResource(TestingEnvironment.class)
class AdminApiTest {
    @Inject
    Sql sql;

    @Inject
    Accounts accounts;

    @Inject
    ClaimsBuilder builder;

    @Inject
    NewerClaims newerClaims;

    @Inject
    OperatorKeys operatorKeys;

    @Inject
    OperatorBootstrap bootstrap;

    @Inject
    KeyVault vault;

    private final TestingControlPlane controlPlane = new TestingControlPlane(TestingEnvironment.statementSecret());
    private final TestingControlPlane operator =
            new TestingControlPlane("operator", TestingEnvironment.operatorSecret());
    private final String account = "acc_" + UUID.randomUUID().toString().replace("-", "");

    @Test
    void onlyTheOperatorReachesItsRoutesAndItReachesNoOthers() {
        TestingControlPlane billing = new TestingControlPlane("billing", TestingEnvironment.billingSecret());
        TestingControlPlane pretender = new TestingControlPlane("operator", TestingEnvironment.statementSecret());
        for (TestingControlPlane other : List.of(controlPlane, billing, pretender)) {
            assertThat(other.get("/admin/accounts").status()).isEqualTo(401);
            assertThat(other.post("/admin/keys/actions/export", Map.of()).status())
                    .isEqualTo(401);
            assertThat(other.post("/admin/clusters/store-actions", Map.of("action", "recover"))
                            .status())
                    .isEqualTo(401);
        }
        assertThat(controlPlane.send("GET", "/admin/keys", new byte[0], null).status())
                .isEqualTo(401);
        assertThat(operator.get("/admin/keys").text("store")).isEqualTo("folder");
        assertThat(operator.get("/operator").status()).isEqualTo(401);
        assertThat(operator.post("/metering-credential", Map.of()).status()).isEqualTo(401);
    }

    @Test
    void keptItemsOfAnUnreachableRegionAreAProblemAndNotAnEmptyList() {
        assertThat(controlPlane
                        .get("/clusters/kept-items")
                        .body()
                        .at("/clusters/0")
                        .fieldNames())
                .toIterable()
                .containsExactly("region", "problem");
        String path = "/admin/clusters/store-actions";
        assertThat(operator.post(path, Map.of("action", "recover")).text("code"))
                .isEqualTo("broker_unavailable");
        assertThat(operator.post(path, Map.of("action", "purge")).status()).isEqualTo(422);
        assertThat(operator.post(path, Map.of("action", "discard", "id", "x")).status())
                .isEqualTo(422);
        assertThat(operator.post(path, Map.of("action", "recover", "region", "mars"))
                        .status())
                .isEqualTo(422);
    }

    @Test
    void theNodesFilesNeedNoStatement() throws IOException {
        Answer trust = controlPlane.send("GET", "/trust", new byte[0], null);

        // The system account's token may be newer than the folder's, since its first user adds a role.
        String operatorJwt = Files.readString(TestingEnvironment.bootstrapDir().resolve("operator.jwt"));
        assertThat(trust.body().at("/files/operator.conf").asText())
                .contains("operator: " + operatorJwt.strip(), "resolver_preload");
    }

    @Test
    void aBackupGetsEachAccountACredentialAndTheFilesOfTheKeyFolder() throws Exception {
        create();
        controlPlane.post("/accounts/" + account + "/revocations", Map.of("user_public_key", "*"));

        assertThat(operator.get("/admin/accounts?after=" + account.substring(0, 30))
                        .body()
                        .at("/data/0/account_id")
                        .asText())
                .isEqualTo(account);
        Answer credential = operator.post(
                "/admin/accounts/" + account + "/credential", Map.of("ttl_seconds", 7200, "purpose", "backup"));
        assertThat(JwtDecoder.decodeUser(credential.text("jwt")).registered().name())
                .isEqualTo("penstock-admin");
        Map<String, byte[]> files = new HashMap<>();
        for (String after = ""; after != null; ) {
            Answer page = operator.post("/admin/keys/actions/export", Map.of("after", after));
            page.body()
                    .path("files")
                    .forEach(file -> files.put(
                            file.path("path").asText(),
                            Base64.getDecoder().decode(file.path("content").asText())));
            after = page.text("next_after");
        }
        for (String path : List.of("operator/dek", account + "/dek", account + "/worker.1")) {
            assertThat(TestingEnvironment.keystoreDir().resolve(path)).hasBinaryContent(files.get(path));
        }
        assertThat(Files.readAllLines(TestingEnvironment.keystoreDir().resolve("revocations.log")))
                .contains(new String(files.get("revocations.log"), UTF_8)
                        .lines()
                        .toList()
                        .getLast());
        assertThat(operator.post("/admin/keys/actions/export", Map.of("after", "../x"))
                        .status())
                .isEqualTo(422);
    }

    @Test
    void theWrappingKeyChangesOnlyOnceEveryReplicaHasTheNewOne() throws IOException {
        create();
        String old = Files.readString(TestingEnvironment.kekFile());
        String fresh = Base64.getEncoder().encodeToString(new SecureRandom().generateSeed(32));
        Files.writeString(TestingEnvironment.kekFile(), fresh + "\n" + old);
        sql("insert into account_service.replica values (gen_random_uuid(), 'slow', 'any', 'file:old', now(), now())");

        assertThat(operator.post("/admin/keys/actions/rewrap", Map.of()).text("code"))
                .isEqualTo("replicas_differ");

        sql("delete from account_service.replica where host = 'slow'");
        for (String after = ""; after != null; ) {
            Answer slice = operator.post("/admin/keys/actions/rewrap", Map.of("after", after));
            assertThat(slice.status()).isEqualTo(200);
            after = slice.text("next_after");
        }
        Files.writeString(TestingEnvironment.kekFile(), fresh);
        assertThat(operator.post("/admin/keys/actions/rewrap", Map.of())
                        .body()
                        .path("rewrapped")
                        .asInt(-1))
                .isZero();
        assertThat(operator.get("/admin/keys").body().path("data_keys")).hasSize(1);
        assertThat(issue().status()).isEqualTo(201);
    }

    @Test
    void theSigningKeyStaysWhileNoNodeConfirmsTheStandby() {
        String active = operator.get("/admin/keys/signing").text("active");

        assertThat(operator.post("/admin/keys/signing/actions/switch", Map.of("public_key", active))
                        .text("code"))
                .isEqualTo("nodes_behind");
        assertThat(operator.post("/admin/keys/signing/actions/retire", Map.of("public_key", active, "force", true))
                        .text("active"))
                .isEqualTo(active);
    }

    @Test
    void aDatabaseFromBeforeARetirementFollowsTheKeyFolder() {
        String replacement = vault.generate(new KeyRef("operator", "signing", 6), KeyType.OPERATOR);
        vault.destroy(new KeyRef("operator", "signing", 3));

        bootstrap.run();

        assertThat(QuarkusTransaction.requiringNew().call(operatorKeys::signingKeys))
                .hasSize(3)
                .endsWith(replacement);
    }

    @Test
    void newerClaimsOnANodeBringBackRevocationsAndRemovalsButAStrangersDoNot() {
        create();
        String kept = controlPlane
                .put(group("kept"), Wishes.group("kept", List.of(), List.of()))
                .text("public_key");
        String user = issue().text("user_public_key");
        AccountClaims now = claims();
        AccountClaims newer = now.toBuilder()
                .revocations(Map.of(user, 1_800_000_000L))
                .signingKeys(now.signingKeys().stream()
                        .filter(key -> !key.scope().role().equals("worker"))
                        .toList())
                .build();
        long later = Instant.now().getEpochSecond() + 100;

        try (NKeyPair stranger = NKeyPair.generate(KeyType.OPERATOR, new SecureRandom())) {
            newerClaims.adopt(account, JwtEncoder.encode(newer, stranger, later));
        }
        newerClaims.adopt(account, QuarkusTransaction.requiringNew().call(() -> operatorKeys.signAccount(newer, 1)));
        assertThat(claims()).isEqualTo(now);

        newerClaims.adopt(
                account, QuarkusTransaction.requiringNew().call(() -> operatorKeys.signAccount(newer, later)));
        assertThat(claims().revocations()).containsEntry(user, 1_800_000_000L);
        assertThat(claims().signingKeys())
                .extracting(SigningKey::key)
                .hasSize(2)
                .contains(kept);
    }

    @Test
    void aSystemUserIsShortLivedAndAudited() throws InvalidTokenException {
        assertThat(operator.post("/admin/keys/system-user", Map.of("ttl_seconds", 43_201, "purpose", "x"))
                        .status())
                .isEqualTo(422);

        Answer user = operator.post("/admin/keys/system-user", Map.of("ttl_seconds", 60, "purpose", account));

        UserClaims claims = JwtDecoder.decodeUser(
                CredentialsFile.parse(user.text("creds").getBytes(UTF_8)).jwt());
        assertThat(claims.registered().expiresAt() - claims.registered().issuedAt())
                .isEqualTo(60);
        AccountClaims system = JwtDecoder.decodeAccount(
                controlPlane.get("/operator").body().at("/system_account/jwt").asText());
        assertThat(system.signingKeys())
                .extracting(key -> key.scope().role())
                .containsExactly("account-service", "operator");
        assertThat(system.signingKeys().getLast().key()).isEqualTo(claims.issuer());
        assertThat(system.signingKeys().getLast().scope().template()).isEqualTo(UserLimits.UNLIMITED);
        String action = QuarkusTransaction.requiringNew()
                .call(() -> sql.one(
                        "select action from account_service.audit_event where details like ?1",
                        Sql.TEXT,
                        "%" + account + "%"));
        assertThat(action).isEqualTo("system_user.issued");
    }

    private void create() {
        controlPlane.put("/accounts/" + account, Wishes.account(1, "acme", "active"));
        controlPlane.put(group("worker"), Wishes.group("worker", List.of(), List.of()));
    }

    private Answer issue() {
        return controlPlane.post(group("worker") + "/issue", Wishes.issue("iss_" + UUID.randomUUID(), "app", null));
    }

    private String group(String name) {
        return "/accounts/" + account + "/signing-key-groups/" + name;
    }

    private AccountClaims claims() {
        return QuarkusTransaction.requiringNew().call(() -> builder.build(accounts.findById(account)));
    }

    private void sql(String statement) {
        QuarkusTransaction.requiringNew().run(() -> sql.update(statement));
    }
}
