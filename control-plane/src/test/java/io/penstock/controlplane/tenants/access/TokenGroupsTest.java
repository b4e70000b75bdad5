package io.penstock.controlplane.tenants.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingNodeQuestions;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tokens that are limited to signing-key groups. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class TokenGroupsTest extends ApiTest {
    private Tenant tenant;
    private String narrow;
    private String tokens;
    private Answer made;
    private ApiClient limited;

    @BeforeEach
    void prepare() {
        tenant = Tenant.signedUp(base, "groups");
        String org = "/v1/orgs/" + tenant.org();
        narrow = tenant.api()
                .post(tenant.accountPath() + "/signing-key-groups", Map.of("name", "narrow"))
                .text("id");
        String machine = tenant.api()
                .post(org + "/service-accounts", Map.of("name", "ci"))
                .text("id");
        tenant.api().post(org + "/role-assignments", Map.of("principal_id", machine, "role", "admin"));
        tokens = "/v1/service-accounts/" + machine + "/tokens";
        made = token(tenant.api(), "limited", "*", narrow);
        limited = ApiClient.withToken(base, made.text("secret"));
    }

    @Test
    void itIssuesKicksRotatesAndRevokesInItsGroup() {
        Answer issued = call(
                limited,
                "POST",
                tenant.accountPath() + "/credentials",
                Map.of("name", "a", "signing_key_group_id", narrow));
        assertThat(issued.status()).isEqualTo(201);
        assertThat(kick(issued.text("issuance.user_public_key")).status()).isEqualTo(204);
        String user = "/v1/users/" + issued.text("user.id");
        assertThat(call(limited, "POST", user + "/actions/rotate", Map.of()).status())
                .isEqualTo(201);
        assertThat(call(limited, "DELETE", user, null).status()).isEqualTo(204);
        assertThat(limited.get("/v1/principal").text("token.signing_key_group_ids.0"))
                .isEqualTo(narrow);
    }

    @Test
    void noRouteTakesItBeyondItsGroup() {
        String account = tenant.accountPath();
        Answer other = call(tenant.api(), "POST", account + "/credentials", Map.of("name", "wide"));
        String user = "/v1/users/" + other.text("user.id");
        String key = other.text("issuance.user_public_key");
        Map<String, ?> topics = Map.of("name", "d", "publish", List.of("a/#"));
        String device = "/v1/mqtt-devices/"
                + call(tenant.api(), "POST", account + "/mqtt/devices", topics).text("device.id");
        String site = "/v1/edge-sites/"
                + call(tenant.api(), "POST", account + "/edge-sites", Map.of("name", "s"))
                        .text("id");
        String group = "/v1/signing-key-groups/" + narrow;
        String own = "/v1/tokens/" + made.text("token.id");
        String wide =
                "/v1/tokens/" + token(tenant.api(), "wide", "credentials:write").text("token.id");

        assertThat(List.of(
                        call(limited, "POST", account + "/credentials", Map.of("name", "a")),
                        call(limited, "POST", account + "/credentials?dry_run=true", Map.of("name", "a")),
                        call(
                                limited,
                                "POST",
                                account + "/credentials",
                                Map.of("name", "k", "signing_key_group_id", narrow, "public_key", key)),
                        call(limited, "POST", account + "/users", Map.of("name", "a")),
                        call(limited, "POST", user + "/actions/issue", Map.of()),
                        call(limited, "POST", user + "/actions/rotate", Map.of()),
                        call(limited, "POST", user + "/actions/revoke", Map.of()),
                        call(limited, "PATCH", user, Map.of("tags", List.of("team:red"))),
                        call(limited, "DELETE", user, null),
                        call(
                                limited,
                                "POST",
                                "/v1/issuances/" + other.text("issuance.id") + "/actions/revoke",
                                Map.of()),
                        call(limited, "POST", account + "/revocations", Map.of("public_key", "*")),
                        call(limited, "DELETE", account + "/revocations/" + key, null),
                        call(limited, "POST", account + "/mqtt/devices", Map.of("name", "e", "publish", List.of("#"))),
                        call(limited, "PATCH", device, Map.of("subscribe", List.of("#"))),
                        call(limited, "DELETE", device, null),
                        call(limited, "POST", account + "/edge-sites", Map.of("name", "t")),
                        call(limited, "PATCH", site, Map.of("name", "renamed")),
                        call(limited, "DELETE", site + "?dry_run=true", null),
                        call(limited, "DELETE", site, null),
                        kick(key),
                        kick("UNKNOWN"),
                        call(limited, "PATCH", group, Map.of("name", "wider")),
                        call(limited, "POST", group + "/actions/rotate", Map.of()),
                        call(limited, "POST", account + "/signing-key-groups", Map.of("name", "new")),
                        call(limited, "DELETE", account + "/auth-callout", null),
                        call(
                                limited,
                                "PATCH",
                                account,
                                Map.of("default_permissions", Map.of("publish", Map.of("allow", List.of(">"))))),
                        call(
                                limited,
                                "POST",
                                "/v1/orgs/" + tenant.org() + "/invitations",
                                Map.of("email", "a@b.test", "role", "developer")),
                        call(limited, "PATCH", own, Map.of("signing_key_group_ids", List.of())),
                        call(limited, "POST", wide + "/actions/rotate", Map.of()),
                        token(limited, "none", "credentials:write"),
                        token(limited, "more", "credentials:write", narrow, tenant.group())))
                .allSatisfy(answer -> {
                    assertThat(answer.code())
                            .as("%s %s", answer.raw().request(), answer.body())
                            .isEqualTo("permission_denied");
                    assertThat(answer.text("detail")).contains("limited to the signing-key groups " + narrow);
                });
        assertThat(token(limited, "same", "credentials:write", narrow).status()).isEqualTo(201);
        assertThat(tenant.api()
                        .get("/v1/issuances/" + other.text("issuance.id"))
                        .text("state"))
                .isEqualTo("active");
    }

    @Test
    void theLimitOutlastsItsGroupUntilSomebodyLiftsIt() {
        String own = "/v1/tokens/" + made.text("token.id");
        assertThat(call(tenant.api(), "DELETE", "/v1/signing-key-groups/" + narrow, null)
                        .status())
                .isEqualTo(204);
        assertThat(call(tenant.api(), "PATCH", own, Map.of("signing_key_group_ids", List.of(narrow)))
                        .status())
                .isEqualTo(200);
        assertThat(call(limited, "POST", tenant.accountPath() + "/users", Map.of("name", "a"))
                        .status())
                .isEqualTo(403);

        call(tenant.api(), "PATCH", own, Map.of("signing_key_group_ids", List.of()));
        assertThat(call(limited, "POST", tenant.accountPath() + "/users", Map.of("name", "a"))
                        .status())
                .isEqualTo(201);
    }

    @Test
    void refusesAScopeThatContradictsTheLimitAndAForeignGroup() {
        assertThat(token(tenant.api(), "a", "signing_keys:write", narrow).text("invalid_parameters.0.field"))
                .isEqualTo("scopes");
        assertThat(token(tenant.api(), "b", "*", Tenant.signedUp(base, "other").group())
                        .text("invalid_parameters.0.field"))
                .isEqualTo("signing_key_group_ids");
    }

    private Answer kick(String userKey) {
        bean(TestingNodeQuestions.class).connect(tenant.account(), "n-1", "client", userKey, "app");
        return call(limited, "DELETE", tenant.accountPath() + "/connections/n-1", null);
    }

    private Answer token(ApiClient who, String name, String scope, String... groups) {
        return call(
                who,
                "POST",
                tokens,
                Map.of("name", name, "scopes", List.of(scope), "signing_key_group_ids", List.of(groups)));
    }

    private static Answer call(ApiClient who, String method, String path, Object body) {
        return who.call(
                method, path, body, Map.of("Idempotency-Key", UUID.randomUUID().toString(), "If-Match", "*"));
    }
}
