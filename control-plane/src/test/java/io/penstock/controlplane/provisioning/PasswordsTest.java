package io.penstock.controlplane.provisioning;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Credentials of the format `password`. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class PasswordsTest extends PlanTest {
    private static final Map<String, String> APP = Map.of("name", "app", "format", "password");

    private Tenant tenant;
    private String credentials;

    @BeforeEach
    void signUp() {
        tenant = Tenant.signedUp(base, "password");
        credentials = "/v1/accounts/" + tenant.account() + "/credentials";
    }

    @Test
    void aPasswordIsOnlyInTheFirstAnswer() {
        String key = UUID.randomUUID().toString();
        Answer first = succeeded(tenant.api().post(credentials, APP, "Idempotency-Key", key));
        assertThat(first.text("password")).startsWith("psw_");
        assertThat(first.text("issuance.format")).isEqualTo("password");
        Answer replay = succeeded(tenant.api().post(credentials, APP, "Idempotency-Key", key));
        assertThat(replay.body().toString()).doesNotContain("psw_");
    }

    @Test
    void aRotationKeepsTheFormatUnlessItNamesAnother() {
        String rotate = "/v1/users/" + post(credentials, APP).text("user.id") + "/actions/rotate";
        assertThat(post(rotate, Map.of()).text("password")).startsWith("psw_");
        assertThat(post(rotate, Map.of("format", "creds")).text("creds")).contains("SEED");
        assertThat(post(rotate, Map.of()).text("issuance.format")).isEqualTo("creds");

        tenant = Tenant.signedUp(base, "stranger");
        assertThat(post(rotate, Map.of()).status()).isEqualTo(404);
        assertThat(post(rotate, Map.of("format", "password")).status()).isEqualTo(404);
    }

    @Test
    void aRotationThatNamesACredentialLeavesTheUsersOthers() {
        Answer first = post(credentials, APP);
        String user = "/v1/users/" + first.text("user.id");
        String second = post(user + "/actions/issue", Map.of()).text("issuance.id");
        String foreign = post(credentials, Map.of("name", "other")).text("issuance.id");

        for (String wrong : new String[] {foreign, "", "iss_1"}) {
            assertThat(post(user + "/actions/rotate", Map.of("replaces", wrong))
                            .body()
                            .toString())
                    .contains("a credential of this user");
        }
        succeeded(post(user + "/actions/rotate", Map.of("replaces", second)));
        assertThat(stateOf(second)).isEqualTo("revoked");
        assertThat(stateOf(first.text("issuance.id"))).isEqualTo("active");
        assertThat(stateOf(foreign)).isEqualTo("active");
    }

    @Test
    void credentialsAreShownToEndWithTheirSigningKey() {
        Answer first = succeeded(post(credentials, APP));
        String old = first.text("issuance.id");
        String rotate = "/v1/signing-key-groups/" + first.text("user.signing_key_group_id") + "/actions/rotate";
        String issue = "/v1/users/" + first.text("user.id") + "/actions/issue";

        succeeded(post(rotate, Map.of("overlap", "48h")));
        Instant end = endOf(old);
        assertThat(end).isBefore(Instant.parse(first.text("issuance.expires_at")));
        assertThat(stateOf(old)).isEqualTo("active");

        String newer = post(issue, Map.of()).text("issuance.id");
        succeeded(post(rotate, Map.of("overlap", "1h")));
        assertThat(endOf(old)).isEqualTo(end);
        assertThat(endOf(newer)).isBefore(end);

        succeeded(post(rotate, Map.of("overlap", "0s")));
        assertThat(stateOf(post(issue, Map.of()).text("issuance.id"))).isEqualTo("active");
        assertThat(stateOf(old)).isEqualTo("expired");
        assertThat(stateOf(newer)).isEqualTo("expired");
    }

    private Instant endOf(String issuance) {
        return Instant.parse(tenant.api().get("/v1/issuances/" + issuance).text("expires_at"));
    }

    private String stateOf(String issuance) {
        return tenant.api().get("/v1/issuances/" + issuance).text("state");
    }

    @Test
    void aRevokedPasswordIsReplacedByAPassword() {
        Answer leaked = post(credentials, APP);
        succeeded(post("/v1/issuances/" + leaked.text("issuance.id") + "/actions/revoke", Map.of()));
        Answer next = post("/v1/users/" + leaked.text("user.id") + "/actions/rotate", Map.of());
        assertThat(next.text("password")).startsWith("psw_");
    }

    @Test
    void mistakesAreNamedAndCreateNoUser() {
        String key = NKeyPair.generate(KeyType.USER, new SecureRandom()).publicKey();
        assertThat(post(credentials, Map.of("name", "app", "format", "token"))
                        .body()
                        .toString())
                .contains("creds or password");
        assertThat(post(credentials, Map.of("name", "app", "format", "password", "public_key", key))
                        .body()
                        .toString())
                .contains("leave public_key out");
        succeeded(post(credentials, APP));
    }

    private Answer post(String path, Map<String, String> body) {
        return tenant.api()
                .post(path, body, "Idempotency-Key", UUID.randomUUID().toString());
    }
}
