package io.penstock.controlplane.provisioning;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingAccountService;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Revocations by key, and the life of the JWTs that they void. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class RevocationsTest extends ApiTest {
    private Tenant tenant;
    private ApiClient api;
    private String revocations;

    @BeforeEach
    void signUp() {
        tenant = Tenant.signedUp(base, "revoking");
        api = tenant.api();
        revocations = tenant.accountPath() + "/revocations";
    }

    @Test
    void voidsOnlyTheJwtsOfItsKeyUntilItsTime() {
        Answer one = credential("one");
        Answer other = credential("other");
        String key = one.text("issuance.user_public_key");
        Map<String, String> earlier = Map.of("public_key", key, "before", "2020-01-01T00:00:00Z");
        assertThat(api.post(revocations, Map.of("public_key", key, "before", "2999-01-01T00:00:00Z"))
                        .text("invalid_parameters.0.field"))
                .isEqualTo("before");
        assertThat(api.post(revocations + "?dry_run=true", earlier).text("affected.credentials"))
                .isEqualTo("0");
        assertThat(api.post(revocations + "?dry_run=true", Map.of("public_key", "*"))
                        .text("affected.credentials"))
                .isEqualTo("2");

        assertThat(api.post(revocations, earlier).text("valid_until")).isEqualTo("null");
        assertThat(state(one)).isEqualTo("active");
        assertThat(api.delete(revocations + "/" + key).status()).isEqualTo(204);
        assertThat(api.get(revocations + "/" + key).status()).isEqualTo(404);

        Answer made = api.post(revocations, Map.of("public_key", key, "reason", "leaked"));
        assertThat(made.text("reason")).isEqualTo("leaked");
        assertThat(List.of(state(one), state(other))).containsExactly("revoked", "active");
        assertThat(api.get(revocations).text("data.0.valid_until"))
                .isEqualTo(api.get("/v1/issuances/" + one.text("issuance.id")).text("expires_at"));
        assertThat(api.delete(revocations + "/" + key).code()).isEqualTo("state_conflict");

        api.post(revocations, Map.of("public_key", "*"));
        assertThat(state(other)).isEqualTo("revoked");
        Answer first = api.get(revocations + "?page[size]=1");
        Answer second = api.get(revocations + "?page[size]=1&page[after]=" + first.text("page.next"));
        assertThat(List.of(first.text("data.0.public_key"), second.text("data.0.public_key"), second.text("page.next")))
                .containsExactly("*", key, "null");
    }

    @Test
    void theNextJwtHasTheUsersNewNameAndLife() {
        String user = "/v1/users/"
                + api.post(tenant.accountPath() + "/users", Map.of("name", "old"))
                        .text("id");
        Map.of("59s", 422, "1m", 200, "8760h", 200, "8760h1s", 422)
                .forEach((life, status) -> assertThat(api.patch(user, Map.of("jwt_ttl", life), "If-Match", "*")
                                .status())
                        .as(life)
                        .isEqualTo(status));

        api.patch(user, Map.of("jwt_ttl", "2h"), "If-Match", "*");
        api.patch(user, Map.of("name", "new"), "If-Match", "*");
        assertThat(issue(user)).extracting("name", "ttlSeconds").containsExactly("new", 7200L);

        api.patch(user, "{\"jwt_ttl\":null}", "If-Match", "*");
        assertThat(issue(user).ttlSeconds()).isEqualTo(Duration.ofDays(90).toSeconds());
    }

    private AccountService.IssueCommand issue(String user) {
        return bean(TestingAccountService.class)
                .issueCommand(api.post(
                                user + "/actions/issue",
                                Map.of(),
                                "Idempotency-Key",
                                UUID.randomUUID().toString())
                        .text("issuance.id"));
    }

    private Answer credential(String name) {
        return api.post(
                tenant.accountPath() + "/credentials",
                Map.of("name", name, "ttl", name.length() + "h"),
                "Idempotency-Key",
                name);
    }

    private String state(Answer credential) {
        return api.get("/v1/issuances/" + credential.text("issuance.id")).text("state");
    }
}
