package io.penstock.controlplane.provisioning;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.SampleOf;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two users never get the same subjects from ids that differ in case. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class UserIdsTest extends ApiTest {
    private static final String OWN_SUBJECTS = "presets:[{kind:'subscribe',subjects:['users.{{tag(id)}}.>']}]";
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private Tenant tenant;
    private ApiClient api;

    @BeforeEach
    void signUp() {
        tenant = Tenant.signedUp(base, "ids");
        api = tenant.api();
    }

    @Test
    void aCapitalIsRefusedInEveryTagThatASubjectUses() {
        for (String template : List.of(
                OWN_SUBJECTS,
                "presets:[{kind:'inbox'}]",
                "presets:[{kind:'read_kv',bucket:'b-{{tag(id)}}'}]",
                "presets:[{kind:'consume',stream:'S',consumer:'{{tag(id)}}'}]",
                "publish:{allow:['users.{{TAG(Id)}}']}",
                "subscribe:{deny:['users.{{tag(id)}}']}")) {
            String group = group(template);
            assertRefused(user(group, "id:K7Qz"), "capital letters");
            assertRefused(user(group, "id:Émile"), "capital letters");
            Answer accepted = user(group, "ID:k7qz", "team:Blue");
            assertThat(accepted.status()).isEqualTo(201);
            assertRefused(patch(path(accepted), "tags:['id:K7Qz']"), "capital letters");
        }
        assertRefused(user(group(OWN_SUBJECTS), "id:*"), "wildcards");
    }

    @Test
    void subjectsCannotBeginToUseATagThatHasCapitals() {
        user(tenant.group(), "id:K7Qz");
        assertRefused(patch("/v1/signing-key-groups/" + tenant.group(), "template:{" + OWN_SUBJECTS + "}"), "id:K7Qz");
        assertRefused(patch(tenant.accountPath(), "default_permissions:{publish:{allow:['{{tag(id)}}']}}"), "id:K7Qz");
        assertThat(patch(tenant.accountPath(), "default_permissions:{publish:{allow:['{{tag(team)}}']}}")
                        .status())
                .isEqualTo(200);
        assertRefused(user(tenant.group(), "team:Blue"), "capital letters");
    }

    @Test
    void anOlderUserKeepsItsCapitalsUnlessAnotherHasItsId() throws SQLException {
        String group = group(OWN_SUBJECTS);
        String lower = path(user(group, "id:k7qz"));
        issue(lower);
        String colliding = olderUser(group, "id:K7Qz");
        String alone = olderUser(group, "id:Ann");

        PostgresResource.force("insert into due_task select 'issuance.check_id', id, org_id, account_id, 0, now()"
                + " from issuance where account_id = '" + tenant.account() + "'");
        Await.until(LIMIT, () -> openChecks() == 0 ? tenant : null);

        assertThat(List.of(lower, colliding, alone))
                .extracting(user -> api.get(user + "/issuances").text("data.0.state"))
                .containsExactly("active", "revoked", "active");
        assertRefused(issue(colliding), "differs only in case");
        assertRefused(user(group, "id:ann"), "differs only in case");
        assertThat(issue(alone).status()).isEqualTo(201);
        assertThat(patch(alone, "tags:['id:Ann','team:red']").status()).isEqualTo(200);
    }

    @Test
    void onlyANewGroupOfEndUsersHasABoundByDefaultAndAPatchKeepsIt() {
        String inbox = "presets:[{kind:'inbox'}]";
        Map.of(
                        inbox,
                        "10",
                        inbox + ",connections:-1",
                        "-1",
                        "presets:[{kind:'inbox'},{kind:'consume',stream:'S'}]",
                        "-1",
                        OWN_SUBJECTS + ",connections:3",
                        "3",
                        OWN_SUBJECTS,
                        "-1")
                .forEach((template, bound) -> {
                    String path = "/v1/signing-key-groups/" + group(template);
                    assertThat(api.get(path).text("template.connections"))
                            .as(template)
                            .isEqualTo(bound);
                    assertThat(patch(path, "template:{" + inbox + "}").text("template.connections"))
                            .isEqualTo(bound);
                    patch(path, "template:{connections:7}");
                    assertThat(api.get(path).text("template.connections")).isEqualTo("7");
                });
        assertRefused(patch("/v1/signing-key-groups/" + tenant.group(), "template:{connections:0}"), "from 1 to 10000");
    }

    private int openChecks() {
        try {
            return PostgresResource.force("update due_task set attempts = attempts where kind = 'issuance.check_id'");
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** A user with a credential, as release 0.6.0 accepted it. */
    private String olderUser(String group, String tag) throws SQLException {
        Answer user = user(group);
        issue(path(user));
        PostgresResource.force("update broker_user set tags = '%s' where id = '%s'".formatted(tag, user.text("id")));
        PostgresResource.force("update issuance set tags = '%s' where user_id = '%s'".formatted(tag, user.text("id")));
        return path(user);
    }

    private String group(String template) {
        return api.post(
                        tenant.accountPath() + "/signing-key-groups",
                        SampleOf.json("name:'" + unique() + "',template:{" + template + "}"))
                .text("id");
    }

    private Answer user(String group, String... tags) {
        return api.post(
                tenant.accountPath() + "/users",
                Map.of("name", unique(), "tags", List.of(tags), "signing_key_group_id", group));
    }

    private Answer issue(String user) {
        return api.post(user + "/actions/issue", Map.of(), "Idempotency-Key", unique());
    }

    private Answer patch(String path, String fields) {
        return api.patch(path, SampleOf.json(fields), "If-Match", "*");
    }

    private static String path(Answer user) {
        return "/v1/users/" + user.text("id");
    }

    private static String unique() {
        return "n" + UUID.randomUUID();
    }

    private static void assertRefused(Answer answer, String cause) {
        assertThat(answer.status()).as("%s", answer.body()).isEqualTo(422);
        assertThat(answer.text("detail")).contains(cause);
    }
}
