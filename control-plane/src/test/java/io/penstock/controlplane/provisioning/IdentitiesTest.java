package io.penstock.controlplane.provisioning;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.NKeys;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.provisioning.reconcile.Reconciler;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.ConnectorSeeds;
import io.penstock.controlplane.testing.LogCapture;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingAccountService;
import io.penstock.controlplane.testing.TestingNodeQuestions;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tenant-held keys and the auth callout, up to what account-service is asked. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class IdentitiesTest extends ApiTest {
    private static final SecureRandom RANDOM = new SecureRandom();

    private final TestingAccountService accountService = bean(TestingAccountService.class);
    private Tenant tenant;
    private ApiClient api;
    private String account;
    private String callout;

    @BeforeEach
    void signUp() {
        tenant = Tenant.signedUp(base, "identities");
        api = tenant.api();
        account = tenant.accountPath();
        callout = account + "/auth-callout";
    }

    @AfterEach
    void bringBack() {
        accountService.down(false);
    }

    @Test
    void aTenantsKeyIsRegisteredAuditedAndNeverSignedFor() {
        String key = key(KeyType.ACCOUNT);
        Answer group = group(Map.of("name", "web", "public_key", " " + key + "\n", "unscoped", true));
        String id = group.text("id");
        String path = "/v1/signing-key-groups/" + id;

        assertThat(List.of(group.text("key_holder"), group.text("public_key"), group.text("unscoped")))
                .containsExactly("tenant", key, "true");
        assertThat(accountService.group(id).publicKey()).isEqualTo(key);
        assertThat(accountService.group(id).unscoped()).isTrue();
        assertThat(accountService.group(tenant.group()).unscoped()).isNull();
        assertThat(audit()).contains(key);
        assertThat(api.get(account + "/jwt").text("jwt")).isEqualTo("jwt-of-" + tenant.account());
        assertThat(api.get(account + "/onboarding").text("dismissed")).isEqualTo("true");
        for (String kind : List.of("/users", "/credentials", "/edge-sites")) {
            assertThat(rule(once(api, account + kind, Map.of("name", "a", "signing_key_group_id", id))))
                    .as(kind)
                    .isEqualTo("tenant_held_key");
        }
        assertThat(api.post(path + "/actions/rotate", Map.of()).text("detail")).contains("cannot rotate");
        assertThat(rule(api.patch(path, Map.of("template", Map.of("bearer", true)), "If-Match", "*")))
                .isEqualTo("unscoped");
        assertThat(group(Map.of("name", "again", "public_key", key)).code()).isEqualTo("state_conflict");
        assertThat(rule(group(Map.of("name", "open", "unscoped", true)))).isEqualTo("public_key");
        assertThat(rule(group(Map.of("name", "user", "public_key", key(KeyType.USER)))))
                .isEqualTo("nkey");
        assertThat(api.delete(path + "?dry_run=true", "If-Match", "*").text("warnings.0"))
                .contains("disconnected");
        assertThat(api.delete(path, "If-Match", "*").status()).isEqualTo(204);
    }

    @Test
    void whatAccountServiceRefusesIsNotKept() {
        accountService.outdateNodes(tenant.account());

        assertThat(group(Map.of("name", "web", "public_key", key(KeyType.ACCOUNT)))
                        .text("detail"))
                .contains("outdated");
        assertThat(api.get(account + "/signing-key-groups").body().path("data")).hasSize(1);
        assertThat(put(api, Map.of("service_user_id", user("auth").text("id"))).text("detail"))
                .contains("outdated");
        assertThat(api.get(callout).status()).isEqualTo(404);
        assertThat(user("other").status()).isEqualTo(201);
    }

    @Test
    void aSeedIsRefusedInEveryKeyFieldAndLeavesNoTrace() {
        String seed;
        try (NKeyPair pair = NKeyPair.generate(KeyType.ACCOUNT, RANDOM)) {
            seed = new String(pair.seed(), StandardCharsets.US_ASCII);
        }
        String user = "/v1/users/" + user("app").text("id");
        Map<String, String> fields = Map.of(
                account + "/signing-key-groups",
                "public_key",
                account + "/credentials",
                "public_key",
                account + "/revocations",
                "public_key",
                account + "/imports",
                "remote_public_key",
                account + "/stream-shares",
                "target_public_key",
                user + "/actions/issue",
                "public_key",
                user + "/actions/rotate",
                "public_key");
        // The letters after the first four look like a seed, as some do in every real key of this length.
        String postQuantum = "UPQ2" + "SUA".repeat(700);
        fields.forEach((path, field) -> assertThat(
                        once(api, path, Map.of(field, postQuantum)).raw().body())
                .contains("post-quantum keys"));
        List<String> pasted = List.of(
                seed,
                " " + seed.toLowerCase(Locale.ROOT),
                seed.substring(0, 56),
                seed.substring(0, 5) + " \n" + seed.substring(5),
                "-----BEGIN NKEY SEED-----\n" + seed + "\n------END NKEY SEED------");
        String part = seed.substring(10, 40);
        List<Answer> answers = new ArrayList<>();
        try (LogCapture log = LogCapture.everything()) {
            for (String text : pasted) {
                fields.forEach((path, field) -> answers.add(once(api, path, Map.of(field, text))));
                answers.add(put(api, Map.of("xkey", text)));
            }
            assertThat(log.text()).doesNotContainIgnoringCase(part);
        }

        assertThat(answers).allSatisfy(answer -> {
            assertThat(answer.status()).isEqualTo(422);
            assertThat(rule(answer)).isEqualTo("seed");
            assertThat(answer.raw().body()).contains("replace the key").doesNotContainIgnoringCase(part);
        });
        assertThat(api.get(account + "/revocations/" + seed).raw().body() + audit())
                .doesNotContainIgnoringCase(part);
        assertThat(api.post(account + "/credentials", Map.of("name", "a", "public_key", seed), "Idempotency-Key", "k")
                        .status())
                .isEqualTo(422);
        assertThat(api.post(account + "/credentials", Map.of("name", "a"), "Idempotency-Key", "k")
                        .status())
                .as("not even a hash of the first body was kept")
                .isEqualTo(201);
    }

    @Test
    void aCalloutKeepsItsAccountFreeOfOtherUsersUntilItIsDeleted() {
        String service = user("auth").text("id");
        String other = user("other").text("id");
        String target = newAccount(tenant.project());
        String xkey = NKeys.encodePublicKey(KeyType.CURVE, new byte[NKeys.RAW_LENGTH]);
        Map<String, Object> body =
                Map.of("service_user_id", service, "xkey", xkey, "target_account_ids", List.of(target, target));
        assertThat(put(api, body).text("params.users")).isEqualTo("1");
        api.delete("/v1/users/" + other, "If-Match", "*");

        Answer made = put(api, body);
        assertThat(made.text("sentinel_jwt")).isEqualTo("sentinel-of-" + tenant.account());
        assertThat(accountService.callout(tenant.account()))
                .isEqualTo(new AccountService.CalloutSpec(service, xkey, List.of(target)));
        assertThat(put(api, body).header("ETag")).isEqualTo(made.text("etag"));
        assertThat(List.of(
                        user("b"),
                        api.post(account + "/edge-sites", Map.of("name", "b")),
                        once(api, account + "/mqtt/devices", Map.of("name", "b", "publish", List.of("a"))),
                        connector(),
                        api.delete("/v1/users/" + service, "If-Match", "*")))
                .allSatisfy(answer -> {
                    assertThat(answer.status()).isEqualTo(409);
                    assertThat(answer.text("detail")).contains("auth callout");
                });
        api.delete("/v1/accounts/" + target, "If-Match", "*");
        assertThat(put(api, body).text("target_account_ids.0"))
                .as("a deleted target may stay")
                .isEqualTo(target);
        assertThat(put(api, Map.of("service_user_id", service)).body().path("target_account_ids"))
                .isEmpty();
        assertThat(rule(put(api, body))).as("but may not be added").isEqualTo("exists");

        assertThat(api.delete(callout).status()).isEqualTo(204);
        assertThat(api.get(callout).status()).isEqualTo(404);
        assertThat(audit())
                .containsOnlyOnce("auth_callout.created")
                .containsOnlyOnce("auth_callout.updated")
                .containsOnlyOnce("auth_callout.deleted");
        assertThat(connector().status()).isEqualTo(201);
        assertThat(put(api, Map.of("service_user_id", service)).text("params.connectors"))
                .isEqualTo("1");
    }

    @Test
    void onlyOneOfACalloutAndAConcurrentNewUserSucceeds() {
        Map<String, Object> body = Map.of("service_user_id", user("auth").text("id"));
        for (int round = 0; round < 10; round++) {
            CompletableFuture<Answer> racing = CompletableFuture.supplyAsync(() -> user("other"));
            int status = put(api, body).status();
            Answer other = racing.join();
            assertThat(status + " " + other.status()).isIn("200 409", "409 201");
            api.delete(status == 200 ? callout : "/v1/users/" + other.text("id"), "If-Match", "*");
        }
    }

    @Test
    void targetsAndTheServicesCredentialsNeedAnAdmin() {
        String service = user("auth").text("id");
        String elsewhere = newAccount(api.post("/v1/orgs/" + tenant.org() + "/projects", Map.of("name", "second"))
                .text("id"));
        ApiClient admin = tenant.join(base, "admin", tenant.project());
        String issue = "/v1/users/" + service + "/actions/issue";

        assertThat(put(admin, Map.of("service_user_id", service, "target_account_ids", List.of(elsewhere)))
                        .status())
                .isEqualTo(403);
        assertThat(put(admin, Map.of("service_user_id", service)).status()).isEqualTo(200);
        ApiClient developer = tenant.join(base, "developer", null);
        assertThat(developer
                        .post(account + "/revocations", Map.of("public_key", "*"))
                        .status())
                .isEqualTo(403);
        assertThat(once(developer, issue, Map.of()).text("params.permission")).isEqualTo("signing_keys:write");
        assertThat(once(admin, issue, Map.of()).status()).isEqualTo(201);
    }

    @Test
    void theReconcilerSendsWhatAccountServiceMissed() {
        String service = user("auth").text("id");
        accountService.down(true);
        String group =
                group(Map.of("name", "web", "public_key", key(KeyType.ACCOUNT))).text("id");
        assertThat(put(api, Map.of("service_user_id", service)).status()).isEqualTo(503);
        accountService.down(false);
        bean(Reconciler.class).now(tenant.org(), tenant.account());
        assertThat(accountService.group(group).publicKey()).isNotNull();
        assertThat(api.get(callout).text("sync.state")).isEqualTo("synced");

        accountService.down(true);
        assertThat(api.delete(callout).status()).isEqualTo(503);
        accountService.down(false);
        Await.until(Duration.ofSeconds(60), () -> accountService.callout(tenant.account()) == null ? true : null);
    }

    @Test
    void aJwtThatTheTenantSignedIsNotTakenForTheUserWhoseKeyItNames() {
        String signer = key(KeyType.ACCOUNT);
        String group = group(Map.of("name", "web", "public_key", signer)).text("id");
        Answer site = api.post(account + "/edge-sites", Map.of("name", "Shop"));
        String key = once(api, "/v1/users/" + site.text("user_id") + "/actions/issue", Map.of())
                .text("issuance.user_public_key");
        TestingNodeQuestions nodes = bean(TestingNodeQuestions.class);
        nodes.connect(tenant.account(), "n-1", "leaf", key, "edge-shop");
        assertThat(api.get(account + "/connections").text("data.0.credential.user_id"))
                .isEqualTo(site.text("user_id"));
        nodes.signedBy(tenant.account(), "tenant_key", signer);

        Answer list = api.get(account + "/connections");
        assertThat(list.text("data.0.login")).isEqualTo("tenant_key");
        assertThat(list.text("data.0.signing_key_group_id")).isEqualTo(group);
        assertThat(list.body().at("/data/0/credential/user_id").isNull()).isTrue();
        assertThat(api.get("/v1/edge-sites/" + site.text("id") + "/status")
                        .body()
                        .path("links"))
                .isEmpty();
    }

    @Test
    void theAuditLogMarksAClientWhoseNameTheTenantChose() {
        accountService.changed(new AccountService.ClientChange(
                tenant.account(),
                UUID.randomUUID().toString(),
                Instant.now(),
                "stream.delete",
                "S",
                "",
                "U",
                "app",
                "",
                "",
                0,
                "",
                0,
                "callout"));

        assertThat(Await.until(Duration.ofSeconds(60), () -> audit().contains("stream.deleted") ? audit() : null))
                .contains("app (auth callout)");
    }

    private Answer group(Map<String, Object> body) {
        return api.post(account + "/signing-key-groups", body);
    }

    private Answer user(String name) {
        return api.post(account + "/users", Map.of("name", name));
    }

    private Answer connector() {
        api.post(account + "/streams", Map.of("name", "S"));
        return api.post(
                account + "/connectors",
                new ConnectorSeeds().body("createConnector", "out", Map.of()).orElseThrow());
    }

    private String newAccount(String project) {
        return api.post("/v1/projects/" + project + "/accounts", Map.of("name", "app"))
                .text("id");
    }

    private Answer put(ApiClient who, Map<String, Object> body) {
        return who.call("PUT", callout, body, Map.of());
    }

    private String audit() {
        return api.get("/v1/orgs/" + tenant.org() + "/audit-events").raw().body();
    }

    private static Answer once(ApiClient who, String path, Map<String, Object> body) {
        return who.post(path, body, "Idempotency-Key", UUID.randomUUID().toString());
    }

    private static String rule(Answer answer) {
        return answer.text("invalid_parameters.0.rule");
    }

    private static String key(KeyType type) {
        try (NKeyPair pair = NKeyPair.generate(type, RANDOM)) {
            return pair.publicKey();
        }
    }
}
