package io.penstock.controlplane.people;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.SampleOf;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingUserDirectory;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** How a person comes to an organisation: by starting one, or by an invitation. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class OrganizationsTest extends ApiTest {
    private static final String PASSWORD = "correct horse battery";

    @Test
    void personWhoLeftTheLastOrganisationStartsAnother() {
        Tenant tenant = Tenant.signedUp(base, "leaves");
        ApiClient api = tenant.api();
        tenant.join(base, "owner", null);
        api.delete("/v1/orgs/" + tenant.org() + "/members/" + api.get("/v1/me").text("user.id"));
        JsonNode left = api.get("/v1/me").body();
        assertThat(left.path("organizations")).isEmpty();
        assertThat(left.at("/onboarding/bootstrap/account_id").isNull()).isTrue();

        Answer made = api.post("/v1/orgs", Map.of("name", " Second "));

        assertThat(made.status()).isEqualTo(201);
        assertThat(made.text("name")).isEqualTo("Second");
        assertThat(made.text("role")).isEqualTo("owner");
        JsonNode setUp = ready(api);
        assertThat(setUp.path("organization_id").asText()).isEqualTo(made.text("id"));
        assertThat(api.get("/v1/accounts/" + setUp.path("account_id").asText()).status())
                .isEqualTo(200);
        assertThat(api.get(tenant.accountPath()).status()).isEqualTo(404);
    }

    @Test
    void organisationsOfOnePersonAreBoundedAndHiddenFromOthers() {
        Tenant tenant = Tenant.signedUp(base, "many");
        String last = null;
        for (int started = 2; started <= 5; started++) {
            last = tenant.api().post("/v1/orgs", Map.of("name", "o" + started)).text("id");
            ready(tenant.api());
        }

        Answer refused = tenant.api().post("/v1/orgs", Map.of("name", "o6"));

        assertThat(refused.text("params.max_organizations")).isEqualTo("5");
        assertThat(tenant.api().get("/v1/me").body().path("organizations")).hasSize(5);
        assertThat(tenant.join(base, "owner", null).get("/v1/orgs/" + last).status())
                .isEqualTo(404);
        assertThat(ApiClient.withToken(base, tenant.token("owner", "*"))
                        .post("/v1/orgs", Map.of("name", "by a token"))
                        .code())
                .isEqualTo("permission_denied");
    }

    @Test
    void invitedPersonGetsNoOrganisationOfTheirOwn() {
        Tenant tenant = Tenant.signedUp(base, "inviter");
        String email = invited(tenant);

        assertThat(join(email).status()).isEqualTo(200);

        TestingUserDirectory directory = bean(TestingUserDirectory.class);
        String sub = directory.findByEmail(email).orElseThrow().id();
        assertThat(directory.isPassword(sub, PASSWORD)).isTrue();
        JsonNode me = new ApiClient(base).signIn(sub, email).get("/v1/me").body();
        assertThat(me.path("organizations").findValuesAsText("id")).containsExactly(tenant.org());
        assertThat(me.at("/onboarding/bootstrap/steps")).isEmpty();
        assertThat(join(email).code()).isEqualTo("state_conflict");
        Answer given = tenant.api().get("/v1/orgs/" + tenant.org() + "/audit-events?filter[action]=role.given");
        assertThat(given.text("data.0.actor.name")).isEqualTo(tenant.email());
        assertThat(given.text("data.0.details.principal_name")).isEqualTo(email);
    }

    @Test
    void invitationNeverReplacesThePasswordOfALogin() {
        String email = invited(Tenant.signedUp(base, "inviter"));
        TestingUserDirectory directory = bean(TestingUserDirectory.class);
        directory.add("id-of-" + email, email, "the password so far");

        assertThat(join(email).code()).isEqualTo("already_exists");
        assertThat(directory.isPassword("id-of-" + email, "the password so far"))
                .isTrue();
        assertThat(new ApiClient(base)
                        .post("/v1/signup/by-invitation", Map.of("token", "a".repeat(43), "password", PASSWORD))
                        .code())
                .isEqualTo("not_found");
    }

    @Test
    void invitationDoesNotEnableALoginThatAnAdministratorMadeAndDisabled() {
        String email = invited(Tenant.signedUp(base, "inviter"));
        TestingUserDirectory directory = bean(TestingUserDirectory.class);
        directory.makeStaff(directory.createUnverified(email));

        assertThat(join(email).code()).isEqualTo("already_exists");
    }

    @Test
    void auditLogNamesWhatWasChanged() {
        Tenant tenant = Tenant.signedUp(base, "names");
        tenant.api().patch("/v1/projects/" + tenant.project(), Map.of("description", "new"), "If-Match", "*");
        tenant.api().patch(tenant.accountPath(), Map.of("deletion_protection", true), "If-Match", "*");
        for (String kind : new String[] {"project", "account"}) {
            Answer events =
                    tenant.api().get("/v1/orgs/" + tenant.org() + "/audit-events?filter[action]=" + kind + ".updated");
            assertThat(events.text("data.0.details.name")).as(kind).isEqualTo("default");
        }
    }

    private static String invited(Tenant tenant) {
        String email = UUID.randomUUID() + "@members.test";
        tenant.api().post("/v1/orgs/" + tenant.org() + "/invitations", Map.of("email", email, "role", "viewer"));
        return email;
    }

    private Answer join(String email) {
        return new ApiClient(base)
                .post("/v1/signup/by-invitation", Map.of("token", Tenant.invitationToken(email), "password", PASSWORD));
    }

    private static JsonNode ready(ApiClient api) {
        return Await.until(Duration.ofSeconds(60), () -> {
            JsonNode now = api.get("/v1/me").body().at("/onboarding/bootstrap");
            return "ready".equals(now.path("state").asText()) ? now : null;
        });
    }

    @Test
    void anEmptyProjectIsDeletedUnlessItIsProtected() {
        Tenant tenant = Tenant.signedUp(base, "projects");
        ApiClient api = tenant.api();
        String project = "/v1/projects/"
                + api.post(
                                "/v1/orgs/" + tenant.org() + "/projects",
                                Map.of("name", "kept", "deletion_protection", true))
                        .text("id");

        assertThat(api.patch(project, Map.of("description", "d")).text("deletion_protection"))
                .isEqualTo("true");
        assertThat(api.delete(project).code()).isEqualTo("deletion_protected");
        api.patch(project, Map.of("deletion_protection", false));
        assertThat(api.delete(project).status()).isEqualTo(204);
        assertThat(api.get(project).status()).isEqualTo(404);
    }

    @Test
    void aNewAccountTakesItsMappingsAndDefaultPermissions() {
        Tenant tenant = Tenant.signedUp(base, "mapped");
        ApiClient.Answer made = tenant.api()
                .post(
                        "/v1/projects/" + tenant.project() + "/accounts",
                        SampleOf.json(
                                "name:'new',default_permissions:{publish:{deny:['no']}},mappings:[{subject:'a',destinations:[{subject:'b'}]}]"));

        assertThat(made.text("default_permissions.publish.deny.0")).isEqualTo("no");
        assertThat(made.text("mappings.0.destinations.0.subject")).isEqualTo("b");
        assertThat(made.text("mappings.0.destinations.0.weight")).isEqualTo("100");
    }

    @Test
    void aMemberIsNotInvitedAgainAndIsNamedInOneWay() {
        Tenant tenant = Tenant.signedUp(base, "named");
        String org = "/v1/orgs/" + tenant.org();

        assertThat(tenant.api()
                        .post(org + "/invitations", Map.of("email", tenant.email(), "role", "viewer"))
                        .code())
                .isEqualTo("already_exists");
        Map<String, String> both = Map.of(
                "email",
                tenant.email(),
                "principal_id",
                tenant.api().get("/v1/me").text("user.id"),
                "role",
                "viewer");
        assertThat(tenant.api().post(org + "/role-assignments", both).text("invalid_parameters.0.field"))
                .isEqualTo("principal_id");
    }
}
