package io.penstock.controlplane.tenants.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The secrets that outlast a membership. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class MemberSecretsTest extends ApiTest {
    @Test
    void listsWhatAMemberWasShownUntilItIsRevokedOrReplaced() {
        Tenant tenant = Tenant.signedUp(base, "secrets");
        ApiClient owner = tenant.api();
        ApiClient leaver = tenant.join(base, "admin", null);
        String org = "/v1/orgs/" + tenant.org();
        String member = org + "/members/" + leaver.get("/v1/me").text("user.id");
        String credentials = tenant.accountPath() + "/credentials";
        String tokens = "/v1/service-accounts/"
                + owner.post(org + "/service-accounts", Map.of("name", "ci")).text("id") + "/tokens";
        post(owner, credentials, Map.of("name", "owners"));
        String file = post(leaver, credentials, Map.of("name", "file")).text("issuance.id");
        post(leaver, credentials, Map.of("name", "word", "format", "password"));
        String made = token(leaver, tokens, "made");
        token(owner, tokens, "unseen");
        post(leaver, token(owner, tokens, "rotated") + "/actions/rotate", Map.of());
        post(owner, token(leaver, tokens, "replaced") + "/actions/rotate", Map.of());
        post(owner, token(leaver, tokens, "overlapping") + "/actions/rotate", Map.of("overlap", "1h"));

        assertThat(secrets(owner, member))
                .containsExactlyInAnyOrder(
                        "credential file", "password word", "token made", "token rotated", "token overlapping");

        assertThat(owner.delete(member + "?secrets=keep").status()).isEqualTo(204);
        post(owner, "/v1/issuances/" + file + "/actions/revoke", Map.of());
        owner.delete(made);
        assertThat(secrets(owner, member))
                .containsExactlyInAnyOrder("password word", "token rotated", "token overlapping");

        Tenant other = Tenant.signedUp(base, "other");
        assertThat(other.api().get(member + "/secrets").status()).isEqualTo(404);
        assertThat(other.api()
                        .get(member.replace(tenant.org(), other.org()) + "/secrets")
                        .status())
                .isEqualTo(404);
        assertThat(tenant.join(base, "developer", null).get(member + "/secrets").status())
                .isEqualTo(403);
    }

    private static List<String> secrets(ApiClient who, String member) {
        return who.get(member + "/secrets")
                .body()
                .path("data")
                .valueStream()
                .map(row -> row.path("kind").asText() + " " + row.path("name").asText())
                .toList();
    }

    private static String token(ApiClient who, String tokens, String name) {
        return "/v1/tokens/"
                + post(who, tokens, Map.of("name", name, "scopes", List.of("*:read")))
                        .text("token.id");
    }

    private static Answer post(ApiClient who, String path, Object body) {
        Answer answer =
                who.post(path, body, "Idempotency-Key", UUID.randomUUID().toString());
        assertThat(answer.status()).as(path).isBetween(200, 201);
        return answer;
    }
}
